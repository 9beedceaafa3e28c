package io.halcyon.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The notifications of some channels, from [SqlClient#listen]. Each one that commits after that
/// call has returned is delivered once and in order, or else a [ListenEvent.Gap] stands in its
/// place. The listener reconnects by itself, also while the application does not poll.
///
/// Thread-safe. Interrupting a thread that waits for an event closes the listener.
public final class SqlListener implements AutoCloseable {
  /// Further notifications queue at the router, which ends the session when its limit is reached.
  private static final int BUFFERED_MAX = 64;

  /// How often a wait for room checks whether the client has been closed.
  private static final long CLOSE_CHECK_MILLIS = 500;

  private static final Duration FOREVER = Duration.ofDays(36_500);

  private final Session session;
  private final Listening listening;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  @GuardedBy("lock")
  private final Deque<ListenEvent> events = new ArrayDeque<>();

  @GuardedBy("lock")
  private @Nullable Throwable failure;

  private volatile boolean closed;

  SqlListener(Session session, Listening listening) {
    this.session = session;
    this.listening = listening;
  }

  ListenHandler handler() {
    return new ListenHandler() {
      @Override
      public void received(ListenEvent event) {
        add(event);
      }

      @Override
      public void failed(Throwable cause) {
        lock.lock();
        try {
          failure = cause;
          changed.signalAll();
        } finally {
          lock.unlock();
        }
      }
    };
  }

  private void add(ListenEvent event) {
    lock.lock();
    try {
      while (events.size() >= BUFFERED_MAX && !isClosed()) {
        var ignored = changed.await(CLOSE_CHECK_MILLIS, TimeUnit.MILLISECONDS);
      }
      if (!isClosed()) {
        events.add(event);
      }
      changed.signalAll();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new HalcyonException(new Failure.Unavailable("the listener was interrupted"), e);
    } finally {
      lock.unlock();
    }
  }

  /// Waits for the next event.
  ///
  /// @return empty if the listener or its client is closed
  /// @throws HalcyonException if listening has failed, as when the login is refused
  /// @throws SqlException likewise, as when the database has been dropped
  public Optional<ListenEvent> next() {
    return poll(FOREVER);
  }

  /// Like [#next], with an empty result after the timeout.
  public Optional<ListenEvent> poll(Duration timeout) {
    if (timeout.compareTo(Duration.ZERO) > 0) {
      session.requireMayBlock();
    }
    lock.lock();
    try {
      long left = TimeUnit.NANOSECONDS.convert(timeout);
      while (events.isEmpty() && failure == null && !isClosed() && left > 0) {
        left = changed.awaitNanos(left);
      }
      if (isClosed()) {
        return Optional.empty();
      }
      if (events.isEmpty() && failure != null) {
        throw failure instanceof RuntimeException known
            ? known
            : new HalcyonException(new Failure.Internal(failure.toString()), failure);
      }
      changed.signalAll();
      return Optional.ofNullable(events.poll());
    } catch (InterruptedException e) {
      close();
      Thread.currentThread().interrupt();
      return Optional.empty();
    } finally {
      lock.unlock();
    }
  }

  /// Returns whether the listener or its client was closed.
  public boolean isClosed() {
    return closed || session.isClosed();
  }

  /// Stops listening. A blocked [#next] returns empty. Idempotent.
  @Override
  public void close() {
    closed = true;
    listening.close();
    lock.lock();
    try {
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
