package io.halcyon.router.notify;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.tenant.Tenant;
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
/// to all listeners. The watch resumes after a failure. If that is no longer possible, or the
/// router has lost the shard, the listeners fail with an error that notifications may have been
/// lost.
///
/// Thread-safe. Only threads that may block take the lock; event loops only read the set of
/// listeners.
public final class ClusterNotifications implements NotificationFeed {
  private static final Logger log = LoggerFactory.getLogger(ClusterNotifications.class);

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
        subscription = begin(Cursor.after(now.getAsLong()));
      }
      listeners.add(listener);
    }
  }

  @GuardedBy("lock")
  private Subscription begin(Cursor after) {
    Subscription begun = new Subscription();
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

  private void failListeners(Subscription ended, Failure failure) {
    synchronized (lock) {
      if (subscription != ended) {
        return;
      }
      subscription = null;
      log.atWarn().addKeyValue("problem", failure).log("notifications are lost to their listeners");
      SqlError why =
          Listener.possiblyLost(String.valueOf(new HalcyonException(failure).getMessage()));
      listeners.forEach(listener -> listener.fail(why));
      listeners.clear();
    }
  }

  /// The sink of one watch. Called only by the watch's event loop, except for {@link #cancel}.
  private final class Subscription implements WatchSink {
    private @Nullable Watch watch;

    /// The watch serves the listeners of all tenants.
    @Override
    public Tenant tenant() {
      return Tenant.SYSTEM;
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
    }

    @Override
    public boolean resumesAfter(Failure failure) {
      return !(failure instanceof Failure.OutOfRange || failure instanceof Failure.Unavailable);
    }

    @Override
    public void end(Failure failure) {
      Thread.ofVirtual().name("halcyon-notifications").start(() -> failListeners(this, failure));
    }
  }
}
