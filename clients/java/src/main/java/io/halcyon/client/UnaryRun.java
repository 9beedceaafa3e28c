package io.halcyon.client;

import io.halcyon.client.rpc.SqlStreams;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.wire.MalformedFrameException;
import io.halcyon.proto.v1.SqlErrorDetail;
import io.halcyon.rpc.Failures;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// The retry loop of one asynchronous unary call. It makes attempts with the same request ID until
/// it gets a response, a non-retryable failure, or reaches the deadline.
///
/// Only one attempt is in flight at a time, so the state needs no lock. The channel and the timers
/// hand the object safely between threads.
final class UnaryRun<Q, R, T> implements Session.Call {

  private final Session session;
  private final String traceparent;
  private final UnaryCall<Q, R, T> call;
  private final long deadlineNanos;
  private final CompletableFuture<T> future = new CompletableFuture<>();
  private int router;
  private int attempts;
  private long sentNanos;
  private boolean open;

  UnaryRun(Session session, UnaryCall<Q, R, T> call, Duration timeout) {
    this.session = session;
    this.traceparent = session.traceparent();
    this.call = call;
    this.deadlineNanos = session.nowNanos() + timeout.toNanos();
    this.router = session.health().any();
  }

  CompletableFuture<T> future() {
    return future;
  }

  @Override
  public void attempt() {
    if (future.isDone()) {
      session.ended(); // the caller has cancelled it
      return;
    }
    attempts++;
    sentNanos = session.nowNanos();
    long nanos = deadlineNanos - sentNanos;
    boolean bulk = call.kind() == UnaryCall.Kind.BULK_WRITE;
    if (session.health().count() > 1 && !bulk) {
      nanos = Math.min(nanos, session.attemptTimeout().nanos(sentNanos));
    }
    router = session.health().choose(router);
    CompletableFuture<R> answer =
        session
            .unary()
            .start(
                router,
                call.method(),
                call.request(),
                Math.max(Session.ATTEMPT_NANOS_MIN, nanos),
                traceparent);
    if (nanos > session.attemptTimeout().floorNanos() && attempts < session.retry().attemptsMax()) {
      session.failIfLost(router, answer);
    }
    var ignored =
        answer.whenComplete((response, thrown) -> {
          if (thrown == null) {
            answered(response);
          } else {
            failed(thrown);
          }
        });
  }

  private void answered(R response) {
    // The time of a bulk write says nothing about the cluster's latency.
    if (call.kind() != UnaryCall.Kind.BULK_WRITE) {
      session.attemptTimeout().onResponse(sentNanos, session.nowNanos());
    }
    session.succeeded();
    T result;
    try {
      result = call.decoder().apply(response);
    } catch (MalformedFrameException e) {
      end(new Failure.Internal("unreadable answer: " + e.getMessage()));
      return;
    } catch (HalcyonException e) {
      end(e.failure());
      return;
    }
    session.ended();
    future.complete(result);
  }

  private void failed(Throwable thrown) {
    SqlErrorDetail detail = SqlStreams.errorOf(thrown);
    SqlException error = detail == null ? null : new SqlException(detail);
    Failure failure = error == null ? Failures.fromException(thrown) : error.transientFailure();
    if (failure == null) {
      end(Objects.requireNonNull(error));
      return;
    }
    session
        .attemptTimeout()
        .onFailure(failure, attempts, session.health().count(), sentNanos, session.nowNanos());
    open |=
        error == null
            ? call.kind() != UnaryCall.Kind.READ && RetryRules.unaryLeavesOpen(failure, thrown)
            : RetryRules.leavesOpen(failure, false);
    if (error == null || !error.isRetryable()) {
      router = session.health().after(router, failure);
    }
    if (!RetryRules.mayRetryProgram(failure)
        || attempts >= session.retry().attemptsMax()
        || session.isClosed()) {
      end(conclusion(failure, false));
    } else if (!session.retryLater(this, failure, attempts, deadlineNanos)) {
      end(conclusion(failure, true));
    }
  }

  @Override
  public void abandon(Failure failure) {
    end(conclusion(failure, false));
  }

  private Failure conclusion(Failure last, boolean timedOut) {
    return last instanceof Failure.WrongValue && call.kind() != UnaryCall.Kind.PROGRAM
        ? last
        : RetryRules.unaryConclusion(last, open, timedOut);
  }

  /// Unless it is stored, an error of this attempt does not rule out that an earlier one commits.
  private void end(SqlException error) {
    session.ended();
    future.completeExceptionally(
        open && !error.isStored()
            ? new HalcyonException(
                new Failure.Ambiguous(
                    "an attempt was not answered, and its retry failed: " + error.getMessage()),
                error)
            : error);
  }

  private void end(Failure failure) {
    session.ended();
    future.completeExceptionally(new HalcyonException(failure));
  }
}
