package io.halcyon.node.replica.host;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.node.replica.command.Command;
import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.node.replica.maintenance.Expirer;
import io.halcyon.node.replica.maintenance.IntentSweeper;
import io.halcyon.node.replica.maintenance.ReplicaErasure;
import io.halcyon.node.replica.maintenance.ReplicaHashes;
import io.halcyon.node.replica.mode.LeaderModes;
import io.halcyon.node.replica.mode.ParticipantMode;
import io.halcyon.node.replica.mode.PlainMode;
import io.halcyon.node.replica.mode.PlainModeBatch;
import io.halcyon.node.replica.mode.ResolvedTimestamps;
import io.halcyon.node.replica.mode.TickTimer;
import io.halcyon.node.replica.mode.WritePrefetches;
import io.halcyon.node.replica.ownership.LockHandoverDriver;
import io.halcyon.node.replica.ownership.OwnershipChanges;
import io.halcyon.node.replica.ownership.Purge;
import io.halcyon.node.replica.ownership.TokenOwnership;
import io.halcyon.node.replica.read.Exports;
import io.halcyon.node.replica.read.FollowerReads;
import io.halcyon.node.replica.read.Fragments;
import io.halcyon.node.replica.read.ReadDispatcher;
import io.halcyon.node.replica.read.Reads;
import io.halcyon.node.replica.state.EvaluationExecutors;
import io.halcyon.node.replica.state.InFlightEntry;
import io.halcyon.node.replica.state.IntentStats;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.Lease;
import io.halcyon.node.replica.state.LoadSampler;
import io.halcyon.node.replica.state.LogHandle;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaMetrics;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.node.replica.state.ShardExecutor;
import io.halcyon.node.replica.txn.LockMemoryLimiter;
import io.halcyon.node.replica.txn.ParticipantCallQueue;
import io.halcyon.node.replica.txn.ParticipantHost;
import io.halcyon.node.replica.txn.ParticipantResponder;
import io.halcyon.node.replica.txn.ProposalQueue;
import io.halcyon.node.replica.txn.StagedLoads;
import io.halcyon.node.replica.write.Backlog;
import io.halcyon.node.replica.write.EntryOutcomes;
import io.halcyon.node.replica.write.EntryProposer;
import io.halcyon.node.replica.write.GroupCommitPacer;
import io.halcyon.node.replica.write.InternalWrites;
import io.halcyon.node.replica.write.ReplicationSpans;
import io.halcyon.node.replica.write.WritePreconditions;
import io.halcyon.node.replica.write.WriteQueue;
import io.halcyon.node.replica.write.WriteResponder;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ReplicaLoad;
import io.halcyon.proto.v1.TokenMove;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.EntryWriter;
import io.halcyon.raftstorage.log.LogListener;
import io.halcyon.raftstorage.log.LogStatus;
import io.halcyon.raftstorage.log.ReplicatedLog;
import io.halcyon.rpc.version.ClusterVersions;
import io.halcyon.txn.bound.LogBound;
import io.halcyon.txn.lock.LockTable;
import io.halcyon.txn.record.Span;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// One replica of one shard. As the leader it evaluates and proposes writes, and serves reads and
/// writes under the log bound (C1), the floor (C2) and the timestamp lease (C4). As a follower it
/// applies entries, and serves reads at closed timestamps.
///
/// This class assembles the replica's parts and is the node's entry point to them. No part refers
/// back to it.
///
/// Thread-safe. Only range reads block, and the caller runs those on a pool.
public final class Replica implements ReplicaMetrics.Source {
  private final ShardId shard;
  private final HlcClock clock;
  private final FloorKeeper floor;
  private final Lease lease;
  private final LockMemoryLimiter lockMemory;
  private final ReplicaConfig config;
  private final EvaluationExecutors executors;
  private final ReplicaMetrics metrics;
  private final ReplicaListener listener;
  private final IntSupplier clusterVersion;

