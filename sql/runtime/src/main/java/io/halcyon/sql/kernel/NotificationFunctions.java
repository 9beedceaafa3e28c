package io.halcyon.sql.kernel;

import org.jspecify.annotations.Nullable;

/// `NOTIFY` as a function, and what a session listens to.
final class NotificationFunctions {
  private NotificationFunctions() {}

  static void define(KernelTable table) {
    table.any(
        "pg_notify",
        (a, session) -> {
          session.services().notifyChannel(text(a[0]), text(a[1]));
          // What returns void is an empty text.
          return "";
        });
    table.rows("pg_listening_channels", (_, session) -> session.services().listeningChannels());
    table.any(
        "pg_notification_queue_usage", (_, session) -> session.services().notificationQueueUsage());
  }

  /// The function is not strict: a channel that is NULL is refused as one without a name.
  private static String text(@Nullable Object argument) {
    return argument == null ? "" : (String) argument;
  }
}
