package io.halcyon.sql.notify;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The channels of one session, and what has yet to be told to its client. It holds a bounded
/// amount: a client that lets more wait loses its connection, and so knows that it has missed
/// something.
///
/// Thread-safe; nothing blocks but {@link #awaitOwn}.
public final class Listener {
  private final int database;
  private final long bytesMax;
  private final Runnable arrived;

  // All below is guarded by this. Each channel with the timestamp of the commit from which on it is
  // listened to; 0 as long as that is not known.
  private final Map<String, Long> channels = new HashMap<>();
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private long bytes;
  private @Nullable Own own;
  private @Nullable SqlError end;

  private record Waiting(long timestamp, Notification notification) {}

  /// What the session itself has notified last, and is to be told.
  private record Own(long timestamp, CountDownLatch told) {}

  /// What one transaction has notified, or a part of that.
  ///
  /// @param timestamp of its commit
  public record Told(long timestamp, List<Notification> notifications) {
    public Told {
      notifications = List.copyOf(notifications);
    }
  }

  /// @param database id of the session's
  /// @param bytesMax most that may wait
  /// @param arrived runs when something has come; on an event loop, so it must not block
  public Listener(int database, long bytesMax, Runnable arrived) {
    this.database = database;
    this.bytesMax = bytesMax;
    this.arrived = arrived;
  }

  /// Keeps what comes on channels whose `LISTEN` is about to commit.
  synchronized void expect(Collection<String> fresh) {
    fresh.forEach(channel -> channels.putIfAbsent(channel, 0L));
  }

  /// Forgets what was notified on channels before their `LISTEN` has committed. A transaction that
  /// listens and notifies gets its own notifications, as in PostgreSQL.
  synchronized void begin(Collection<String> fresh, long committed) {
    fresh.forEach(channel -> channels.put(channel, committed));
    dropUnwanted();
  }

  synchronized void stop(Collection<String> left) {
    left.forEach(channels::remove);
    dropUnwanted();
  }

  private void dropUnwanted() {
    waiting.removeIf(item -> {
      boolean unwanted = !wants(item.notification(), item.timestamp());
      bytes -= unwanted ? item.notification().bytes() : 0;
      return unwanted;
    });
  }

  private boolean wants(Notification notification, long timestamp) {
    Long from = channels.get(notification.channel());
    return notification.database() == database && from != null && timestamp >= from;
  }

  /// Takes what has been notified, in the order of commits.
  ///
  /// @param resolved up to which timestamp all has been told with this
  public void hear(List<Told> told, long resolved) {
    boolean wakes = false;
    synchronized (this) {
      for (Told one : told) {
        for (Notification notification : one.notifications()) {
          if (end == null && wants(notification, one.timestamp())) {
            waiting.add(new Waiting(one.timestamp(), notification));
            bytes += notification.bytes();
            wakes = true;
          }
        }
      }
      if (bytes > bytesMax) {
        finish(tooSlow());
      }
      if (own != null && resolved >= own.timestamp()) {
        own.told().countDown();
      }
    }
    if (wakes) {
      arrived.run();
    }
  }

  private SqlError tooSlow() {
    return new SqlError(
            SqlState.CONFIGURATION_LIMIT_EXCEEDED,
            "terminating connection because its client is not reading its notifications")
        .withDetail("More than %d bytes of them were waiting.".formatted(bytesMax))
        .withHint("Read them more often, or raise router.postgres.notification-bytes-max.");
  }

  /// Ends it: what was told so far is not all that there was.
  public void fail(SqlError why) {
    synchronized (this) {
      finish(why);
    }
    arrived.run();
  }

  private void finish(SqlError why) {
    if (end == null) {
      end = why;
      waiting.clear();
      bytes = 0;
      if (own != null) {
        own.told().countDown();
      }
    }
  }

  /// Returns the next notification for the client; null if there is none now.
  ///
  /// @throws SqlError if some are lost: the connection must end
  public synchronized @Nullable Notification next() {
    if (end != null) {
      throw end;
    }
    Waiting first = waiting.poll();
    if (first == null) {
      return null;
    }
    bytes -= first.notification().bytes();
    return first.notification();
  }

  /// The session has notified itself.
  synchronized void owes(long timestamp) {
    own = end == null ? new Own(timestamp, new CountDownLatch(1)) : null;
  }

  /// Waits a moment for what the session has notified itself: PostgreSQL's clients find it behind
  /// the answer to their `NOTIFY`.
  public void awaitOwn(Duration patience) {
    Own last;
    synchronized (this) {
      last = own;
    }
    if (last == null) {
      return;
    }
    try {
      var _ = last.told().await(patience.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    synchronized (this) {
      own = null;
    }
  }

  /// Returns which part of what may wait does so.
  synchronized double usage() {
    return (double) bytes / bytesMax;
  }
}
