package io.halcyon.router.notify;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.WatchEvent;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.router.watch.Cursor;
import io.halcyon.router.watch.Watch;
import io.halcyon.router.watch.WatchSink;
import io.halcyon.router.watch.Watched;
import io.halcyon.router.watch.Watches;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.notify.Listener;
import io.halcyon.sql.notify.NotificationFeed;
import io.halcyon.sql.notify.NotificationStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Watches the cluster's notifications while any session of this router listens, and delivers them
/// to all listeners. A watch that ends is restarted from its cursor. If that is no longer possible,
/// the listeners fail with an error that notifications may have been lost.
///
/// Thread-safe. Only threads that may block take the lock; event loops only read the set of
/// listeners.
public final class ClusterNotifications implements NotificationFeed {
  private static final Logger log = LoggerFactory.getLogger(ClusterNotifications.class);

  /// How many consecutive watches may end without delivering a message.
  private static final int FRUITLESS_MAX = 10;

  private final Watches watches;
  private final LongSupplier now;
  private final Set<Listener> listeners = ConcurrentHashMap.newKeySet();
  private final Object lock = new Object();

  @GuardedBy("lock")
  private @Nullable Following following;

  /// @param now supplies a timestamp below every commit that has not started yet; blocks
  public ClusterNotifications(Watches watches, LongSupplier now) {
    this.watches = watches;
    this.now = now;
  }

  @Override
  public void follow(Listener listener) {
    synchronized (lock) {
      if (following == null) {
        following = begin(Cursor.after(now.getAsLong()), 0);
      }
      listeners.add(listener);
    }
  }

  @GuardedBy("lock")
  private Following begin(Cursor after, int fruitless) {
    Following begun = new Following(after, fruitless);
    begun.watch =
        watches.open(
            Watched.onOneShard(NotificationStore.prefix(), NotificationStore.place(), after),
            begun);
    begun.watch.start();
    return begun;
  }

  @Override
  public void leave(Listener listener) {
    synchronized (lock) {
      listeners.remove(listener);
      Following last = following;
      if (listeners.isEmpty() && last != null) {
        following = null;
        last.cancel();
      }
    }
  }

  /// Restarts a watch that has ended, if no notification is lost by doing so.
  private void goOn(Following ended, Failure failure) {
    synchronized (lock) {
      if (following != ended) {
        return;
      }
      following = null;
      boolean lost = failure instanceof Failure.OutOfRange || ended.fruitless >= FRUITLESS_MAX;
      if (!lost) {
        try {
          following = begin(ended.told, ended.fruitless + 1);
          return;
        } catch (HalcyonException e) {
          log.atDebug().setCause(e).log("notifications cannot be followed");
        }
      }
      log.atWarn().addKeyValue("problem", failure).log("notifications are lost to their listeners");
      SqlError why =
          new SqlError(
                  SqlState.ADMIN_SHUTDOWN,
                  "terminating connection because notifications may have been lost")
              .withDetail(String.valueOf(new HalcyonException(failure).getMessage()))
              .withHint("Reconnect and LISTEN again, then query for changes that you missed.");
      listeners.forEach(listener -> listener.fail(why));
      listeners.clear();
    }
  }

  /// The sink of one watch. Called only by the watch's event loop, except for {@link #cancel}.
  private final class Following implements WatchSink {
    private volatile Cursor told;
    private volatile int fruitless;
    private @Nullable Watch watch;

    Following(Cursor after, int fruitless) {
      this.told = after;
      this.fruitless = fruitless;
    }

    void cancel() {
      Watch open = watch;
      if (open != null) {
        open.cancel();
      }
    }

    @Override
    public boolean isInternal() {
      return true;
    }

    @Override
    public boolean ready() {
      // Each listener limits its own buffer.
      return true;
    }

    @Override
    public void send(WatchResponse message) {
      List<Listener.Told> rows = new ArrayList<>();
      for (WatchEvent event : message.getEventsList()) {
        if (event.getKind() == WatchEvent.Kind.PUT) {
          rows.add(
              new Listener.Told(
                  event.getTimestamp(), NotificationStore.read(event.getValue().toByteArray())));
        }
      }
      long resolved = message.getResolvedTimestamp();
      listeners.forEach(listener -> listener.hear(rows, resolved));
      boolean within =
          message.getEventsCount() > 0
              && message.getEvents(message.getEventsCount() - 1).getTimestamp() > resolved;
      told =
          within
              ? Cursor.behind(message.getEvents(message.getEventsCount() - 1))
              : Cursor.after(resolved);
      fruitless = 0;
    }

    @Override
    public void end(Failure failure) {
      Thread.ofVirtual().name("halcyon-notifications").start(() -> goOn(this, failure));
    }
  }
}
