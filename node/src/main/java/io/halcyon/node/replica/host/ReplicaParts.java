package io.halcyon.node.replica.host;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.node.replica.command.Command;
import io.halcyon.node.replica.evaluation.CurrentParticipant;
import io.halcyon.node.replica.evaluation.ParticipantDriver;
import io.halcyon.node.replica.evaluation.ResolvedTimestamps;
import io.halcyon.node.replica.evaluation.TickTimer;
import io.halcyon.node.replica.maintenance.Expirer;
import io.halcyon.node.replica.maintenance.IntentSweeper;
import io.halcyon.node.replica.maintenance.ReplicaErasure;
import io.halcyon.node.replica.maintenance.ReplicaHashes;
import io.halcyon.node.replica.ownership.LockHandoverDriver;
import io.halcyon.node.replica.ownership.OwnershipChanges;
import io.halcyon.node.replica.ownership.Purge;
import io.halcyon.node.replica.ownership.TokenOwnership;
import io.halcyon.node.replica.read.Exports;
import io.halcyon.node.replica.read.FollowerReads;
import io.halcyon.node.replica.read.Fragments;
import io.halcyon.node.replica.read.ReadDispatcher;
import io.halcyon.node.replica.read.Reads;
import io.halcyon.node.replica.read.ScanDivider;
import io.halcyon.node.replica.read.ScanQueue;
import io.halcyon.node.replica.read.ScanThreads;
import io.halcyon.node.replica.state.EvaluationExecutors;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.Lease;
import io.halcyon.node.replica.state.LoadSampler;
import io.halcyon.node.replica.state.LogHandle;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaMetrics;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.node.replica.state.ShardExecutor;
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
import io.halcyon.proto.v1.TokenMove;
import io.halcyon.raftstorage.log.LogListener;
import io.halcyon.raftstorage.log.ReplicatedLog;
import io.halcyon.txn.bound.LogBound;
import io.halcyon.txn.lock.LockTable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Creates the parts of a {@link Replica} and connects them to each other and to the log. No part
/// refers back to this class.
///
/// Thread-safe: the fields never change, and each part states its own rules.
final class ReplicaParts {
  final ShardId shard;
  final HlcClock clock;
  private final FloorKeeper floor;
  private final Lease lease;
  private final ReplicaMemory memory;
  private final ReplicaConfig config;
  private final EvaluationExecutors executors;
  private final ReplicaMetrics metrics;
  private final ReplicaListener listener;

  // The state that leaders and followers share.
  final LogHandle logHandle;
  private final LogBound bound;
  final ShardExecutor executor;
  final ReplicaData data;
  final ReplicaRole role;

  // The write path, from the queues to the log.
  final Backlog backlog;
  final WriteQueue writeQueue;
  final ParticipantCallQueue callQueue;
  final InternalWrites internalWrites;
  private final WritePreconditions preconditions;
  private final ReplicationSpans replicationSpans;
  private final WriteResponder writeResponder;
  final GroupCommitPacer pacer;
  private final EntryProposer entries;
  private final TickTimer ticks;
  final CurrentParticipant participant;
  final LockHandoverDriver handovers;
  final TokenOwnership tokenOwnership;
  private final EvaluationLoop evaluationLoop;

  // Reads.
  final ResolvedTimestamps resolvedTimestamps;
  final ReadDispatcher reads;
  final ScanQueue scanQueue;
  final FollowerReads followerReads;

  // Background work.
  final ReplicaHashes hashes;
  final ReplicaErasure erasure;
  final Expirer expirer;
  final IntentSweeper intentSweeper;

