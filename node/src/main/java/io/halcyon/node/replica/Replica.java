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
import io.halcyon.raftstorage.log.RemovalFailures;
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

/// One replica of one shard. As the leader it evaluates and proposes writes, and serves reads and
/// writes under the log bound (C1), the floor (C2) and the timestamp lease (C4). As a follower it
/// applies entries, and serves reads at closed timestamps.
///
/// Thread-safe. Only range reads block, and the caller runs those on a pool.
public final class Replica {
  private static final Logger log = LoggerFactory.getLogger(Replica.class);

  /// A replica's callbacks to its node. Called on any thread; must not block.
  public interface Listener {
    /// Called when this replica has become the leader and serves.
    void leading(ShardId shard, long term);

    void notLeading(ShardId shard);

    /// Called when the shard's leader becomes known. That may be this replica.
    default void ledBy(ShardId shard, NodeId leader) {}

    /// Returns the cluster state as the node knows it.
    default ClusterState cluster() {
      return ClusterState.getDefaultInstance();
    }

    /// Called when the store was opened, replaced or split, and holds the ownership of `epoch`. No
    /// entry is applied during this call, which may block. If it throws, the replica stops.
    default void storeReached(ShardId shard, ShardStore store, long epoch) {}

    /// Called when this replica object has stopped permanently.
    void failed(ShardId shard, Failure failure);

    /// Called after an entry is applied, on leaders and followers. The reader is valid only during
    /// the call.
    void applied(ShardId shard, EntryReader entry);
  }

  private final ShardId shard;
  private final ReplicaContext context;
  private final HotKeySampler hotKeySampler;
  private final ReplicaMetrics metrics;
  private final Listener listener;
  private final Proposer proposer;
  private final Reads reads;
  private final ReplicationSpans replicationSpans;
  private final FollowerReads followerReads;
  private final InternalWrites internalWrites;
  private final EntryOutcomes outcomes;
  private final TokenOwnership tokenOwnership;
  private final ReplicaHashes hashes;
  private final LogBound bound;
  private volatile @Nullable ReplicatedLog replicatedLog;
  private volatile @Nullable LeaderState leader;
  private volatile Ownership ownership;
  private volatile @Nullable ShardStore restored;
  private final IntentPresence intents = new IntentPresence();
  private final WritePreconditions preconditions;
  private final CompletableFuture<Void> started = new CompletableFuture<>();
  private volatile @Nullable NodeId leaderHint;
  private volatile @Nullable Failure problem;

  public Replica(
      ShardId shard,
      ReplicaContext context,
      ReplicaConfig config,
      EvaluationExecutors executors,
      ReplicaMetrics metrics,
      Listener listener) {
    this.shard = shard;
    this.context = context;
    this.metrics = metrics;
    this.listener = listener;
    this.bound = new LogBound(context.clock().config().boundLead().toMillis());
    this.hotKeySampler = new HotKeySampler(context.clock().physical());
    this.ownership = Ownership.none(shard, hotKeySampler);
    this.tokenOwnership = new TokenOwnership(this, context);
    this.hashes = new ReplicaHashes(this, context, config.retryWindow());
    this.preconditions = new WritePreconditions(this, context, config.retryWindow());
    this.proposer = new Proposer(this, context, config, executors);
    this.reads = new Reads(this, context, executors, config.queuedOpsMax());
    this.followerReads = new FollowerReads(this, context, executors, config.queuedOpsMax());
    this.replicationSpans = new ReplicationSpans(context::nowNanos);
    this.internalWrites = new InternalWrites(this, context);
    this.outcomes = new EntryOutcomes(this, context);
  }

  /// Connects the replica to its log. `open` receives the listener that the log must call.
  public void start(java.util.function.Function<LogListener, ReplicatedLog> open) {
    replicatedLog = open.apply(new ReplicaEvents(this, context, listener, started));
    started.complete(null);
  }

