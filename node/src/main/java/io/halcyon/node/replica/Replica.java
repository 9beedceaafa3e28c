package io.halcyon.node.replica;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ReplicaLoad;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.log.LogListener;
import io.halcyon.raftstorage.log.LogStatus;
import io.halcyon.raftstorage.log.Removals;
import io.halcyon.raftstorage.log.ReplicatedLog;
import io.halcyon.raftstorage.transaction.StoredShardState;
import io.halcyon.txn.bound.LogBound;
import io.halcyon.txn.participant.IntentHolder;
import io.halcyon.txn.participant.IntentIndex;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import io.halcyon.txnwire.TxnCodec;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One replica of one shard. As leader it evaluates writes, proposes them, and answers reads and
/// writes under C1–C3; as follower it applies, and serves reads at closed timestamps.
///
/// Thread-safe. No call blocks, except those that read ranges, which the caller runs on a pool.
public final class Replica {
  private static final Logger log = LoggerFactory.getLogger(Replica.class);

  /// What a replica tells and asks its node. Called on any thread; must not block.
  public interface Listener {
    /// This replica leads now and serves.
    void leading(ShardId shard, long term);

    void notLeading(ShardId shard);

    /// Another replica is known to lead now.
    default void ledBy(ShardId shard, NodeId leader) {}

    /// Returns the cluster's state as the node knows it.
    default ClusterState cluster() {
      return ClusterState.getDefaultInstance();
    }

    /// The store was opened, replaced or split, and holds the ownership of `epoch`. No entry is
    /// applied during this call, which may block. If it throws, the replica stops.
    default void storeReached(ShardId shard, ShardStore store, long epoch) {}

    /// The replica stopped for good.
    void failed(ShardId shard, Failure failure);

    /// An entry was applied (on any replica). The reader is valid during the call only.
    void applied(ShardId shard, EntryReader entry);
  }

  private final ShardId shard;
  private final Serving serving;
  private final Heat heat;
  private final ReplicaMetrics metrics;
  private final Listener listener;
  private final Proposer proposer;
  private final Reads reads;
  private final ReplicationSpans replicationSpans;
  private final FollowerReads followerReads;
  private final OwnWrites own;
  private final EntryOutcomes outcomes;
  private final Tenancy tenancy;
  private final ReplicaHashes hashes;
  private final LogBound bound;
  private volatile @Nullable ReplicatedLog replicatedLog;
  private volatile @Nullable LeaderState leader;
  private volatile Ownership ownership;
  private volatile @Nullable ShardStore restored;
  private final IntentPresence intents = new IntentPresence();
  private final Admittance admittance;
  private final CompletableFuture<Void> started = new CompletableFuture<>();
  private volatile @Nullable NodeId leaderHint;
  private volatile @Nullable Failure problem;

  public Replica(
      ShardId shard,
      Serving serving,
      ReplicaConfig config,
      Evaluation evaluation,
      ReplicaMetrics metrics,
      Listener listener) {
    this.shard = shard;
    this.serving = serving;
    this.metrics = metrics;
    this.listener = listener;
    this.bound = new LogBound(serving.clock().config().boundLead().toMillis());
    this.heat = new Heat(serving.clock().physical());
    this.ownership = Ownership.none(shard, heat);
    this.tenancy = new Tenancy(this, serving);
    this.hashes = new ReplicaHashes(this, serving, config.retryWindow());
    this.admittance = new Admittance(this, serving, config.retryWindow());
    this.proposer = new Proposer(this, serving, config, evaluation);
    this.reads = new Reads(this, serving, evaluation, config.queuedOpsMax());
    this.followerReads = new FollowerReads(this, serving, evaluation, config.queuedOpsMax());
    this.replicationSpans = new ReplicationSpans(serving::nowNanos);
    this.own = new OwnWrites(this, serving);
    this.outcomes = new EntryOutcomes(this, serving);
  }

  /// Connects the replica with its log: `open` is given the listener that the log is to call.
  public void start(java.util.function.Function<LogListener, ReplicatedLog> open) {
    replicatedLog = open.apply(new ReplicaEvents(this, serving, listener, started));
    started.complete(null);
  }

