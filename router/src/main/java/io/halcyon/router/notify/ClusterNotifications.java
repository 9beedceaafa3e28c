package io.halcyon.router.notify;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.internal.v1.WatchShardRequest.Purpose;
import io.halcyon.proto.v1.WatchEvent;
import io.halcyon.proto.v1.WatchResponse;
import io.halcyon.router.watch.Cursor;
import io.halcyon.router.watch.Watch;
import io.halcyon.router.watch.WatchSink;
import io.halcyon.router.watch.WatchTarget;
import io.halcyon.router.watch.Watches;
import io.halcyon.sql.error.SqlError;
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
/// or the router has lost the shard, the listeners fail with an error that notifications may have
/// been lost.
///
/// Thread-safe. Only threads that may block take the lock; event loops only read the set of
/// listeners.
public final class ClusterNotifications implements NotificationFeed {
  private static final Logger log = LoggerFactory.getLogger(ClusterNotifications.class);

  /// How many consecutive watches may end without delivering a message.
  private static final int EMPTY_WATCHES_MAX = 10;

  private final Watches watches;
  private final LongSupplier now;
  private final Set<Listener> listeners = ConcurrentHashMap.newKeySet();
  private final Object lock = new Object();

  @GuardedBy("lock")
  private @Nullable Subscription subscription;

  /// @param now supplies a timestamp below every commit that has not started yet; blocks
  public ClusterNotifications(Watches watches, LongSupplier now) {
    this.watches = watches;
    this.now = now;
  }

  @Override
  public void subscribe(Listener listener) {
    synchronized (lock) {
      if (subscription == null) {
        subscription = begin(Cursor.after(now.getAsLong()), 0);
      }
      listeners.add(listener);
    }
  }

  @GuardedBy("lock")
  private Subscription begin(Cursor after, int emptyWatches) {
    Subscription begun = new Subscription(after, emptyWatches);
    begun.watch =
        watches.open(
            WatchTarget.onOneShard(NotificationStore.prefix(), NotificationStore.shardKey(), after),
            begun);
    begun.watch.start();
    return begun;
  }

  @Override
  public void unsubscribe(Listener listener) {
    synchronized (lock) {
      listeners.remove(listener);
      Subscription last = subscription;
      if (listeners.isEmpty() && last != null) {
        subscription = null;
        last.cancel();
      }
    }
  }

  @Override
  public long acknowledged() {
    return now.getAsLong();
  }

  /// Restarts a watch that has ended, if no notification is lost by doing so.
  private void resume(Subscription ended, Failure failure) {
    synchronized (lock) {
      if (subscription != ended) {
        return;
      }
      subscription = null;
      boolean lost =
          failure instanceof Failure.OutOfRange
              || failure instanceof Failure.Unavailable
              || ended.emptyWatches >= EMPTY_WATCHES_MAX;
      if (!lost) {
        try {
          subscription = begin(ended.cursor, ended.emptyWatches + 1);
          return;
        } catch (HalcyonException e) {
          log.atDebug().setCause(e).log("notifications cannot be followed");
        }
      }
      log.atWarn().addKeyValue("problem", failure).log("notifications are lost to their listeners");
      SqlError why =
          Listener.possiblyLost(String.valueOf(new HalcyonException(failure).getMessage()));
      listeners.forEach(listener -> listener.fail(why));
      listeners.clear();
    }
  }

  /// The sink of one watch. Called only by the watch's event loop, except for {@link #cancel}.
  private final class Subscription implements WatchSink {
    private volatile Cursor cursor;
    private volatile int emptyWatches;
    private @Nullable Watch watch;

    Subscription(Cursor after, int emptyWatches) {
      this.cursor = after;
      this.emptyWatches = emptyWatches;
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
    public Purpose purpose() {
      return Purpose.SQL;
    }

    @Override
    public boolean ready() {
      // Each listener limits its own buffer.
      return true;
    }

    @Override
    public void send(WatchResponse message) {
      List<Listener.CommittedBatch> rows = new ArrayList<>();
      for (WatchEvent event : message.getEventsList()) {
        if (event.getKind() == WatchEvent.Kind.PUT) {
          rows.add(
              new Listener.CommittedBatch(
                  event.getTimestamp(), NotificationStore.read(event.getValue().toByteArray())));
        }
      }
      long resolved = message.getResolvedTimestamp();
      listeners.forEach(listener -> listener.deliver(rows, resolved));
      boolean within =
          message.getEventsCount() > 0
              && message.getEvents(message.getEventsCount() - 1).getTimestamp() > resolved;
      cursor =
          within
              ? Cursor.afterEvent(message.getEvents(message.getEventsCount() - 1))
              : Cursor.after(resolved);
      emptyWatches = 0;
    }

    @Override
    public void end(Failure failure) {
      Thread.ofVirtual().name("halcyon-notifications").start(() -> resume(this, failure));
    }
  }
}
