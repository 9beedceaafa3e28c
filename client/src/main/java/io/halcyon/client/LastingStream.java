package io.halcyon.client;

import io.halcyon.client.rpc.ResponseStream;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// A router's stream of messages that is opened again whenever it breaks or falls silent, at
/// another router if need be. It keeps trying for as long as it takes, and fails only for what no
/// retry can mend.
///
/// {@link #poll} is for one thread; {@link #close} for any.
///
/// @param <A> a message
final class LastingStream<A> implements AutoCloseable {
  private final Session session;
  private final long silenceNanos;
  private final IntFunction<ResponseStream<?, A>> opener;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile @Nullable ResponseStream<?, A> stream;
  private long heardNanos;
  private long reopenNanos;
  private int router;
  private int failures;

  /// @param silence after which a stream that says nothing counts as broken
  /// @param opener opens a stream at a router, from where the last one has ended
  LastingStream(Session session, Duration silence, IntFunction<ResponseStream<?, A>> opener) {
    this.session = session;
    this.silenceNanos = silence.toNanos();
    this.opener = opener;
    this.router = session.anyRouter();
    this.reopenNanos = session.nowNanos();
  }

  /// Opens the first stream at once: so what happens before the first {@link #poll} is seen, too.
  void open() {
    session.opened(this);
    openStream();
  }

  private void openStream() {
    heardNanos = session.nowNanos();
    ResponseStream<?, A> opened = opener.apply(router);
    stream = opened;
    if (isClosed()) {
      opened.close();
    }
  }

  /// Waits for the next message.
  ///
  /// @return null when none came in time, or this has been closed
  /// @throws HalcyonException if the stream cannot go on
  @Nullable A poll(Duration patience) {
    long until = session.nowNanos() + patience.toNanos();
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

  /// Makes one step: opens a stream, waits for its next item, or for the time to open another.
  private @Nullable A step(long patienceNanos) throws InterruptedException {
    ResponseStream<?, A> current = stream;
    long now = session.nowNanos();
    if (current == null) {
      if (reopenNanos - now > 0) {
        closed.await(Math.min(patienceNanos, reopenNanos - now), TimeUnit.NANOSECONDS);
      } else {
        openStream();
      }
      return null;
    }
    // What has come is taken first, however long ago that was.
    long silentAt = heardNanos + silenceNanos;
    long wait = Math.max(0, Math.min(patienceNanos, silentAt - now));
    ResponseStream.Item<A> item = current.next(Duration.ofNanos(wait));
    if (item == null) {
      if (silentAt - session.nowNanos() <= 0) {
        broken(current, new Failure.Unavailable("the stream timed out"));
      }
      return null;
    }
    if (item instanceof ResponseStream.Item.Message<A> message) {
      heardNanos = session.nowNanos();
      failures = 0;
      return message.response();
    }
    broken(current, ((ResponseStream.Item.Ended<A>) item).failure());
    return null;
  }

  private void broken(ResponseStream<?, A> current, Failure failure) {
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

  /// Ends the stream; a waiting {@link #poll} returns null. Any number of times.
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
