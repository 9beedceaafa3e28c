package io.halcyon.router.txn.shard;

import io.halcyon.core.failure.Failure;
import io.halcyon.router.dispatch.LoopTimer;
import io.halcyon.txn.coordinator.CoordinatorConfig;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Sends a request to the shard that currently owns a transaction's anchor, and retries until it
/// responds or the deadline passes. For callers other than the transaction's coordinator. The
/// requests are idempotent. Thread-safe.
final class AnchorCall implements TxnShardClient.Reply {
  private final TxnShardClient shards;
  private final ScheduledExecutorService timers;
  private final Key anchor;
  private final Request request;
  private final long deadlineNanos;
  private final TxnShardClient.Reply reply;

  AnchorCall(
      TxnShardClient shards,
      ScheduledExecutorService timers,
      Key anchor,
      Request request,
      long deadlineNanos,
      TxnShardClient.Reply reply) {
    this.shards = shards;
    this.timers = timers;
    this.anchor = anchor;
    this.request = request;
    this.deadlineNanos = deadlineNanos;
    this.reply = reply;
  }

  void send() {
    shards.whenRingAvailable(
        () -> {
          RingRouting routing = shards.newRouting();
          shards.send(routing.shardOf(anchor), routing.epoch(request), request, this);
        },
        reply::onFailure);
  }

  @Override
  public void onResponse(Response response) {
    reply.onResponse(response);
  }

  @Override
  public boolean isStillAwaited() {
    return shards.nowNanos() - deadlineNanos < 0;
  }

  @Override
  public void onFailure(Failure failure) {
    long rest = TimeUnit.MILLISECONDS.toNanos(CoordinatorConfig.DEFAULT.restMillis());
    boolean again = TxnShardClient.isTransient(failure) && shards.nowNanos() - deadlineNanos < 0;
    if (!again || !LoopTimer.after(timers, rest, this::send)) {
      reply.onFailure(failure);
    }
  }
}