  /// Queues a write; nothing happens before {@link #flush}.
  ///
  /// @param request a PUT, DELETE, WRITE_CALL or BOUND_WRITE
  public void write(OpRequest request, Reply reply) {
    Command command;
    try {
      command = Command.parse(request);
    } catch (HalcyonException e) {
      reply.fail(e.failure());
      return;
    }
    submit(
        new PendingWrite(
            command,
            request.binding(),
            request.bodyLength() + 64,
            reply,
            deadline(request.deadlineMillis())));
  }

  /// Queues a request of a transaction's coordinator, as a TXN_CALL; nothing happens before {@link
  /// #flush}.
  public void transact(OpRequest request, Reply reply) {
    try {
      if (request.bodyLength() > Command.CALL_BYTES_MAX) {
        throw new HalcyonException(
            new Failure.Invalid(
                "request of "
                    + request.bodyLength()
                    + " bytes exceeds the limit of "
                    + Command.CALL_BYTES_MAX
                    + " bytes; split it"));
      }
      Request parsed =
          TxnCodec.decodeRequest(request.buffer(), request.bodyOffset(), request.bodyLength());
      Ownership checked = ownership;
      Failure refused = HostedRequests.refusal(this, checked, parsed, request.epoch());
      if (refused == null && !serving.clock().merge(parsed.latest())) {
        refused = new Failure.ClockSkew("the request names a time too far in the future");
      }
      if (refused != null) {
        reply.fail(refused);
        return;
      }
      ask(new HostedCall.Remote(parsed, reply, serving.lease().session(), checked));
    } catch (HalcyonException e) {
      reply.fail(e.failure());
    }
  }

  /// Answers a FOLLOWER_READ; {@link #flush} follows.
  public void followerRead(OpRequest request, Reply reply) {
    followerReads.serve(request, reply);
  }

  /// Queues a call for the participant.
  void ask(HostedCall call) {
    if (problem == null) {
      proposer.ask(call);
    } else {
      HostedAnswers.fail(call, notLeader());
    }
  }

  /// Starts the evaluation of what was queued; called at the end of each network turn, by a thread
  /// that holds no lock.
  public void flush() {
    proposer.kickHere();
  }

  /// Answers a GET or READ_CALL. Ranges block on the store: call it on a pool for READ_CALL.
  public void read(OpRequest request, Reply reply) {
    proposer.read();
    reads.read(request, reply, deadline(request.deadlineMillis()));
  }

  /// Queues a write; `kick` or {@link #flush} follows.
  void submit(PendingWrite write) {
    if (problem != null) {
      write.fail(notLeader());
    } else if (write.command() instanceof Command.Rule) {
      proposer.rule(write);
    } else {
      proposer.submit(write);
    }
  }

  /// Returns what the shard owns and takes in, for movements of tokens.
  public Tenancy tenancy() {
    return tenancy;
  }

  /// Returns this replica's part in the comparison of replicas.
  public ReplicaHashes hashes() {
    return hashes;
  }

  /// Returns what the node itself writes to the shard.
  public OwnWrites own() {
    return own;
  }

  private long deadline(int millis) {
    return serving.nowNanos() + Math.max(0, millis) * 1_000_000L;
  }

  /// Takes in the completion of proposals, in log order.
  void completed(LeaderState state) {
    outcomes.completed(state);
  }

  /// Answers once the floor has passed and if the lease held all the while (C2, C3).
  void answerWhenPassed(long timestamp, long session, List<PendingWrite> writes) {
    outcomes.answerWhenPassed(timestamp, session, writes);
  }

  /// Gives up a term whose log has become uncertain; the next term starts clean.
  void distrust(LeaderState state) {
    if (leader != state) {
      return;
    }
    leader = null;
    log.atWarn().addKeyValue("shard", shard).addKeyValue("term", state.term).log("term distrusted");
    handOver();
    proposer.kick();
  }

  /// Lets somebody else lead; without success the node's duties try again.
  private void handOver() {
    ReplicatedLog current = replicatedLog;
    if (current != null) {
      // The one who answered last is surely not the one who is dead.
      current.status().membership().followers().stream()
          .max(Comparator.comparingLong(LogStatus.FollowerProgress::matchIndex))
          .ifPresent(follower -> {
            var _ = current.transferLeadership(follower.node());
          });
    }
  }

