package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import java.util.List;

/// Resolves an attempt's intent batches in the background, with one request to each shard.
///
/// The request names no keys, so a response covers only the keys that the shard owns in the
/// request's epoch. The resolution is therefore complete only when all shards have answered under
/// one ring. If the ring changes before that, a new round replaces this one.
final class ShardResolution {
  private final CoordinatorContext context;
  private final BatchedShards shards;
  private final Request.ResolveAll request;
  private final CoordinatorContext.CleanupCallback done;
  private final long epoch;
  private int pendingShards;
  private boolean replaced;

  ShardResolution(
      CoordinatorContext context,
      BatchedShards shards,
      Request.ResolveAll request,
      CoordinatorContext.CleanupCallback done) {
    this.context = context;
    this.shards = shards;
    this.request = request;
    this.done = done;
    this.epoch = context.routing().ringEpoch();
  }

  void start(CoordinatorStep step) {
    List<ShardId> all = shards.current();
    pendingShards = all.size();
    all.forEach(shard -> send(step, shard));
    if (all.isEmpty()) {
      done.onComplete(step);
    }
  }

  private void send(CoordinatorStep step, ShardId shard) {
    context
        .requests()
        .send(
            step,
            PendingRequests.Scope.BACKGROUND,
            () -> shard,
            request,
            new PendingRequests.ResponseHandler() {
              @Override
              public void answered(CoordinatorStep next, Response response) {
                if (replaceIfRingChanged(next)) {
                  return;
                }
                if (response instanceof Response.Resolving) {
                  send(next, shard);
                } else if (!(response instanceof Response.Done)) {
                  throw UnexpectedResponse.error(Request.ResolveAll.class, response);
                } else if (--pendingShards == 0) {
                  done.onComplete(next);
                }
              }

              @Override
              public boolean retryAfterFailure(CoordinatorStep next) {
                return !replaceIfRingChanged(next);
              }
            });
  }

  /// Returns whether another round has replaced this one.
  private boolean replaceIfRingChanged(CoordinatorStep step) {
    if (!replaced && context.routing().ringEpoch() != epoch) {
      replaced = true;
      new ShardResolution(context, shards, request, done).start(step);
    }
    return replaced;
  }
}
