package io.halcyon.router.pgwire;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.sql.context.Client.ClientGone;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.notify.Listener;
import io.halcyon.sql.notify.Notification;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends a session's notifications to its client, only outside transactions: before ReadyForQuery,
/// and while the client is idle.
///
/// The connection's thread owns the output stream. While that thread waits for a client message,
/// the holder of this object's lock owns it instead. Such writes run on short-lived threads that
/// exit when no notification is pending.
final class NotificationSender {
  private static final Logger log = LoggerFactory.getLogger(NotificationSender.class);

  /// How long a response is delayed for the notifications that the session sent to itself. Slower
  /// ones are delivered asynchronously.
  private static final Duration OWN_NOTIFICATION_TIMEOUT = Duration.ofSeconds(1);

  private final WireClient client;
  private final Runnable disconnect;
  private final Listener listener;
  private final AtomicBoolean woken = new AtomicBoolean();

  @GuardedBy("this")
  private boolean idle;

  /// @param database the id of the session's database
  /// @param bytesMax the maximum size of the notifications queued for the client
  /// @param disconnect closes the connection in any state
  NotificationSender(WireClient client, int database, long bytesMax, Runnable disconnect) {
    this.client = client;
    this.disconnect = disconnect;
    this.listener = new Listener(database, bytesMax, this::wake);
  }

  Listener listener() {
    return listener;
  }

  /// Sends the pending notifications, then ReadyForQuery.
  ///
  /// @param state the transaction status indicator of the protocol
  /// @throws SqlError if the connection must be closed
  void sendReadyForQuery(char state) {
    boolean outside = state == 'I';
    if (outside) {
      listener.awaitOwn(OWN_NOTIFICATION_TIMEOUT);
    }
    synchronized (this) {
      if (outside) {
        sendPending();
      }
      client.readyForQuery(state);
      idle = outside;
    }
  }

  /// Returns the output stream to the connection's thread, which is about to write.
  synchronized void markBusy() {
    idle = false;
  }

  private void wake() {
    if (woken.compareAndSet(false, true)) {
      Thread.ofVirtual().name("halcyon-postgres-notifications").start(this::sendIfIdle);
    }
  }

  private synchronized void sendIfIdle() {
    // Clear the flag before polling, so that a later notification starts another thread.
    woken.set(false);
    if (!idle) {
      return;
    }
    try {
      sendPending();
      client.flush();
    } catch (ClientGone e) {
      log.atDebug().setCause(e).log("connection ended");
      disconnect.run();
    } catch (SqlError e) {
      end(e);
    }
  }

  @GuardedBy("this")
  private void sendPending() {
    for (Notification next = listener.next(); next != null; next = listener.next()) {
      client.notification(next);
    }
  }

  @GuardedBy("this")
  private void end(SqlError why) {
    idle = false;
    try {
      client.error("FATAL", why, "");
      client.flush();
    } catch (ClientGone e) {
      log.atDebug().setCause(e).log("connection ended");
    }
    disconnect.run();
  }
}