  void storeFailed(Failure failure) {
    if (problem == null) {
      problem = failure;
      leader = null;
      (Removals.mayExplain(shard, failure) ? log.atWarn() : log.atError())
          .addKeyValue("shard", shard)
          .addKeyValue("failure", failure.message())
          .log("replica stopped");
      listener.failed(shard, failure);
      handOver();
      proposer.kick();
    }
  }

  Failure notLeader() {
    return new Failure.NotLeader(shard, leaderHint);
  }

  public ShardId shard() {
    return shard;
  }

  boolean isSystem() {
    return shard.equals(ShardId.SYSTEM);
  }

  ReplicatedLog log() {
    ReplicatedLog current = replicatedLog;
    if (current == null) {
      throw new HalcyonException(new Failure.Unavailable("shard " + shard + " is starting"));
    }
    return current;
  }

  public ShardStore store() {
    return log().store();
  }

  Heat heat() {
    return heat;
  }

  /// Returns how much this replica was asked for of late, and for which virtual nodes and keys.
  public ReplicaLoad load(Ring ring) {
    return heat.load(ring);
  }

  public LogStatus status() {
    return log().status();
  }

  /// See `ReplicatedLog.unsyncedIndex`.
  public long unsyncedIndex() {
    ReplicatedLog current = replicatedLog;
    return current == null ? 0 : current.unsyncedIndex();
  }

  /// See `ReplicatedLog.behind`.
  public boolean behind() {
    return log().behind();
  }

  /// Returns a moment after which no entry of another leader has arrived; empty if not known.
  public OptionalLong lastArrivalNanos() {
    return log().lastArrivalNanos();
  }

  /// Transfers leadership, and with it the locks.
  public CompletableFuture<Void> transferLeadership(NodeId target) {
    return proposer.handovers().transfer(target);
  }

  /// Stops serving as leader for good, and leaves the locks to whichever replica leads next.
  ///
  /// @return completes when closing the replica loses no lock that can be saved
  public CompletableFuture<Void> retire() {
    Handovers handovers = proposer.handovers();
    return handovers.enabled() ? handovers.suspend() : CompletableFuture.completedFuture(null);
  }

  ClusterState cluster() {
    return listener.cluster();
  }

  /// Returns the creation time from which requests must be remembered, however old they are.
  public long protectedRequestsFrom() {
    return ProtectedRequests.from(
        cluster(), serving.lease().validForFollower(), serving.clock().physical().millis());
  }

  /// See `ReplicatedLog.resign`.
  public CompletableFuture<Void> resign(NodeId heir) {
    return log().resign(heir);
  }

  /// Changes who takes part in the shard's group; see `ReplicatedLog.changeMembers`.
  public CompletableFuture<Void> changeMembers(List<NodeId> members, List<NodeId> learners) {
    return log().changeMembers(members, learners);
  }

  @Nullable LeaderState leader() {
    return leader;
  }

  /// Returns whether Raft has this replica lead, but it does not, because the outcome of an entry
  /// is uncertain, its term could not be opened, or it has stopped itself.
  public boolean distrusted() {
    return leader == null && log().ready();
  }

  /// Returns the term in which this replica leads; 0 when it does not.
  public long leaderTerm() {
    LeaderState state = leader;
    return state == null ? 0 : state.term;
  }

  /// Returns whether this replica leads and serves.
  public boolean leading() {
    return leader != null && bound.ready();
  }

  void led(@Nullable LeaderState state) {
    leader = state;
  }

  /// Says that the ownership and the presence of intents are those of a store now.
  void restored(ShardStore store) {
    restored = store;
  }

  /// Returns the applied closed timestamp; 0 while a snapshot has replaced the store, but not yet
  /// what this replica knows about it.
  long closedTs() {
    ShardStore store = store();
    return store == restored ? store.closedTs() : 0;
  }

  void owns(Ownership owned) {
    ownership = owned;
  }

  /// Returns why a range must not be read by somebody who takes the shard's part of the ring to
  /// have changed last with an epoch, or null if it may.
  public @Nullable Failure rangeRefusal(long epoch) {
    return ownership.checkRange(epoch);
  }

  /// Returns whether the shard serves a stored key, as far as this replica has applied.
  public boolean owns(byte[] storedKey) {
    return ownership.owns(storedKey);
  }

  void hint(@Nullable NodeId node) {
    leaderHint = node;
  }

  IntentPresence intents() {
    return intents;
  }

  boolean mayHoldIntents() {
    return intents.possible();
  }