  // The state that leaders and followers share.
  private final LogHandle logHandle;
  private final LogBound bound;
  private final ShardExecutor executor;
  private final ReplicaData data;
  private final ReplicaRole role;

  // The write path, from the queues to the log.
  private final Backlog backlog;
  private final WriteQueue writeQueue;
  private final ParticipantCallQueue callQueue;
  private final InternalWrites internalWrites;
  private final WritePreconditions preconditions;
  private final ReplicationSpans replicationSpans;
  private final WriteResponder writeResponder;
  private final GroupCommitPacer pacer;
  private final EntryProposer entries;
  private final LeaderModes modes;
  private final LockHandoverDriver handovers;
  private final TokenOwnership tokenOwnership;
  private final EvaluationLoop evaluationLoop;

  // Reads.
  private final ResolvedTimestamps resolvedTimestamps;
  private final ReadDispatcher reads;
  private final FollowerReads followerReads;

  // Background work.
  private final ReplicaHashes hashes;
  private final ReplicaErasure erasure;
  private final Expirer expirer;
  private final IntentSweeper intentSweeper;

  public Replica(
      ShardId shard,
      ReplicaContext context,
      ReplicaConfig config,
      EvaluationExecutors executors,
      ReplicaMetrics metrics,
      ReplicaListener listener) {
    this.shard = shard;
    this.clock = context.clock();
    this.floor = context.floor();
    this.lease = context.lease();
    this.lockMemory = context.lockMemory();
    this.config = config;
    this.executors = executors;
    this.metrics = metrics;
    this.listener = listener;
    this.clusterVersion = () -> ClusterVersions.of(listener.cluster());
    PhysicalClock physical = clock.physical();

    logHandle = new LogHandle(shard);
    bound = new LogBound(clock.config().boundLead().toMillis());
    executor = new ShardExecutor(executors, physical::monotonicNanos, this::step);
    data = new ReplicaData(shard, logHandle, new LoadSampler(physical));
    role =
        new ReplicaRole(
            shard, logHandle, bound, lease, executor, failure -> listener.failed(shard, failure));

    backlog = new Backlog(shard, config);

    writeQueue = new WriteQueue(role, clock, metrics, executor, backlog);
    callQueue =
        new ParticipantCallQueue(
            role, data, clock, lease, clusterVersion, writeQueue::startEvaluation);
    internalWrites = new InternalWrites(clock, executor, writeQueue);
    preconditions =
        new WritePreconditions(role, data, clock, this::checkRecords, config.retryWindow());
    replicationSpans = new ReplicationSpans(physical::monotonicNanos);
    writeResponder = new WriteResponder(role, floor, lease);
    pacer =
        new GroupCommitPacer(
            config, physical, executors.scheduler(), backlog, writeQueue::startEvaluation);
    var outcomes = new EntryOutcomes(role, replicationSpans, executor, writeQueue, writeResponder);
    entries =
        new EntryProposer(role, logHandle, bound, clock, floor, lease, metrics, pacer, outcomes);
    modes = newLeaderModes();

    OwnershipChanges ownershipChanges = newOwnershipChanges();
    var purge = new Purge(data, internalWrites, ownershipChanges);
    handovers =
        new LockHandoverDriver(
            role,
            data,
            logHandle,
            clock,
            clusterVersion,
            executor,
            entries,
            modes,
            executors,
            newOwnershipChanges());
    tokenOwnership = new TokenOwnership(role, data, clock, ownershipChanges, handovers, purge);
    evaluationLoop =
        new EvaluationLoop(
            role, executor, writeQueue, callQueue, modes, ownershipChanges, handovers);

    resolvedTimestamps = new ResolvedTimestamps(role, bound, clock, floor, internalWrites, modes);
    reads = newReadDispatcher(purge);
    followerReads =
        new FollowerReads(
            role,
            data,
            clock,
            floor,
            lease,
            metrics,
            callQueue,
            internalWrites,
            executors,
            config.queuedOpsMax());

    hashes = new ReplicaHashes(role, logHandle, clock, internalWrites, config.retryWindow());
    erasure =
        new ReplicaErasure(
            role, data, internalWrites, ownershipChanges, purge, this::protectedRequestsFrom);
    expirer = new Expirer(data, internalWrites, physical);
    intentSweeper = new IntentSweeper(shard, modes);
  }

