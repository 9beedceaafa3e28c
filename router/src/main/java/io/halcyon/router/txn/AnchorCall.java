package io.halcyon.router.txn;

import io.halcyon.core.failure.Failure;
import io.halcyon.router.dispatch.LoopTimer;
import io.halcyon.txn.coordinator.CoordinatorConfig;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import java.util.concurrent.TimeUnit;

/// Sends a request to the shard that currently owns a transaction's anchor, and retries until it
/// responds or the deadline passes. For callers other than the transaction's coordinator. The
/// requests are idempotent. Thread-safe.
final class AnchorCall implements TxnShardClient.Reply {
  private final Transactions transactions;
  private final Key anchor;
  private final Request request;
  private final long deadlineNanos;
  private final TxnShardClient.Reply reply;

  AnchorCall(
      Transactions transactions,
      Key anchor,
      Request request,
      long deadlineNanos,
      TxnShardClient.Reply reply) {
    this.transactions = transactions;
    this.anchor = anchor;
    this.request = request;
    this.deadlineNanos = deadlineNanos;
    this.reply = reply;
  }

  void send() {
    transactions.whenRingAvailable(
        () -> {
          RingRouting routing = new RingRouting(transactions.view());
          transactions.calls().send(routing.shardOf(anchor), routing.epoch(request), request, this);
        },
        reply::onFailure);
  }

  @Override
  public void onResponse(Response response) {
    reply.onResponse(response);
  }

  @Override
  public void onFailure(Failure failure) {
    long rest = TimeUnit.MILLISECONDS.toNanos(CoordinatorConfig.DEFAULT.restMillis());
    boolean again = isTransient(failure) && transactions.nanos() - deadlineNanos < 0;
    if (!again || !LoopTimer.after(transactions.timers(), rest, this::send)) {
      reply.onFailure(failure);
    }
  }

  static boolean isTransient(Failure failure) {
    return switch (failure) {
      case Failure.NotLeader _,
          Failure.NotOwner _,
          Failure.Unavailable _,
          Failure.Blocked _,
          Failure.Overloaded _,
          Failure.DeadlineExceeded _,
          Failure.Ambiguous _,
          Failure.ClockSkew _,
          Failure.Corrupted _ ->
          true;
      case Failure.RetryWindowPassed _,
          Failure.Invalid _,
          Failure.Denied _,
          Failure.Unsupported _,
          Failure.WrongValue _,
          Failure.OutOfRange _,
          Failure.Internal _,
          Failure.OfTransaction _ ->
          false;
    };
  }
}