  /// Returns what the store holds, as transactions see it.
  StoredShardState shardState() {
    return new StoredShardState(store(), StoredKey::token, ownership::owns);
  }

  Admittance admittance() {
    return admittance;
  }

  LogBound bound() {
    return bound;
  }

  ReplicaMetrics metrics() {
    return metrics;
  }

  ReplicationSpans replicationSpans() {
    return replicationSpans;
  }

  Proposer proposer() {
    return proposer;
  }

  public @Nullable NodeId leaderHint() {
    return leaderHint;
  }

  /// Returns why the replica is out of service, null when healthy.
  public @Nullable Failure problem() {
    return problem;
  }

  /// Returns whether transactions take part in the shard at the moment (ADR-0012).
  public boolean hostsTransactions() {
    return proposer.host() != null;
  }

  /// Returns whether a transfer of leadership would now cost a transaction its locks.
  public boolean wouldLoseLocks() {
    ParticipantHost host = proposer.host();
    return host != null && host.hasLocks() && !proposer.handovers().enabled();
  }

  /// Returns the transactions that have intents here; none unless this replica leads.
  List<IntentHolder> intentHolders() {
    ParticipantHost host = proposer.host();
    return host == null ? List.of() : host.intents().holders();
  }

  /// Returns where the intents are; null unless transactions take part in this leader's term.
  @Nullable IntentIndex intentIndex() {
    ParticipantHost host = proposer.host();
    return host != null && host.serves(leader) ? host.intents() : null;
  }

  public IntentStats intentStats() {
    return IntentStats.of(intentHolders(), serving.clock().physical().millis());
  }

  public int queuedWrites() {
    return proposer.queued();
  }

  /// Returns the epoch of the ring that the shard's own record knows; 0 when it owns nothing yet.
  public long ownedEpoch() {
    return ownership().epoch().value();
  }

  /// Returns a timestamp at or below which everything is applied and may be shown, and no leader
  /// will write any more, for watches; negative when this replica does not lead, 0 when it is about
  /// to find out.
  public long resolved() {
    return resolved(List.of(new Span(new Key(new byte[0]), null)));
  }

  /// The same for some spans, which a bulk transaction elsewhere does not hold back. It may be less
  /// than an earlier answer, which stays true.
  public long resolved(List<Span> spans) {
    LeaderState state = leader;
    if (state == null) {
      return -1;
    }
    state.closing.want(serving.nowNanos());
    // A successor writes above the bound that this term has in the log, and only there (C1).
    long covered = bound.covered(state.term);
    // A write that gets its timestamp after this is above it.
    long latest = serving.clock().peek();
    ParticipantHost host = proposer.host();
    if (host == null && mayHoldIntents() && !isSystem()) {
      // Who knows the intents is about to begin.
      proposer.kick();
      return 0;
    }
    long applied = host == null ? state.allAppliedUpTo(latest) : host.complete(spans);
    if (host != null && latest - applied > ParticipantHost.CLOSING_LAG_MAX) {
      // Its turn moves it on; who asks does so again and again.
      proposer.kick();
    }
    long shown = Math.min(applied, serving.floor().floor());
    if (covered > 0 && covered < shown) {
      var _ = own.renewBound();
    }
    return leader == state ? Math.min(shown, covered) : -1;
  }

  /// Returns a timestamp at or below which no transaction will write any more, as far as that is
  /// the participant's to say.
  public long completeUpTo(List<Span> spans) {
    ParticipantHost host = proposer.host();
    if (host == null) {
      return mayHoldIntents() ? 0 : Long.MAX_VALUE;
    }
    return host.complete(spans);
  }

  /// Returns the term in which this replica leads and serves, 0 if it does not.
  public long servingTerm() {
    LeaderState state = leader;
    return state == null || !bound.ready() ? 0 : state.term;
  }

  Ownership ownership() {
    return ownership;
  }

  public void close() {
    ReplicatedLog current = replicatedLog;
    leader = null;
    proposer.kick();
    if (current != null) {
      current.close();
    }
  }

  /// Lets `task` see the reader of each effect of an entry; for listeners.
  public static void forEachEffect(EntryReader entry, Consumer<EntryReader> task) {
    entry.rewind();
    while (entry.next()) {
      task.accept(entry);
    }
    entry.rewind();
  }
}
