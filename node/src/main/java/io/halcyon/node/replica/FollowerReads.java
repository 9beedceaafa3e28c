package io.halcyon.node.replica;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.transaction.StoredShardState;
import io.halcyon.txn.participant.ClosedReader;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txnwire.TxnCodec;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves SQL's bounded-staleness reads (docs/internals/read-write-path.md#follower-reads). A
/// follower reads at a closed timestamp, or redirects to the leader. The leader reads as for any
/// transaction, and keeps closing timestamps while routers request that. Thread-safe; never blocks.
final class FollowerReads {
  private static final Logger log = LoggerFactory.getLogger(FollowerReads.class);

  private final Replica replica;
  private final ReplicaContext context;
  private final EvaluationExecutors executors;
  private final Semaphore queue;

  /// @param queuedMax the maximum number of reads that wait for the read pool
  FollowerReads(
      Replica replica, ReplicaContext context, EvaluationExecutors executors, int queuedMax) {
    this.replica = replica;
    this.context = context;
    this.executors = executors;
    this.queue = new Semaphore(queuedMax);
  }

  /// Returns the timestamp up to which a replica may read without its leader; 0 if it may not.
  /// Check the ownership after this call: a later closed timestamp does not cover keys that have
  /// moved away.
  static long readableTimestamp(Replica replica, ReplicaContext context) {
    return replica.problem() == null && context.lease().validForFollower()
        ? replica.closedTimestamp()
        : 0;
  }

  void serve(OpRequest request, Reply reply) {
    OpRequest call = request.txnCall();
    LeaderState leader = replica.leader();
    if (leader != null) {
      if (leader.closedTimestampPolicy.requestFollowerReads(
          request.snapshotAgeMillis(), context.nowNanos())) {
        publish(leader);
      }
      if (call.bodyLength() == 0) {
        reply.ok(new byte[0]);
      } else {
        replica.transact(call, reply);
      }
    } else if (call.bodyLength() > 0 && queue.tryAcquire()) {
      executors.reads().execute(() -> serveAsFollower(call, reply));
    } else {
      reply.fail(replica.notLeader());
    }
  }

  /// Commits empty entries, because a closed timestamp reaches followers only in the log.
  private void publish(LeaderState leader) {
    long intervalNanos = leader.closedTimestampPolicy.nextPublication(context.nowNanos());
    if (intervalNanos > 0 && replica.leader() == leader) {
      // Nothing above the floor is closed, and in an idle cluster the floor advances only on
      // request.
      context.floor().onTimestampAssigned(replica.shard(), context.clock().tick());
      var _ = replica.internalWrites().renewBound();
      executors.scheduler().schedule(() -> publish(leader), intervalNanos);
    }
  }

  private void serveAsFollower(OpRequest call, Reply reply) {
    try {
      Response.Rows rows = read(call);
      if (rows == null) {
        reply.fail(replica.notLeader());
      } else if (reply.reserve(rows.rowBytes())) {
        replica.metrics().followerRead();
        reply.ok(TxnCodec.encode(rows));
      }
    } catch (HalcyonException e) {
      if (e.failure() instanceof Failure.Corrupted) {
        replica.onStoreFailure(e.failure());
      }
      // The leader will report the failure, unless only this replica has it.
      reply.fail(replica.notLeader());
    } catch (RuntimeException e) {
      log.atError().setCause(e).addKeyValue("shard", replica.shard()).log("a read failed");
      reply.fail(new Failure.Internal("the node failed at a read; its log says more: " + e));
    } finally {
      queue.release();
    }
  }

  private Response.@Nullable Rows read(OpRequest call) {
    ShardStore store = replica.store();
    long closed = readableTimestamp(replica, context);
    Ownership ownership = replica.ownership();
    if (!(TxnCodec.decodeRequest(call.buffer(), call.bodyOffset(), call.bodyLength())
            instanceof Request.Read read)
        || ParticipantPreconditions.checkSpans(
                ownership, call.epoch(), read.spans(), Function.identity())
            != null) {
      return null;
    }
    var state = new StoredShardState(store, StoredKey::token, ownership::owns);
    Optional<Response.Rows> rows =
        store.onSnapshot(() -> Optional.ofNullable(ClosedReader.read(state, closed, read)));
    return replica.ownership() == ownership && replica.store() == store ? rows.orElse(null) : null;
  }
}
