package io.halcyon.router.sql;

import io.halcyon.proto.v1.SqlNotification;
import io.halcyon.proto.v1.SqlResponse;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.notify.Listener;
import io.halcyon.sql.notify.Notification;
import io.halcyon.sql.session.SessionState;
import io.halcyon.sql.session.SqlSession;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends a gRPC session's notifications, only outside transactions. Owned by the session's thread,
/// which is woken when one arrives.
final class StreamNotifications {
  /// How long a response is delayed for the notifications that the session sent to itself.
  private static final Duration OWN_NOTIFICATION_TIMEOUT = Duration.ofSeconds(1);

  private final SqlResponseSink sink;
  private final int bytesMax;
  private final Runnable wake;
  private final Consumer<String> terminate;
  private final AtomicBoolean woken = new AtomicBoolean();
  private @Nullable Listener listener;

  /// @param wake makes the session's thread call {@link #sendPending}; called by any thread
  /// @param terminate ends the session with a reason
  StreamNotifications(
      SqlResponseSink sink, int bytesMax, Runnable wake, Consumer<String> terminate) {
    this.sink = sink;
    this.bytesMax = bytesMax;
    this.wake = wake;
    this.terminate = terminate;
  }

  /// Allows `LISTEN` in the session.
  void enable(SqlSession session) {
    listener = new Listener(session.identity().databaseId(), bytesMax, this::onArrival);
    session.engine().commitActions().notifications().deliverTo(listener);
  }

  private void onArrival() {
    if (woken.compareAndSet(false, true)) {
      wake.run();
    }
  }

  /// Sends the queued notifications, unless a transaction is open.
  void sendPending(SqlSession session) {
    Listener queue = listener;
    if (queue == null || session.state() != SessionState.IDLE) {
      return;
    }
    queue.awaitOwn(OWN_NOTIFICATION_TIMEOUT);
    // Clear the flag before polling, so that a later notification wakes the session again.
    woken.set(false);
    try {
      for (Notification next = queue.next(); next != null; next = queue.next()) {
        sink.send(
            SqlResponse.newBuilder()
                .setNotification(
                    SqlNotification.newBuilder()
                        .setChannel(next.channel())
                        .setPayload(next.payload())
                        .setProcessId(next.processId()))
                .build());
      }
    } catch (SqlError lost) {
      terminate.accept(lost.sqlState() + ": " + lost.message());
    }
  }
}
