package io.halcyon.node.replica.host;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.tenant.FairQueue;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.wire.OpKind;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.replica.ReplicaConfig;
import io.halcyon.node.replica.command.Command;
import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.node.replica.evaluation.CurrentParticipant;
import io.halcyon.node.replica.evaluation.ResolvedTimestamps;
import io.halcyon.node.replica.maintenance.Expirer;
import io.halcyon.node.replica.maintenance.IntentSweeper;
import io.halcyon.node.replica.maintenance.ReplicaErasure;
import io.halcyon.node.replica.maintenance.ReplicaHashes;
import io.halcyon.node.replica.ownership.TokenOwnership;
import io.halcyon.node.replica.read.ScanQueue;
import io.halcyon.node.replica.state.EvaluationExecutors;
import io.halcyon.node.replica.state.IntentStats;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaMetrics;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.node.replica.write.InternalWrites;
import io.halcyon.proto.v1.ReplicaLoad;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.log.LogListener;
import io.halcyon.raftstorage.log.LogStatus;
import io.halcyon.raftstorage.log.ReplicatedLog;
import io.halcyon.txn.record.Span;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One replica of one shard. As the leader it evaluates and proposes writes, and serves reads and
/// writes under the log bound (C1), the floor (C2) and the timestamp lease (C4). As a follower it
/// applies entries, and serves reads at closed timestamps.
///
/// This class is the node's entry point to the replica's parts, which {@link ReplicaParts}
/// assembles.
///
/// Thread-safe. Only range reads block, and the caller runs those on a pool.
public final class Replica implements ReplicaMetrics.Source {
  private final ReplicaParts parts;

  public Replica(
      ShardId shard,
      ReplicaContext context,
      ReplicaConfig config,
      EvaluationExecutors executors,
      ReplicaMetrics metrics,
      ReplicaListener listener) {
    this.parts = new ReplicaParts(shard, context, config, executors, metrics, listener);
  }

  /// Connects the replica to its log. `open` receives the listener that the log must call.
  public void start(Function<LogListener, ReplicatedLog> open) {
    parts.start(open);
  }

  /// Queues a write. The caller must call {@link #startEvaluation} to start its evaluation.
  ///
  /// @param request a PUT, DELETE, WRITE_CALL or BOUND_WRITE
  public void write(OpRequest request, Reply reply) {
    if (request.kind() != OpKind.WRITE_CALL) {
      parts.callQueue.onShortWork(Tenant.KEY_VALUE);
    }
    Command command;
    try {
      command = Command.parse(request);
    } catch (HalcyonException e) {
      reply.fail(e.failure());
      return;
    }
    parts.writeQueue.submit(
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
      parts.reads.onProbe(request.epoch());
    }
    parts.callQueue.transact(request, reply);
  }

  /// Serves a FOLLOWER_READ. The caller must call {@link #startEvaluation} afterwards.
  public void followerRead(OpRequest request, Reply reply) {
    parts.followerReads.serve(request, reply);
  }

  /// Starts evaluating the queued requests. Called at the end of each frame, by a thread that holds
  /// no lock.
  public void startEvaluation() {
    parts.writeQueue.startEvaluation();
  }

  /// Serves a GET or READ_CALL. Range reads block on the store, so a READ_CALL must run on a pool.
  public void read(OpRequest request, Reply reply) {
    if (request.kind() == OpKind.GET) {
      parts.callQueue.onShortWork(Tenant.KEY_VALUE);
    }
    parts.pacer.onRead();
    parts.reads.read(request, reply, deadline(request.deadlineMillis()));
  }

  /// Returns the node's queue for range reads.
  public ScanQueue scanQueue() {
    return parts.scanQueue;
  }

  private long deadline(int millis) {
    return parts.clock.physical().monotonicNanos() + Math.max(0, millis) * 1_000_000L;
  }

  /// Returns the shard's side of token moves and splits.
  public TokenOwnership tokenOwnership() {
    return parts.tokenOwnership;
  }

  /// Returns the writer for the node's internal writes to the shard.
  public InternalWrites internalWrites() {
    return parts.internalWrites;
  }

  /// Returns this replica's part in the comparison of replicas.
  public ReplicaHashes hashes() {
    return parts.hashes;
  }

  /// Returns the shard's replicated part of an erasure.
  public ReplicaErasure erasure() {
    return parts.erasure;
  }

  public Expirer expirer() {
    return parts.expirer;
  }

  public IntentSweeper intentSweeper() {
    return parts.intentSweeper;
  }

  // The next three are for the tests of the parts.

  ReplicaRole role() {
    return parts.role;
  }

  ReplicaData data() {
    return parts.data;
  }

  CurrentParticipant participant() {
    return parts.participant;
  }