  ReplicaParts(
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
    this.memory = context.memory();
    this.config = config;
    this.executors = executors;
    this.metrics = metrics;
    this.listener = listener;
    PhysicalClock physical = clock.physical();

    logHandle = new LogHandle(shard);
    bound = new LogBound(clock.config().boundLead().toMillis());
    executor = new ShardExecutor(executors, physical::monotonicNanos, this::step);
    data = new ReplicaData(shard, logHandle, new LoadSampler(physical));
    role =
        new ReplicaRole(
            shard, logHandle, bound, lease, executor, failure -> listener.failed(shard, failure));

    backlog = new Backlog(shard, config, memory.queuedWrites());

    writeQueue = new WriteQueue(role, clock, metrics, executor, backlog);
    scanQueue = context.scanThreads().queue();
    callQueue =
        new ParticipantCallQueue(
            role,
            data,
            clock,
            writeQueue::startEvaluation,
            executor::schedule,
            scanQueue.queue()::onShortWork);
    internalWrites = new InternalWrites(clock, executor, writeQueue);
    preconditions =
        new WritePreconditions(role, data, clock, this::checkRecords, config.retryWindow());
    replicationSpans = new ReplicationSpans(physical::monotonicNanos);
    writeResponder = new WriteResponder(role, floor);
    pacer =
        new GroupCommitPacer(
            config, physical, executors.scheduler(), backlog, writeQueue::startEvaluation);
    var outcomes = new EntryOutcomes(role, replicationSpans, executor, writeQueue);
    entries = new EntryProposer(role, logHandle, bound, clock, floor, metrics, pacer, outcomes);
    ticks = new TickTimer(physical, executors.scheduler(), writeQueue::startEvaluation);
    participant = new CurrentParticipant(role, this::newParticipant);

    OwnershipChanges ownershipChanges = newOwnershipChanges();
    var purge = new Purge(data, ownershipChanges);
    handovers =
        new LockHandoverDriver(
            role,
            data,
            logHandle,
            clock,
            executor,
            entries,
            participant,
            executors,
            newOwnershipChanges());
    tokenOwnership = new TokenOwnership(role, data, clock, ownershipChanges, handovers, purge);
    evaluationLoop =
        new EvaluationLoop(
            role,
            executor,
            writeQueue,
            callQueue,
            entries,
            participant,
            ownershipChanges,
            handovers);

    resolvedTimestamps =
        new ResolvedTimestamps(role, bound, clock, floor, executor, internalWrites, participant);
    reads = newReadDispatcher(purge, context.scanThreads());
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
    intentSweeper = new IntentSweeper(shard, participant);
  }

  private ParticipantDriver newParticipant(LeaderState leader, LockTable locks) {
    return new ParticipantDriver(
        role,
        config,
        executor,
        writeQueue,
        callQueue,
        preconditions,
        pacer,
        entries,
        ticks,
        leader,
        newParticipantHost(leader, locks));
  }

  private ParticipantHost newParticipantHost(LeaderState leader, LockTable locks) {
    Executor readPool = executors.reads();
    var loads = new StagedLoads(data, logHandle, metrics, executor, readPool);
    var proposals =
        new ProposalQueue(data, clock, floor, this::checkRecords, loads, config.entryBytesMax());
    var responder =
        new ParticipantResponder(
            floor, replicationSpans, preconditions, writeResponder, data.load());
    return new ParticipantHost(
        role,
        data,
        bound,
        clock,
        floor,
        config,
        memory.locks(),
        memory.caches(),
        responder,
        proposals,
        new ParticipantEnvironment(),
        leader,
        locks);
  }

  private OwnershipChanges newOwnershipChanges() {
    return new OwnershipChanges(
        role, executor, internalWrites, preconditions, entries, participant);
  }

  private ReadDispatcher newReadDispatcher(Purge purge, ScanThreads scanThreads) {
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
            participant,
            executors,
            config.queuedOpsMax()),
        new Exports(role, data, clock, participant, resolvedTimestamps),
        new Fragments(
            role, data, clock, floor, lease, metrics, internalWrites, participant, scanThreads),
        new ScanDivider(role, data, scanThreads));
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
      return ReplicaParts.this.protectedRequestsFrom();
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

  /// See {@link Replica#start}.
  void start(Function<LogListener, ReplicatedLog> open) {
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

  /// See {@link Replica#protectedRequestsFrom}.
  long protectedRequestsFrom() {
    return ProtectedRequests.from(
        listener.cluster(), lease.validForFollower(), clock.physical().millis());
  }
}
