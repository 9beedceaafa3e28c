package io.halcyon.client;

import com.google.protobuf.InvalidProtocolBufferException;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.wire.MalformedFrameException;
import io.halcyon.rpc.FrameConnection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The retry loop of one pipelined call. It makes attempts until it gets a response, a
/// non-retryable failure, or reaches the deadline.
///
/// Only one attempt is in flight at a time, so the state needs no lock. The connection's queue and
/// the timers hand the object safely between threads.
final class OperationRun<T> implements FrameConnection.ReplyHandler, Session.Call {
  private static final Failure NOT_SENT =
      new Failure.Overloaded(
          "this client makes calls faster than the cluster answers them", Session.OVERLOAD_RETRY);

  private final Session session;
  private final String traceparent;
  private final Request<T> request;
  private final long deadlineNanos;
  private final CompletableFuture<T> future = new CompletableFuture<>();
  private Routers.@Nullable Link link;
  private int attempts;
  private boolean open;
  private boolean inWindow;
  private int places;
  private int generation;
  private long sentNanos;

  OperationRun(Session session, Request<T> request, long deadlineNanos) {
    this.session = session;
    this.traceparent = session.traceparent();
    this.request = request;
    this.deadlineNanos = deadlineNanos;
  }

  @Override
  public String traceparent() {
    return traceparent;
  }

  CompletableFuture<T> future() {
    return future;
  }

  /// Makes an attempt once the window has a free slot. Fails the call if it is still queued after
  /// three quarters of its remaining time.
  @Override
  public void attempt() {
    if (inWindow) {
      send();
      return;
    }
    places = session.window().placesOf(request.body().length);
    Runnable start =
        () -> {
          inWindow = true;
          send();
        };
    if (!session.window().enter(start, places)) {
      session.within(
          Duration.ofNanos((deadlineNanos - session.nowNanos()) / 4 * 3),
          future,
          () -> {
            if (session.window().withdraw(start)) {
              abandon(NOT_SENT);
            }
          });
    }
  }

  private void leaveWindow() {
    if (inWindow) {
      inWindow = false;
      session.window().leave(places);
    }
  }

  private void ended() {
    leaveWindow();
    session.ended();
  }

  private void send() {
    if (future.isDone()) {
      ended(); // the caller has cancelled it
      return;
    }
    attempts++;
    Routers.Link chosen = session.routers().current();
    link = chosen;
    long now = session.nowNanos();
    generation = session.window().generation();
    sentNanos = now;
    long millis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - now);
    if (session.routers().count() > 1) {
      millis = Math.min(millis, TimeUnit.NANOSECONDS.toMillis(session.attemptTimeout().nanos(now)));
    }
    byte[] body = request.body();
    chosen
        .connection()
        .send(request.kind(), 0, 0, (int) Math.max(1, millis), body, 0, body.length, this);
  }

  @Override
  public void reply(byte[] body) {
    T result;
    try {
      result = request.decoder().decode(body);
    } catch (MalformedFrameException | InvalidProtocolBufferException e) {
      end(new Failure.Internal("unreadable answer: " + e.getMessage()));
      return;
    }
    long now = session.nowNanos();
    session.attemptTimeout().onResponse(sentNanos, now);
    session.succeeded();
    if (now - sentNanos > session.retry().attemptTimeout().toNanos() / 2) {
      session.window().congested(generation);
    } else {
      session.window().answered(places);
    }
    ended();
    future.complete(result);
  }

  @Override
  public void failed(Failure failure, boolean sent) {
    open |= request.kind().writes() && RetryRules.leavesOpen(failure, sent);
    session
        .attemptTimeout()
        .onFailure(failure, attempts, session.routers().count(), sentNanos, session.nowNanos());
    Routers.Link failedLink = link;
    boolean elsewhere =
        failedLink != null
            && RetryRules.blamesRouter(failure)
            && session.routers().failOver(failedLink, failure);
    boolean shed = failure instanceof Failure.Overloaded;
    if (shed) {
      session.window().congested(generation);
    }
    if (!shed || session.window().overfull()) {
      leaveWindow(); // requeue, so that calls to a leaderless shard do not block others
    }
    if (!RetryRules.mayRetry(failure)
        || attempts >= session.retry().attemptsMax()
        || session.isClosed()) {
      end(RetryRules.conclusion(failure, open, false));
      return;
    }
    boolean failsOver = elsewhere && attempts < session.routers().count();
    if (failsOver && deadlineNanos - session.nowNanos() > Session.ATTEMPT_NANOS_MIN) {
      attempt();
    } else if (!session.retryLater(this, failure, attempts, deadlineNanos)) {
      end(RetryRules.conclusion(failure, open, true));
    }
  }

  @Override
  public void abandon(Failure failure) {
    end(RetryRules.conclusion(failure, open, false));
  }

  private void end(Failure failure) {
    ended();
    future.completeExceptionally(new HalcyonException(failure));
  }
}
