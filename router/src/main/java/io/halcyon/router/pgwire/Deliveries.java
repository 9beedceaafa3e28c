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

/// Tells a client what its session is notified of, outside of transactions only: before it is asked
/// to speak, and while it says nothing.
///
/// The connection's thread owns what is written to the client. While it waits for the client to
/// speak, whoever holds this object's lock does, on threads that live as long as there is something
/// to tell.
final class Deliveries {
  private static final Logger log = LoggerFactory.getLogger(Deliveries.class);

  /// How long a client waits for the answer to what has notified its own session. Whatever takes
  /// longer comes when it comes.
  private static final Duration OWN_PATIENCE = Duration.ofSeconds(1);

  private final WireClient client;
  private final Runnable cutOff;
  private final Listener listener;
  private final AtomicBoolean woken = new AtomicBoolean();

  @GuardedBy("this")
  private boolean idle;

  /// @param database id of the session's
  /// @param bytesMax most that may wait for the client
  /// @param cutOff closes the connection, whatever it does
  Deliveries(WireClient client, int database, long bytesMax, Runnable cutOff) {
    this.client = client;
    this.cutOff = cutOff;
    this.listener = new Listener(database, bytesMax, this::wake);
  }

  Listener listener() {
    return listener;
  }

  /// Ends an answer, behind what there is to tell.
  ///
  /// @param state of the transaction, as the protocol has it
  /// @throws SqlError if the connection must end
  void ready(char state) {
    boolean outside = state == 'I';
    if (outside) {
      listener.awaitOwn(OWN_PATIENCE);
    }
    synchronized (this) {
      if (outside) {
        tell();
      }
      client.ready(state);
      idle = outside;
    }
  }

  /// The connection's thread is about to write again.
  synchronized void clientSpeaks() {
    idle = false;
  }

  private void wake() {
    if (woken.compareAndSet(false, true)) {
      Thread.ofVirtual().name("halcyon-postgres-notifications").start(this::tellIdle);
    }
  }

  private synchronized void tellIdle() {
    // Before looking: what comes behind the look wakes another one.
    woken.set(false);
    if (!idle) {
      return;
    }
    try {
      tell();
      client.flush();
    } catch (ClientGone e) {
      log.atDebug().setCause(e).log("connection ended");
      cutOff.run();
    } catch (SqlError e) {
      end(e);
    }
  }

  @GuardedBy("this")
  private void tell() {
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
    cutOff.run();
  }
}