  /// Queues a write. The caller must call {@link #flush} to start its evaluation.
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
            request.fingerprint(),
            request.bodyLength() + 64,
            reply,
            deadline(request.deadlineMillis())));
  }

  /// Queues a TXN_CALL from a transaction's coordinator. The caller must call {@link #flush} to
  /// start its evaluation.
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
      Failure refused = ParticipantPreconditions.check(this, checked, parsed, request.epoch());
      if (refused == null && !context.clock().merge(parsed.latest())) {
        refused = new Failure.ClockSkew("the request names a time too far in the future");
      }
      if (refused != null) {
        reply.fail(refused);
        return;
      }
      submitCall(new ParticipantCall.Remote(parsed, reply, context.lease().session(), checked));
    } catch (HalcyonException e) {
      reply.fail(e.failure());
    }
  }

  /// Serves a FOLLOWER_READ. The caller must call {@link #flush} afterwards.
  public void followerRead(OpRequest request, Reply reply) {
    followerReads.serve(request, reply);
  }

  /// Queues a call for the participant.
  void submitCall(ParticipantCall call) {
    if (problem == null) {
      proposer.submitCall(call);
    } else {
      ParticipantResponder.fail(call, notLeader());
    }
  }

  /// Starts evaluating the queued requests. Called at the end of each frame, by a thread that holds
  /// no lock.
  public void flush() {
    proposer.runInline();
  }

  /// Serves a GET or READ_CALL. Range reads block on the store, so a READ_CALL must run on a pool.
  public void read(OpRequest request, Reply reply) {
    proposer.onRead();
    reads.read(request, reply, deadline(request.deadlineMillis()));
  }

  /// Queues a write. The caller then calls {@link Proposer#schedule} or {@link #flush}.
  void submit(PendingWrite write) {
    if (problem != null) {
      write.fail(notLeader());
    } else if (write.command() instanceof Command.ChangeOwnership) {
      proposer.submitOwnershipChange(write);
    } else {
      proposer.submit(write);
    }
  }

  /// Returns the shard's side of token moves and splits.
  public TokenOwnership tokenOwnership() {
    return tokenOwnership;
  }

  /// Returns this replica's part in the comparison of replicas.
  public ReplicaHashes hashes() {
    return hashes;
  }

  /// Returns the writer for the node's internal writes to the shard.
  public InternalWrites internalWrites() {
    return internalWrites;
  }

  private long deadline(int millis) {
    return context.nowNanos() + Math.max(0, millis) * 1_000_000L;
  }

  /// Processes the completed entries, in log order.
  void processCompleted(LeaderState state) {
    outcomes.processCompleted(state);
  }

  /// See {@link EntryOutcomes#respondAfterFloor}.
  void respondAfterFloor(long timestamp, long session, List<PendingWrite> writes) {
    outcomes.respondAfterFloor(timestamp, session, writes);
  }

  /// Stops serving in a term whose log has become uncertain. The next term starts clean.
  void abandonTerm(LeaderState state) {
    if (leader != state) {
      return;
    }
    leader = null;
    log.atWarn().addKeyValue("shard", shard).addKeyValue("term", state.term).log("term distrusted");
    transferToBestFollower();
    proposer.schedule();
  }

  /// Transfers leadership to another replica. After a failure, the node's periodic tasks retry.
  private void transferToBestFollower() {
    ReplicatedLog current = replicatedLog;
    if (current != null) {
      // The most advanced follower responded last, so it is unlikely to be the dead one.
      current.status().membership().followers().stream()
          .max(Comparator.comparingLong(LogStatus.FollowerProgress::matchIndex))
          .ifPresent(follower -> {
            var _ = current.transferLeadership(follower.node());
          });
    }
  }

  void onStoreFailure(Failure failure) {
    if (problem == null) {
      problem = failure;
      leader = null;
      (RemovalFailures.mayBeRemoval(shard, failure) ? log.atWarn() : log.atError())
          .addKeyValue("shard", shard)
          .addKeyValue("failure", failure.message())
          .log("replica stopped");
      listener.failed(shard, failure);
      transferToBestFollower();
      proposer.schedule();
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

  HotKeySampler hotKeySampler() {
    return hotKeySampler;
  }

  /// Returns this replica's recent request rate, in total and by virtual node and hot key.
  public ReplicaLoad load(Ring ring) {
    return hotKeySampler.load(ring);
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
  public boolean isBehind() {
    return log().behind();
  }

  /// Returns a time after which no entry of another leader has arrived; empty if unknown.
  public OptionalLong lastArrivalNanos() {
    return log().lastArrivalNanos();
  }

  /// Transfers leadership, and with it the locks.
  public CompletableFuture<Void> transferLeadership(NodeId target) {
    return proposer.handovers().transfer(target);
  }

  /// Stops serving as the leader permanently, and saves the locks for the next leader.
  ///
  /// @return a future that completes when closing the replica loses no lock that can be saved
  public CompletableFuture<Void> retire() {
    LockHandoverDriver handovers = proposer.handovers();
    return handovers.isEnabled() ? handovers.suspend() : CompletableFuture.completedFuture(null);
  }

  ClusterState cluster() {
    return listener.cluster();
  }

  /// Returns the creation time from which request outcomes must be retained, however old they are.
  public long protectedRequestsFrom() {
    return ProtectedRequests.from(
        cluster(), context.lease().validForFollower(), context.clock().physical().millis());
  }

  /// See `ReplicatedLog.resign`.
  public CompletableFuture<Void> resign(NodeId successor) {
    return log().resign(successor);
  }

  /// Changes the membership of the shard's Raft group; see `ReplicatedLog.changeMembers`.
  public CompletableFuture<Void> changeMembers(List<NodeId> members, List<NodeId> learners) {
    return log().changeMembers(members, learners);
  }

  @Nullable LeaderState leader() {
    return leader;
  }

  /// Returns whether this replica is the Raft leader but does not serve: an entry's outcome is
  /// uncertain, the term could not be started, or the replica has stopped itself.
  public boolean hasAbandonedTerm() {
    return leader == null && log().ready();
  }

  /// Returns the term in which this replica leads; 0 when it does not.
  public long leaderTerm() {
    LeaderState state = leader;
    return state == null ? 0 : state.term;
  }

  /// Returns whether this replica leads and serves.
  public boolean isLeading() {
    return leader != null && bound.isReady();
  }

  void setLeaderState(@Nullable LeaderState state) {
    leader = state;
  }

  /// Records that the ownership and the presence of intents have been loaded from `store`.
  void restored(ShardStore store) {
    restored = store;
  }

  /// Returns the applied closed timestamp. Returns 0 after a snapshot has replaced the store, until
  /// this replica has reloaded its state from it.
  long closedTimestamp() {
    ShardStore store = store();
    return store == restored ? store.closedTs() : 0;
  }

  void owns(Ownership owned) {
    ownership = owned;
  }

  /// Returns why a range must not be read, or null; see {@link Ownership#checkRange}.
  public @Nullable Failure checkRange(long epoch) {
    return ownership.checkRange(epoch);
  }

  /// Returns whether the shard serves a stored key, as far as this replica has applied.
  public boolean owns(byte[] storedKey) {
    return ownership.owns(storedKey);
  }

  void setLeaderHint(@Nullable NodeId node) {
    leaderHint = node;
  }

  IntentPresence intents() {
    return intents;
  }

  boolean mayHoldIntents() {
    return intents.mayHoldIntents();
  }

  /// Returns the store as transactions see it.
  StoredShardState shardState() {
    return new StoredShardState(store(), StoredKey::token, ownership::owns);
  }

  WritePreconditions preconditions() {
    return preconditions;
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

  /// Returns whether the participant currently evaluates; false in plain mode (ADR-0012).
  public boolean hostsTransactions() {
    return proposer.participantHost() != null;
  }

  /// Returns whether a transfer of leadership would now cost a transaction its locks.
  public boolean wouldLoseLocks() {
    ParticipantHost host = proposer.participantHost();
    return host != null && host.hasLocks() && !proposer.handovers().isEnabled();
  }

  /// Returns the transactions that have intents here; none unless this replica leads.
  List<IntentHolder> intentHolders() {
    ParticipantHost host = proposer.participantHost();
    return host == null ? List.of() : host.intents().holders();
  }

  /// Returns the index of intents; null unless the participant runs in this leader's term.
  @Nullable IntentIndex intentIndex() {
    ParticipantHost host = proposer.participantHost();
    return host != null && host.isCurrent(leader) ? host.intents() : null;
  }

  public IntentStats intentStats() {
    return IntentStats.of(intentHolders(), context.clock().physical().millis());
  }

  public int queuedWrites() {
    return proposer.queuedWrites();
  }

  /// Returns the ring epoch of the shard's ownership record; 0 if it owns nothing yet.
  public long ownedEpoch() {
    return ownership().epoch().value();
  }

  /// Returns the resolved timestamp: everything at or below it is applied and visible, and no
  /// leader will write there any more. Negative if this replica is not the leader; 0 if the
  /// timestamp is not known yet.
  public long resolvedTimestamp() {
    return resolvedTimestamp(List.of(new Span(new Key(new byte[0]), null)));
  }

  /// Returns the resolved timestamp of some spans, which a bulk transaction on other keys does not
  /// hold back. It may be lower than an earlier result, which stays valid.
  public long resolvedTimestamp(List<Span> spans) {
    LeaderState state = leader;
    if (state == null) {
      return -1;
    }
    state.closedTimestampPolicy.requestPrompt(context.nowNanos());
    // A successor is only guaranteed to write above the bound that this term has in the log (C1).
    long covered = bound.covered(state.term);
    // A write that takes its timestamp after this reading is above it.
    long latest = context.clock().peek();
    ParticipantHost host = proposer.participantHost();
    if (host == null && mayHoldIntents() && !isSystem()) {
      // The participant, which indexes the intents, is about to start.
      proposer.schedule();
      return 0;
    }
    long applied = host == null ? state.allAppliedUpTo(latest) : host.completeUpTo(spans);
    if (host != null && latest - applied > ParticipantHost.CLOSING_LAG_MAX) {
      // A run advances the closed timestamp, and callers poll repeatedly.
      proposer.schedule();
    }
    long shown = Math.min(applied, context.floor().floor());
    if (covered > 0 && covered < shown) {
      var _ = internalWrites.renewBound();
    }
    return leader == state ? Math.min(shown, covered) : -1;
  }

  /// Returns a timestamp at or below which no transaction will write any more, as far as the
  /// participant knows.
  public long completeUpTo(List<Span> spans) {
    ParticipantHost host = proposer.participantHost();
    if (host == null) {
      return mayHoldIntents() ? 0 : Long.MAX_VALUE;
    }
    return host.completeUpTo(spans);
  }

  /// Returns the term in which this replica leads and serves, 0 if it does not.
  public long servingTerm() {
    LeaderState state = leader;
    return state == null || !bound.isReady() ? 0 : state.term;
  }

  Ownership ownership() {
    return ownership;
  }

  public void close() {
    ReplicatedLog current = replicatedLog;
    leader = null;
    proposer.schedule();
    if (current != null) {
      current.close();
    }
  }

  /// Calls `task` with the reader positioned at each effect of an entry; for listeners.
  public static void forEachEffect(EntryReader entry, Consumer<EntryReader> task) {
    entry.rewind();
    while (entry.next()) {
      task.accept(entry);
    }
    entry.rewind();
  }
}
