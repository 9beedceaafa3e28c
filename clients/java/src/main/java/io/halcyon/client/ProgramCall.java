package io.halcyon.client;

import io.halcyon.client.rpc.TransactionStreams;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.wire.MalformedFrameException;
import io.halcyon.proto.v1.OneShotRequest;
import io.halcyon.proto.v1.OneShotResponse;
import io.halcyon.rpc.Failures;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The retry loop of one program. It makes attempts with the same request ID until it gets a
/// response, a non-retryable failure, or reaches the deadline.
///
/// Only one attempt is in flight at a time, so the state needs no lock. The channel and the timers
/// hand the object safely between threads.
final class ProgramCall implements Session.Call {
  private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);

  private final Session session;
  private final String traceparent;
  private final OneShotRequest request;
  private final long deadlineNanos;
  private final CompletableFuture<ProgramResult> future = new CompletableFuture<>();
  private int router;
  private int attempts;
  private long sentNanos;
  private boolean open;

  /// @param request has no request ID if the program is read-only
  ProgramCall(Session session, OneShotRequest request, Duration timeout) {
    this.session = session;
    this.traceparent = session.traceparent();
    this.request = request;
    this.deadlineNanos = session.nowNanos() + timeout.toNanos();
    this.router = session.anyRouter();
  }

  CompletableFuture<ProgramResult> future() {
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
    long millis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - sentNanos);
    if (session.transactions().routers() > 1) {
      millis =
          Math.min(
              millis, TimeUnit.NANOSECONDS.toMillis(session.attemptTimeout().nanos(sentNanos)));
    }
    var ignored =
        session
            .transactions()
            .execute(router, request, Math.max(1, millis), traceparent)
            .whenComplete((response, thrown) -> {
              if (thrown == null) {
                answered(response);
              } else {
                failed(thrown);
              }
            });
  }

  private void answered(OneShotResponse response) {
    session.attemptTimeout().onResponse(sentNanos, session.nowNanos());
    session.succeeded();
    ProgramResult result;
    try {
      result = ProgramMessages.result(response);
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
    Failure failure = Failures.fromException(thrown);
    session
        .attemptTimeout()
        .onFailure(
            failure, attempts, session.transactions().routers(), sentNanos, session.nowNanos());
    // Without a response from the router, the attempt's outcome is unknown. `Unsupported` from a
    // router that lacks the service counts as a response.
    boolean unanswered =
        !TransactionStreams.answered(thrown) && !(failure instanceof Failure.Unsupported);
    open |= request.hasRequestId() && RetryRules.leavesOpen(failure, unanswered);
    if (RetryRules.blamesRouter(failure)) {
      router = (router + 1) % session.transactions().routers();
    }
    if (!RetryRules.mayRetryProgram(failure)
        || attempts >= session.retry().attemptsMax()
        || session.isClosed()) {
      end(conclusion(failure, false));
      return;
    }
    long remaining = deadlineNanos - session.nowNanos();
    long pause = session.jittered(session.retry().pauseNanos(attempts - 1));
    if (failure instanceof Failure.Overloaded overloaded) {
      pause += overloaded.retryAfter().toNanos();
    }
    boolean askedToWaitTooLong = failure instanceof Failure.Overloaded && pause >= remaining;
    if (remaining <= PAUSE_NANOS_MIN || askedToWaitTooLong) {
      end(conclusion(failure, true));
    } else {
      pause = session.budgeted(pause, failure, attempts, deadlineNanos);
      session.later(this, Math.min(pause, Math.max(PAUSE_NANOS_MIN, remaining / 2)));
    }
  }

  @Override
  public void abandon(Failure failure) {
    end(conclusion(failure, false));
  }

  /// A conflict in the last attempt does not rule out that an earlier, unacknowledged attempt
  /// committed.
  private Failure conclusion(Failure last, boolean timedOut) {
    return open && last instanceof Failure.OfTransaction
        ? new Failure.Ambiguous(last.message())
        : RetryRules.conclusion(last, open, timedOut);
  }

  private void end(Failure failure) {
    session.ended();
    future.completeExceptionally(new HalcyonException(failure));
  }
}
