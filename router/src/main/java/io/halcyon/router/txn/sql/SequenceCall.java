package io.halcyon.router.txn.sql;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.sequence.SequenceSpec;
import io.halcyon.core.sequence.SequenceState;
import io.halcyon.router.activity.LockWaitMeter;
import io.halcyon.router.activity.OpenSession;
import io.halcyon.router.activity.Phase;
import io.halcyon.router.activity.RunningStatement;
import io.halcyon.router.txn.BlockingTxnClient;
import io.halcyon.router.txn.Transactions;
import io.halcyon.router.txn.TxnFailures;
import io.halcyon.router.txn.shard.TxnShardClient;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Requests sequence values from a shard's leader, and retries until it responds. Blocks the
/// calling thread.
final class SequenceCall {
  /// As long as a transaction waits for a shard.
  private static final Duration WAIT_MAX = Duration.ofMinutes(5);

  /// The length of one round of retries. A request whose caller has left is retried for at most
  /// this long.
  private static final Duration ROUND = Duration.ofMillis(500);

  private final Transactions transactions;
  private final TxnShardClient shards;
  private final Key key;
  private final SequenceSpec spec;
  private final long count;
  private final long deadlineNanos;

  SequenceCall(
      Transactions transactions, TxnShardClient shards, Key key, SequenceSpec spec, long count) {
    this.transactions = transactions;
    this.shards = shards;
    this.key = key;
    this.spec = spec;
    this.count = count;
    this.deadlineNanos = shards.nowNanos() + WAIT_MAX.toNanos();
  }

  /// Returns the sequence's state before the values were allocated.
  SequenceState run() {
    Request request = newRequest();
    while (shards.nowNanos() - deadlineNanos < 0) {
      Response response = sendRound(request).orElse(null);
      if (response instanceof Response.Rows rows) {
        return SequenceState.of(
            Objects.requireNonNull(rows.rows().getFirst().version().value()).bytes());
      }
      if (response instanceof Response.Ended || response instanceof Response.TooOld) {
        request = newRequest();
      }
    }
    throw new HalcyonException(
        new Failure.Unavailable(
            "the shard of a sequence has not answered for " + WAIT_MAX.toSeconds() + " s"));
  }

  private Request newRequest() {
    TxnId id = new TxnId(transactions.nextRequestId(), Transactions.nextCoordinator(), 0);
    return new Request.NextValues(new TxnRef(id, key), spec, count);
  }

  /// Returns empty if a round ends without a response.
  private Optional<Response> sendRound(Request request) {
    CompletableFuture<Optional<Response>> answer = new CompletableFuture<>();
    LockWaitMeter waits = new LockWaitMeter();
    long sent = shards.nowNanos();
    long roundEndNanos = sent + ROUND.toNanos();
    Consumer<Response> observed = shards.observer(OpenSession.processIdOfThread()).sent(request);
    TxnShardClient.Reply reply =
        new TxnShardClient.Reply() {
          @Override
          public void onResponse(Response response) {
            observed.accept(response);
            if (response instanceof Response.Waiting) {
              waits.add(sent, shards.nowNanos());
            }
            answer.complete(Optional.of(response));
          }

          @Override
          public void onFailure(Failure failure) {
            if (TxnShardClient.isTransient(failure) && shards.nowNanos() - roundEndNanos >= 0) {
              answer.complete(Optional.empty());
            } else {
              // Values that may have been allocated only leave a gap, so the caller's outcome is
              // not ambiguous.
              answer.completeExceptionally(
                  new HalcyonException(
                      failure instanceof Failure.Ambiguous(String why)
                          ? new Failure.Unavailable(why)
                          : failure));
            }
          }
        };
    shards.sendToAnchor(key, request, roundEndNanos, reply);
    return OpenSession.awaitCancellable(
        () -> RunningStatement.during(Phase.WRITE, waits, () -> BlockingTxnClient.await(answer)),
        () -> answer.completeExceptionally(new HalcyonException(TxnFailures.cancellation())));
  }
}