  private LeaderModes newLeaderModes() {
    var prefetches = new WritePrefetches(data, executors.reads(), writeQueue::startEvaluation);
    var plain =
        new PlainMode(
            role,
            data,
            floor,
            clusterVersion,
            config,
            executor,
            writeQueue,
            pacer,
            entries,
            prefetches,
            this::newPlainModeBatch);
    var ticks = new TickTimer(clock.physical(), executors.scheduler(), writeQueue::startEvaluation);
    return new LeaderModes(
        role,
        data,
        clock,
        callQueue,
        plain,
        (leader, locks) ->
            new ParticipantMode(
                role,
                lease,
                executor,
                writeQueue,
                callQueue,
                preconditions,
                pacer,
                entries,
                ticks,
                leader,
                newParticipantHost(leader, locks)));
  }

  private PlainModeBatch newPlainModeBatch(
      WritePrefetches prefetches, EntryWriter writer, LeaderState leader, InFlightEntry entry) {
    return new PlainModeBatch(
        role, data, bound, clock, preconditions, writeResponder, prefetches, writer, leader, entry);
  }

  private ParticipantHost newParticipantHost(LeaderState leader, LockTable locks) {
    Executor readPool = executors.reads();
    var loads = new StagedLoads(data, logHandle, clusterVersion, metrics, executor, readPool);
    var proposals =
        new ProposalQueue(data, clock, floor, this::checkRecords, loads, config.entryBytesMax());
    var responder =
        new ParticipantResponder(
            floor,
            lease,
            clusterVersion,
            replicationSpans,
            preconditions,
            writeResponder,
            data.load());
    return new ParticipantHost(
        role,
        data,
        bound,
        clock,
        floor,
        config,
        lockMemory,
        responder,
        proposals,
        new ParticipantEnvironment(),
        leader,
        locks);
  }

  private OwnershipChanges newOwnershipChanges() {
    return new OwnershipChanges(role, executor, internalWrites, preconditions, entries, modes);
  }

  private ReadDispatcher newReadDispatcher(Purge purge) {
    return new ReadDispatcher(
        role,
        data,
        purge,
        new Reads(
            role,
            data,
            clock,
            floor,
            lease,
            metrics,
            callQueue,
            internalWrites,
            modes,
            executors,
            config.queuedOpsMax()),
        new Exports(role, data, clock, lease, modes, resolvedTimestamps),
        new Fragments(role, data, clock, floor, lease, metrics, internalWrites, modes));
  }

  // The executor and the write checks are created before the parts that these two methods call.

  private boolean step() {
    return evaluationLoop.step();
  }

  private @Nullable Failure checkRecords(Command.Records records) {
    return tokenOwnership.checkRecords(records);
  }

  private final class ParticipantEnvironment implements ParticipantHost.Environment {
    @Override
    public void readInBackground(Runnable read) {
      executors
          .reads()
          .execute(() -> {
            read.run();
            writeQueue.startEvaluation();
          });
    }

    @Override
    public void renewBound() {
      metrics.boundRenewal();
      var _ = internalWrites.renewBound();
    }

    @Override
    public long protectedRequestsFrom() {
      return Replica.this.protectedRequestsFrom();
    }

