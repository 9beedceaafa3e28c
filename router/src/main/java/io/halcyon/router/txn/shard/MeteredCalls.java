package io.halcyon.router.txn.shard;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.router.activity.TrafficMeter;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.txn.coordinator.Effect;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;

/// Counts a transaction's read and lock requests in a traffic meter. Stateless.
public final class MeteredCalls {
  private MeteredCalls() {}

  /// Counts a request that is about to be sent, and returns a callback that also counts its
  /// response.
  public static TxnShardClient.Reply counted(
      Effect.Send send, TxnShardClient.Reply reply, TrafficMeter meter) {
    if (!(send.request() instanceof Request.Read || send.request() instanceof Request.Lock)) {
      return reply;
    }
    meter.recordRequest(send.shard().value());
    return new TxnShardClient.Reply() {
      @Override
      public void onLockWait(long millis) {
        reply.onLockWait(millis);
      }

      @Override
      public Tenant tenant() {
        return reply.tenant();
      }

      @Override
      public TraceSpan span() {
        return reply.span();
      }

      @Override
      public void onResponse(Response response) {
        if (response instanceof Response.Rows || response instanceof Response.Locked) {
          meter.recordBytes(response.rowBytes());
        } else {
          meter.recordRetry();
        }
        reply.onResponse(response);
      }

      @Override
      public boolean isWanted() {
        return reply.isWanted();
      }

      @Override
      public boolean isStillAwaited() {
        return reply.isStillAwaited();
      }

      @Override
      public void onFailure(Failure failure) {
        meter.recordRetry();
        reply.onFailure(failure);
      }
    };
  }

  /// Returns whether a request does a statement's work. Heartbeats and cleanup may be sent while a
  /// later statement runs.
  public static boolean isOfStatement(Request request) {
    return request instanceof Request.Read
        || request instanceof Request.Lock
        || request instanceof Request.Prepare
        || request instanceof Request.CommitOnePhase
        || request instanceof Request.Apply
        || request instanceof Request.Refresh;
  }
}
