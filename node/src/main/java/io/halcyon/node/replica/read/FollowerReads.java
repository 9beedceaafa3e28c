package io.halcyon.node.replica.read;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.node.floor.FloorKeeper;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.node.replica.state.EvaluationExecutors;
import io.halcyon.node.replica.state.LeaderState;
import io.halcyon.node.replica.state.Lease;
import io.halcyon.node.replica.state.Ownership;
import io.halcyon.node.replica.state.ReplicaData;
import io.halcyon.node.replica.state.ReplicaMetrics;
import io.halcyon.node.replica.state.ReplicaRole;
import io.halcyon.node.replica.txn.ParticipantCallQueue;
import io.halcyon.node.replica.txn.ParticipantPreconditions;
import io.halcyon.node.replica.txn.RequestLoad;
import io.halcyon.node.replica.write.InternalWrites;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.transaction.StoredShardState;
import io.halcyon.rpc.Bugs;
import io.halcyon.txn.participant.ClosedReader;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txnwire.TxnCodec;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Serves SQL's bounded-staleness reads (docs/internals/read-write-path.md#follower-reads). A
/// follower reads at a closed timestamp, or redirects to the leader. The leader reads as for any
/// transaction, and keeps closing timestamps while routers request that. Thread-safe; never blocks.
public final class FollowerReads {

  private final ReplicaRole role;
  private final ReplicaData data;
  private final HlcClock clock;
  private final FloorKeeper floor;
  private final Lease lease;
  private final ReplicaMetrics metrics;
  private final ParticipantCallQueue callQueue;
  private final InternalWrites internalWrites;
  private final EvaluationExecutors executors;
  private final Semaphore queue;

  /// @param queuedMax the maximum number of reads that wait for the read pool
  public FollowerReads(
      ReplicaRole role,
      ReplicaData data,
      HlcClock clock,
      FloorKeeper floor,
      Lease lease,
      ReplicaMetrics metrics,
      ParticipantCallQueue callQueue,
      InternalWrites internalWrites,
      EvaluationExecutors executors,
      int queuedMax) {
    this.role = role;
    this.data = data;
    this.clock = clock;
    this.floor = floor;
    this.lease = lease;
    this.metrics = metrics;
    this.callQueue = callQueue;
    this.internalWrites = internalWrites;
    this.executors = executors;
    this.queue = new Semaphore(queuedMax);
  }

  /// Returns the timestamp up to which a replica may read without its leader; 0 if it may not.
  /// Check the ownership after this call: a later closed timestamp does not cover keys that have
  /// moved away.
  static long readableTimestamp(ReplicaRole role, ReplicaData data, Lease lease) {
    return role.problem() == null && lease.validForFollower() ? data.closedTimestamp() : 0;
  }

  public void serve(OpRequest request, Reply reply) {
    OpRequest call = request.txnCall();
    LeaderState leader = role.leader();
    if (leader != null) {
      if (leader.closedTimestampPolicy.requestFollowerReads(
          request.snapshotAgeMillis(), clock.physical().monotonicNanos())) {
        publish(leader);
      }
      if (call.bodyLength() == 0) {
        reply.ok(new byte[0]);
      } else {
        callQueue.transact(call, reply);
      }
    } else if (call.bodyLength() > 0 && queue.tryAcquire()) {
      executors.reads().execute(() -> serveAsFollower(call, reply));
    } else {
      reply.fail(role.notLeader());
    }
  }

  /// Commits empty entries, because a closed timestamp reaches followers only in the log.
  private void publish(LeaderState leader) {
    long intervalNanos =
        leader.closedTimestampPolicy.nextPublication(clock.physical().monotonicNanos());
    if (intervalNanos > 0 && role.leader() == leader) {
      // Nothing above the floor is closed, and in an idle cluster the floor advances only on
      // request.
      floor.onTimestampAssigned(role.shard(), clock.tick());
      var _ = internalWrites.renewBound();
      executors.scheduler().schedule(() -> publish(leader), intervalNanos);
    }
  }

  private void serveAsFollower(OpRequest call, Reply reply) {
    try {
      Response.Rows rows = read(call);
      if (rows == null) {
        reply.fail(role.notLeader());
      } else if (reply.reserve(rows.rowBytes())) {
        metrics.followerRead();
        reply.ok(TxnCodec.encode(rows));
      }
    } catch (HalcyonException e) {
      if (e.failure() instanceof Failure.Corrupted) {
        role.onStoreFailure(e.failure());
      }
      // The leader will report the failure, unless only this replica has it.
      reply.fail(role.notLeader());
    } catch (RuntimeException | Error bug) {
      reply.fail(Bugs.report("a read of shard " + role.shard(), bug));
    } finally {
      queue.release();
    }
  }

  private Response.@Nullable Rows read(OpRequest call) {
    ShardStore store = data.store();
    long closed = readableTimestamp(role, data, lease);
    Ownership ownership = data.ownership();
    var decoded = TxnCodec.decodeCall(call.buffer(), call.bodyOffset(), call.bodyLength());
    if (!(decoded.request() instanceof Request.Read read)
        || ParticipantPreconditions.checkSpans(
                ownership, call.epoch(), read.spans(), Function.identity())
            != null) {
      return null;
    }
    var state = new StoredShardState(store, StoredKey::token, ownership::owns);
    Optional<Response.Rows> rows =
        store.onSnapshot(() -> Optional.ofNullable(ClosedReader.read(state, closed, read)));
    if (rows.isEmpty() || data.ownership() != ownership || data.store() != store) {
      return null;
    }
    RequestLoad.recordRequest(data.load(), read, decoded.loadClass());
    RequestLoad.recordResponse(data.load(), read, decoded.loadClass(), rows.get());
    return rows.get();
  }
}