    @Override
    public boolean isMoveSource() {
      ClusterState state = listener.cluster();
      TokenMove move = state.getTokenMove();
      boolean paused =
          !state.getRingChange().getDespitePause()
              && ClusterSettings.PAUSED.equals(
                  state.getSettingsOrDefault(ClusterSettings.REBALANCE, ""));
      return state.hasTokenMove()
          && !paused
          && move.getPhase() != TokenMove.Phase.CLEANING
          && move.getFrom() == role.shard().value();
    }
  }

  /// Connects the replica to its log. `open` receives the listener that the log must call.
  public void start(Function<LogListener, ReplicatedLog> open) {
    var started = new CompletableFuture<Void>();
    logHandle.attach(
        open.apply(
            new ReplicaEvents(
                role,
                data,
                bound,
                clock,
                metrics,
                replicationSpans,
                executor,
                internalWrites,
                handovers,
                tokenOwnership,
                hashes,
                listener,
                started)));
    started.complete(null);
  }

  /// Queues a write. The caller must call {@link #startEvaluation} to start its evaluation.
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
    writeQueue.submit(
        new PendingWrite(
            command,
            request.fingerprint(),
            request.bodyLength() + 64,
            reply,
            deadline(request.deadlineMillis())));
  }

  /// Queues a TXN_CALL from a transaction's coordinator. The caller must call {@link
  /// #startEvaluation} to start its evaluation.
  public void transact(OpRequest request, Reply reply) {
    if (request.bodyLength() == 0) {
      reads.onProbe(request.epoch());
    }
    callQueue.transact(request, reply);
  }

  /// Serves a FOLLOWER_READ. The caller must call {@link #startEvaluation} afterwards.
  public void followerRead(OpRequest request, Reply reply) {
    followerReads.serve(request, reply);
  }

  /// Starts evaluating the queued requests. Called at the end of each frame, by a thread that holds
  /// no lock.
  public void startEvaluation() {
    writeQueue.startEvaluation();
  }

  /// Serves a GET or READ_CALL. Range reads block on the store, so a READ_CALL must run on a pool.
  public void read(OpRequest request, Reply reply) {
    pacer.onRead();
    reads.read(request, reply, deadline(request.deadlineMillis()));
  }

  private long deadline(int millis) {
    return clock.physical().monotonicNanos() + Math.max(0, millis) * 1_000_000L;
  }

  /// Returns the shard's side of token moves and splits.
  public TokenOwnership tokenOwnership() {
    return tokenOwnership;
  }

  /// Returns the writer for the node's internal writes to the shard.
  public InternalWrites internalWrites() {
    return internalWrites;
  }

  /// Returns this replica's part in the comparison of replicas.
  public ReplicaHashes hashes() {
    return hashes;
  }

  /// Returns the shard's replicated part of an erasure.
  public ReplicaErasure erasure() {
    return erasure;
  }

  public Expirer expirer() {
    return expirer;
  }

  public IntentSweeper intentSweeper() {
    return intentSweeper;
  }

  // The next three are for the tests of the parts.

  ReplicaRole role() {
    return role;
  }

  ReplicaData data() {
    return data;
  }

  LeaderModes modes() {
    return modes;
  }

  public ShardId shard() {
    return shard;
  }

  public ShardStore store() {
    return data.store();
  }

  /// Returns this replica's recent request rate, in total and by virtual node and hot key.
  public ReplicaLoad load(Ring ring) {
    return data.load().load(ring);
  }

  @Override
  public LogStatus status() {
    return logHandle.get().status();
  }

  /// See `ReplicatedLog.unsyncedIndex`.
  public long unsyncedIndex() {
    ReplicatedLog current = logHandle.getIfOpen();
    return current == null ? 0 : current.unsyncedIndex();
  }

  /// See `ReplicatedLog.behind`.
  public boolean isBehind() {
    return logHandle.get().behind();
  }

  /// Returns a time after which no entry of another leader has arrived; empty if unknown.
  public OptionalLong lastArrivalNanos() {
    return logHandle.get().lastArrivalNanos();
  }

  /// Transfers leadership, and with it the locks.
  public CompletableFuture<Void> transferLeadership(NodeId target) {
    return handovers.transfer(target);
  }

  /// Stops serving as the leader permanently, and saves the locks for the next leader.
  ///
  /// @return a future that completes when closing the replica loses no lock that can be saved
  public CompletableFuture<Void> retire() {

    return handovers.isEnabled() ? handovers.suspend() : CompletableFuture.completedFuture(null);
  }

  /// Returns the creation time from which request outcomes must be retained, however old they are.
  public long protectedRequestsFrom() {
    return ProtectedRequests.from(
        listener.cluster(), lease.validForFollower(), clock.physical().millis());
  }

  /// See `ReplicatedLog.resign`.
  public CompletableFuture<Void> resign(NodeId successor) {
    callQueue.onResigning();
    return logHandle.get().resign(successor);
  }

  /// Changes the membership of the shard's Raft group; see `ReplicatedLog.changeMembers`.
  public CompletableFuture<Void> changeMembers(List<NodeId> members, List<NodeId> learners) {
    return logHandle.get().changeMembers(members, learners);
  }

  /// Returns whether this replica is the Raft leader but does not serve: an entry's outcome is
  /// uncertain, the term could not be started, or the replica has stopped itself.
  public boolean hasAbandonedTerm() {
    return role.leader() == null && logHandle.get().ready();
  }

  /// Returns the term in which this replica leads; 0 when it does not.
  public long leaderTerm() {
    LeaderState state = role.leader();
    return state == null ? 0 : state.term;
  }

  /// Returns whether this replica leads and serves.
  @Override
  public boolean isLeading() {
    return role.isLeading();
  }

  /// Returns the term in which this replica leads and serves, 0 if it does not.
  public long servingTerm() {
    return role.servingTerm();
  }

  public @Nullable NodeId leaderHint() {
    return role.leaderHint();
  }

  /// Returns why the replica is out of service, null when healthy.
  @Override
  public @Nullable Failure problem() {
    return role.problem();
  }

  /// Returns why a range must not be read, or null; see `Ownership.checkRange`.
  public @Nullable Failure checkRange(long epoch) {
    return data.ownership().checkRange(epoch);
  }

  /// Returns whether the shard serves a stored key, as far as this replica has applied.
  public boolean owns(byte[] storedKey) {
    return data.owns(storedKey);
  }

  /// Returns the ring epoch of the shard's ownership record; 0 if it owns nothing yet.
  public long ownedEpoch() {
    return data.ownedEpoch();
  }

  /// Returns whether the participant currently evaluates; false in plain mode (ADR-0012).
  public boolean hostsTransactions() {
    return modes.current() instanceof ParticipantMode;
  }

  /// Returns whether a transfer of leadership would now cost a transaction its locks.
  public boolean wouldLoseLocks() {
    return modes.current().hasLocks() && !handovers.isEnabled();
  }

  @Override
  public IntentStats intentStats() {
    return IntentStats.of(modes.current().intentHolders(), clock.physical().millis());
  }

  @Override
  public int queuedWrites() {
    return backlog.ops();
  }

  @Override
  public boolean hasDiverged() {
    return !hashes.divergence().isEmpty();
  }

  /// See {@link ResolvedTimestamps#ofShard}.
  public long resolvedTimestamp() {
    return resolvedTimestamps.ofShard();
  }

  /// See {@link ResolvedTimestamps#of}.
  public long resolvedTimestamp(List<Span> spans) {
    return resolvedTimestamps.of(spans);
  }

  /// Returns a timestamp at or below which no transaction will write any more, as far as the
  /// participant knows.
  public long completeUpTo(List<Span> spans) {
    return modes.current().completeUpTo(spans);
  }

  public void close() {
    ReplicatedLog current = logHandle.getIfOpen();
    role.setLeaderState(null);
    executor.schedule();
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
