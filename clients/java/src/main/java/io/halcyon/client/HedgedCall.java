package io.halcyon.client;

import io.halcyon.client.rpc.UnaryMethod;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.rpc.Failures;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// One blocking, idempotent call that must succeed before its deadline. While an attempt is
/// unanswered, it starts another on a new connection, and takes the first response. A silent
/// connection thus costs only part of the time, and a slow cluster still has all of it.
///
/// Used once, by one thread.
final class HedgedCall<Q, R> {
  /// An attempt waits alone for at most the remaining time divided by this.
  private static final int PARTS_OF_REST = 3;

  /// Unless attempts fail, about this many fit into a short timeout.
  private static final int PARTS_OF_TOTAL = 8;

  private static final int DOUBLINGS_MAX = 5;

  private record Outcome<R>(
      int attempt, int router, @Nullable R response, @Nullable Throwable thrown) {}

  private final Session session;
  private final UnaryMethod<Q, R> method;
  private final Q request;
  private final AtomicInteger preferred;
  private final long totalNanos;
  private final long deadlineNanos;
  private final BlockingQueue<Outcome<R>> outcomes = new LinkedBlockingQueue<>();
  private Failure last = new Failure.Unavailable("no router has answered");
  private int router;
  private int attempts;
  private long sentNanos;
  private long nextAttemptNanos;

  /// Whether the next attempt avoids the connection of the last one.
  private boolean moveOn;

  /// @param preferred the router to try first; set to the one that answers
  HedgedCall(
      Session session,
      UnaryMethod<Q, R> method,
      Q request,
      AtomicInteger preferred,
      Duration total) {
    this.session = session;
    this.method = method;
    this.request = request;
    this.preferred = preferred;
    this.router = preferred.get();
    this.totalNanos = total.toNanos();
    this.nextAttemptNanos = session.nowNanos();
    this.deadlineNanos = nextAttemptNanos + totalNanos;
  }

  /// @throws HalcyonException on a non-retryable failure, or at the deadline
  R run() {
    for (long now = session.nowNanos(); deadlineNanos - now > 0; now = session.nowNanos()) {
      if (session.isClosed()) {
        throw new HalcyonException(Session.CLOSED);
      }
      if (nextAttemptNanos - now <= 0) {
        attempt(now);
      }
      Outcome<R> outcome = await(Math.min(nextAttemptNanos - now, deadlineNanos - now));
      if (outcome != null && outcome.response() != null) {
        preferred.set(outcome.router());
        session.succeeded();
        return outcome.response();
      }
      if (outcome != null && outcome.thrown() != null) {
        failed(outcome.attempt(), Failures.fromException(outcome.thrown()));
      }
    }
    throw new HalcyonException(RetryRules.unaryConclusion(last, false, true));
  }

  private void attempt(long now) {
    if (moveOn) {
      session.unary().reconnect(router, sentNanos);
      session.health().suspect(router);
      router = session.health().next(router);
    }
    router = session.health().choose(router);
    long left = deadlineNanos - now;
    long usual = Math.min(left, session.attemptTimeout().nanos(now));
    long alone =
        Math.min(
            usual << Math.min(attempts, DOUBLINGS_MAX),
            Math.max(left / PARTS_OF_REST, totalNanos / PARTS_OF_TOTAL));
    int attempt = ++attempts;
    int target = router;
    moveOn = true;
    sentNanos = now;
    nextAttemptNanos = attempts < session.retry().attemptsMax() ? now + alone : deadlineNanos;
    var ignored =
        session
            .unary()
            .start(target, method, request, left, session.traceparent())
            .whenComplete((response, thrown) ->
                outcomes.add(new Outcome<>(attempt, target, response, thrown)));
  }

  private @Nullable Outcome<R> await(long nanos) {
    try {
      return outcomes.poll(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("interrupted"), e);
    }
  }

  private void failed(int attempt, Failure failure) {
    last = failure;
    boolean newest = attempt == attempts;
    if (!RetryRules.mayRetryProgram(failure)
        || (newest && attempts >= session.retry().attemptsMax())) {
      throw new HalcyonException(failure);
    }
    if (newest) {
      moveOn = RetryRules.blamesRouter(failure);
      long pause = session.retry().backoffNanos(attempts - 1, failure);
      nextAttemptNanos =
          session.nowNanos() + session.budgeted(pause, failure, attempts, deadlineNanos);
    }
  }
}
