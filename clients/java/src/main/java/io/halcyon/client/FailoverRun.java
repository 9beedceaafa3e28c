package io.halcyon.client;

import io.halcyon.core.failure.Failure;
import io.halcyon.rpc.Failures;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/// One short asynchronous call that changes nothing. It tries each router at most once.
final class FailoverRun<T> {
  interface Attempt<T> {
    /// Canceling the future must release what the attempt holds.
    CompletableFuture<T> start(int router, Duration timeout);
  }

  private final Session session;
  private final long deadlineNanos;
  private final Attempt<T> attempt;
  private final Consumer<T> discard;
  private final CompletableFuture<T> future = new CompletableFuture<>();

  /// @param discard releases a result that arrives after the call was canceled
  FailoverRun(Session session, Duration timeout, Attempt<T> attempt, Consumer<T> discard) {
    this.session = session;
    this.deadlineNanos = session.nowNanos() + timeout.toNanos();
    this.attempt = attempt;
    this.discard = discard;
  }

  CompletableFuture<T> start() {
    attempt(
        session.health().any(), Math.min(session.health().count(), session.retry().attemptsMax()));
    return future;
  }

  private void attempt(int router, int attemptsLeft) {
    Duration left = Duration.ofNanos(deadlineNanos - session.nowNanos());
    CompletableFuture<T> answer =
        attempt.start(router, attemptsLeft > 1 ? session.ofOneAttempt(left) : left);
    var ignored =
        answer.whenComplete((result, thrown) -> {
          if (thrown != null) {
            failed(router, attemptsLeft - 1, thrown);
          } else if (!future.complete(result)) {
            discard.accept(result);
          }
        });
    var unused = future.whenComplete((result, thrown) -> answer.cancel(false));
  }

  private void failed(int router, int attemptsLeft, Throwable thrown) {
    if (future.isDone()) {
      return;
    }
    Failure failure = Failures.fromException(thrown);
    int next = session.health().after(router, failure);
    if (attemptsLeft > 0
        && RetryRules.blamesRouter(failure)
        && !session.isClosed()
        && deadlineNanos - session.nowNanos() > Session.ATTEMPT_NANOS_MIN) {
      attempt(next, attemptsLeft);
    } else {
      future.completeExceptionally(
          thrown instanceof CompletionException
              ? Objects.requireNonNullElse(thrown.getCause(), thrown)
              : thrown);
    }
  }
}