  public ShardId shard() {
    return parts.shard;
  }

  public ShardStore store() {
    return parts.data.store();
  }

  /// Returns this replica's recent request rate, in total and by virtual node and hot key.
  public ReplicaLoad load(Ring ring) {
    return parts.data.load().load(ring);
  }

  @Override
  public LogStatus status() {
    return parts.logHandle.get().status();
  }

  /// See `ReplicatedLog.unsyncedIndex`.
  public long unsyncedIndex() {
    ReplicatedLog current = parts.logHandle.getIfOpen();
    return current == null ? 0 : current.unsyncedIndex();
  }

  /// See `ReplicatedLog.behind`.
  public boolean isBehind() {
    return parts.logHandle.get().behind();
  }

  @Override
  public boolean isStuck() {
    return parts.logHandle.get().stuck();
  }

  /// Returns a time after which no entry of another leader has arrived; empty if unknown.
  public OptionalLong lastArrivalNanos() {
    return parts.logHandle.get().lastArrivalNanos();
  }

  /// Transfers leadership, and with it the locks.
  public CompletableFuture<Void> transferLeadership(NodeId target) {
    return parts.handovers.transfer(target);
  }

  /// Stops serving as the leader permanently, and saves the locks for the next leader.
  ///
  /// @return a future that completes when closing the replica loses no lock that can be saved
  public CompletableFuture<Void> retire() {
    return parts.handovers.isEnabled()
        ? parts.handovers.suspend()
        : CompletableFuture.completedFuture(null);
  }

  /// Returns the creation time from which request outcomes must be retained, however old they are.
  public long protectedRequestsFrom() {
    return parts.protectedRequestsFrom();
  }

  /// See `ReplicatedLog.resign`.
  public CompletableFuture<Void> resign(NodeId successor) {
    parts.callQueue.onResigning();
    return parts.logHandle.get().resign(successor);
  }

  /// Changes the membership of the shard's Raft group; see `ReplicatedLog.changeMembers`.
  public CompletableFuture<Void> changeMembers(List<NodeId> members, List<NodeId> learners) {
    return parts.logHandle.get().changeMembers(members, learners);
  }

  /// Returns whether this replica is the Raft leader but does not serve: an entry's outcome is
  /// uncertain, the term could not be started, or the replica has stopped itself.
  public boolean hasAbandonedTerm() {
    return parts.role.leader() == null && parts.logHandle.get().ready();
  }

  /// Returns the term in which this replica leads; 0 when it does not.
  public long leaderTerm() {
    LeaderState state = parts.role.leader();
    return state == null ? 0 : state.term;
  }

  /// Returns whether this replica leads and serves.
  @Override
  public boolean isLeading() {
    return parts.role.isLeading();
  }

  /// Returns the term in which this replica leads and serves, 0 if it does not.
  public long servingTerm() {
    return parts.role.servingTerm();
  }

  public @Nullable NodeId leaderHint() {
    return parts.role.leaderHint();
  }

  /// Returns why the replica is out of service, null when healthy.
  @Override
  public @Nullable Failure problem() {
    return parts.role.problem();
  }

  /// Returns why a range must not be read, or null; see `Ownership.checkRange`.
  public @Nullable Failure checkRange(long epoch) {
    return parts.data.ownership().checkRange(epoch);
  }

  /// Returns whether the shard serves a stored key, as far as this replica has applied.
  public boolean owns(byte[] storedKey) {
    return parts.data.owns(storedKey);
  }

  /// Returns the ring epoch of the shard's ownership record; 0 if it owns nothing yet.
  public long ownedEpoch() {
    return parts.data.ownedEpoch();
  }

  @Override
  public IntentStats intentStats() {
    return IntentStats.of(parts.participant.intentHolders(), parts.clock.physical().millis());
  }

  @Override
  public FairQueue largeCalls() {
    return parts.callQueue.fairQueue();
  }

  @Override
  public int queuedWrites() {
    return parts.backlog.ops();
  }

  @Override
  public boolean hasDiverged() {
    return !parts.hashes.divergence().isEmpty();
  }

  /// See {@link ResolvedTimestamps#ofShard}.
  public long resolvedTimestamp() {
    return parts.resolvedTimestamps.ofShard();
  }

  /// See {@link ResolvedTimestamps#of}.
  public long resolvedTimestamp(List<Span> spans) {
    return parts.resolvedTimestamps.of(spans);
  }

  /// Returns a timestamp at or below which no transaction will write any more, as far as the
  /// participant knows.
  public long completeUpTo(List<Span> spans) {
    return parts.participant.completeUpTo(spans);
  }

  public void close() {
    ReplicatedLog current = parts.logHandle.getIfOpen();
    parts.role.setLeaderState(null);
    parts.executor.schedule();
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
