package io.halcyon.sql.notify;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The channels of one session, and the queue of notifications for its client. The queue is
/// bounded: a client that falls too far behind loses its connection, and so knows that it has
/// missed notifications.
///
/// Thread-safe; only {@link #awaitOwn} and {@link #stopAfter} block.
public final class Listener {
  private final int database;
  private final long bytesMax;
  private final Runnable onArrival;

  // Maps each channel to the commit timestamp of its `LISTEN`; 0 while that is unknown. This field
  // and all below are guarded by this.
  private final Map<String, Long> channels = new HashMap<>();
  private final Deque<Waiting> queue = new ArrayDeque<>();
  private long bytes;
  private long resolved;
  // The session's last notification to itself, and the last that precedes its `UNLISTEN`.
  private @Nullable Awaited own;
  private @Nullable Awaited leaving;
  private @Nullable SqlError failure;

  private record Waiting(long timestamp, Notification notification) {}

  /// A timestamp up to which the session waits to receive notifications.
  private record Awaited(long timestamp, CountDownLatch delivered) {
    boolean await(Duration timeout) {
      try {
        return delivered.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }
  }

  /// The notifications of one transaction, or a part of them.
  ///
  /// @param timestamp the transaction's commit timestamp
  public record CommittedBatch(long timestamp, List<Notification> notifications) {
    public CommittedBatch {
      notifications = List.copyOf(notifications);
    }
  }

  /// @param database the id of the session's database
  /// @param bytesMax the capacity of the queue
  /// @param onArrival runs when a notification has arrived; on an event loop, so it must not block
  public Listener(int database, long bytesMax, Runnable onArrival) {
    this.database = database;
    this.bytesMax = bytesMax;
    this.onArrival = onArrival;
  }

  /// Starts queueing the notifications of channels whose `LISTEN` is about to commit.
  synchronized void expect(Collection<String> fresh) {
    fresh.forEach(channel -> channels.putIfAbsent(channel, 0L));
  }

  /// Records the commit of a `LISTEN`, and drops its channels' earlier notifications. A transaction
  /// that listens and notifies gets its own notifications, as in PostgreSQL.
  synchronized void begin(Collection<String> fresh, long committed) {
    fresh.forEach(channel -> channels.put(channel, committed));
    drop(fresh, timestamp -> timestamp < committed);
  }

  /// Stops listening to channels, and drops their queued notifications.
  synchronized void stop(Collection<String> left) {
    left.forEach(channels::remove);
    drop(left, _ -> true);
  }

  /// Stops listening to channels once their notifications up to a timestamp have arrived, and keeps
  /// those for the client. The listener fails if they do not arrive in time.
  void stopAfter(Collection<String> left, long last, Duration timeout) {
    Awaited awaited = new Awaited(last, new CountDownLatch(1));
    boolean behind;
    synchronized (this) {
      behind =
          failure == null
              && resolved < last
              && left.stream().map(channels::get).anyMatch(from -> from != null && from <= last);
      leaving = behind ? awaited : null;
    }
    if (behind && !awaited.await(timeout)) {
      fail(possiblyLost("Those sent before UNLISTEN did not arrive in time."));
    }
    synchronized (this) {
      leaving = null;
      left.forEach(channels::remove);
      drop(left, timestamp -> timestamp > last);
    }
  }

  /// Returns the error that ends the connection of a listener that may have missed notifications.
  public static SqlError possiblyLost(String detail) {
    return new SqlError(
            SqlState.ADMIN_SHUTDOWN,
            "terminating connection because notifications may have been lost")
        .withDetail(detail)
        .withHint("Reconnect and LISTEN again, then query for changes that you missed.");
  }

  private void drop(Collection<String> ofChannels, LongPredicate timestamps) {
    queue.removeIf(item -> {
      boolean unwanted =
          ofChannels.contains(item.notification().channel()) && timestamps.test(item.timestamp());
      bytes -= unwanted ? item.notification().bytes() : 0;
      return unwanted;
    });
  }

  private void release(@Nullable Awaited awaited) {
    if (awaited != null && (failure != null || resolved >= awaited.timestamp())) {
      awaited.delivered().countDown();
    }
  }

  private boolean wants(Notification notification, long timestamp) {
    Long from = channels.get(notification.channel());
    return notification.database() == database && from != null && timestamp >= from;
  }

  /// Queues notifications, which arrive in commit order.
  ///
  /// @param resolved the timestamp up to which all notifications have now been delivered
  public void deliver(List<CommittedBatch> batches, long resolved) {
    boolean wakes = false;
    synchronized (this) {
      for (CommittedBatch batch : batches) {
        for (Notification notification : batch.notifications()) {
          if (failure == null && wants(notification, batch.timestamp())) {
            queue.add(new Waiting(batch.timestamp(), notification));
            bytes += notification.bytes();
            wakes = true;
          }
        }
      }
      if (bytes > bytesMax) {
        finish(tooSlow());
      }
      this.resolved = Math.max(this.resolved, resolved);
      release(own);
      release(leaving);
    }
    if (wakes) {
      onArrival.run();
    }
  }

  private SqlError tooSlow() {
    return new SqlError(
            SqlState.CONFIGURATION_LIMIT_EXCEEDED,
            "terminating connection because its client is not reading its notifications")
        .withDetail("More than %d bytes of them were waiting.".formatted(bytesMax))
        .withHint("Read them more often, or raise router.postgres.notification-bytes-max.");
  }

  /// Fails the listener, because notifications may have been missed.
  public void fail(SqlError why) {
    synchronized (this) {
      finish(why);
    }
    onArrival.run();
  }

  private void finish(SqlError why) {
    if (failure == null) {
      failure = why;
      queue.clear();
      bytes = 0;
      release(own);
      release(leaving);
    }
  }

  /// Returns the next notification for the client; null if there is none now.
  ///
  /// @throws SqlError if notifications were lost; the connection must then be closed
  public synchronized @Nullable Notification next() {
    if (failure != null) {
      throw failure;
    }
    Waiting first = queue.poll();
    if (first == null) {
      return null;
    }
    bytes -= first.notification().bytes();
    return first.notification();
  }

  /// Records that the session has notified one of its own channels at a timestamp.
  synchronized void expectOwn(long timestamp) {
    own = new Awaited(timestamp, new CountDownLatch(1));
    release(own);
  }

  /// Waits briefly for the session's notifications to itself, because PostgreSQL clients expect
  /// them right after the response to their `NOTIFY`.
  public void awaitOwn(Duration timeout) {
    Awaited last;
    synchronized (this) {
      last = own;
    }
    if (last == null) {
      return;
    }
    var _ = last.await(timeout);
    synchronized (this) {
      own = null;
    }
  }

  /// Returns how full the queue is, from 0 to 1.
  synchronized double usage() {
    return (double) bytes / bytesMax;
  }
}
