package io.halcyon.client;

import io.halcyon.client.rpc.ResponseStream;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// A response stream that reconnects when it breaks or times out, to another router if necessary.
/// It retries indefinitely and fails only on a non-retryable error.
///
/// Only one thread may call {@link #poll}. Any thread may call {@link #close}.
///
/// @param <A> the message type
final class ReconnectingStream<A> implements AutoCloseable {
  private final Session session;
  private final long idleTimeoutNanos;
  private final IntFunction<ResponseStream<?, A>> opener;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile @Nullable ResponseStream<?, A> stream;
  private long lastMessageNanos;
  private long reopenNanos;
  private int router;
  private int failures;

  /// @param idleTimeout the time without a message after which the stream counts as broken
  /// @param opener opens a stream to a router, resuming where the previous stream ended
  ReconnectingStream(
      Session session, Duration idleTimeout, IntFunction<ResponseStream<?, A>> opener) {
    this.session = session;
    this.idleTimeoutNanos = idleTimeout.toNanos();
    this.opener = opener;
    this.router = session.anyRouter();
    this.reopenNanos = session.nowNanos();
  }

  /// Opens the first stream immediately, so that events before the first {@link #poll} are not
  /// missed.
  void open() {
    session.opened(this);
    openStream();
  }

  private void openStream() {
    lastMessageNanos = session.nowNanos();
    ResponseStream<?, A> opened = opener.apply(router);
    stream = opened;
    if (isClosed()) {
      opened.close();
    }
  }

  /// Waits up to `timeout` for the next message.
  ///
  /// @return null if the wait timed out or the stream is closed
  /// @throws HalcyonException on a non-retryable failure
  @Nullable A poll(Duration timeout) {
    long until = session.nowNanos() + timeout.toNanos();
    try {
      while (!isClosed()) {
        long left = until - session.nowNanos();
        if (left <= 0) {
          return null;
        }
        A message = step(left);
        if (message != null) {
          return message;
        }
      }
    } catch (InterruptedException e) {
      close();
      Thread.currentThread().interrupt();
    }
    return null;
  }

  /// Performs one step: opens a stream, waits for its next item, or waits for the reconnect
  /// backoff.
  private @Nullable A step(long timeoutNanos) throws InterruptedException {
    ResponseStream<?, A> current = stream;
    long now = session.nowNanos();
    if (current == null) {
      if (reopenNanos - now > 0) {
        closed.await(Math.min(timeoutNanos, reopenNanos - now), TimeUnit.NANOSECONDS);
      } else {
        openStream();
      }
      return null;
    }
    // Take a queued message before checking the timeout, even if it arrived long ago.
    long silentAt = lastMessageNanos + idleTimeoutNanos;
    long wait = Math.max(0, Math.min(timeoutNanos, silentAt - now));
    ResponseStream.Item<A> item = current.next(Duration.ofNanos(wait));
    if (item == null) {
      if (silentAt - session.nowNanos() <= 0) {
        onBroken(current, new Failure.Unavailable("the stream timed out"));
      }
      return null;
    }
    if (item instanceof ResponseStream.Item.Message<A> message) {
      lastMessageNanos = session.nowNanos();
      failures = 0;
      return message.response();
    }
    onBroken(current, ((ResponseStream.Item.Ended<A>) item).failure());
    return null;
  }

  private void onBroken(ResponseStream<?, A> current, Failure failure) {
    stream = null;
    current.close();
    if (isClosed()) {
      return;
    }
    if (!mayResume(failure)) {
      close();
      throw new HalcyonException(failure);
    }
    router = (router + 1) % session.watches().routers();
    long pause = session.jittered(session.retry().pauseNanos(failures++));
    if (failure instanceof Failure.Overloaded overloaded) {
      pause += overloaded.retryAfter().toNanos();
    }
    reopenNanos = session.nowNanos() + pause;
  }

  private static boolean mayResume(Failure failure) {
    return !(failure instanceof Failure.Invalid
        || failure instanceof Failure.Denied
        || failure instanceof Failure.Unsupported
        || failure instanceof Failure.OutOfRange
        || failure instanceof Failure.WrongValue);
  }

  boolean isClosed() {
    return closed.getCount() == 0;
  }

  /// Closes the stream. A blocked {@link #poll} returns null. Idempotent.
  @Override
  public void close() {
    closed.countDown();
    session.closed(this);
    ResponseStream<?, A> current = stream;
    if (current != null) {
      current.close();
    }
  }
}
