package io.halcyon.sql.kernel;

import org.jspecify.annotations.Nullable;

/// `pg_notify` and the functions that report on `LISTEN` and `NOTIFY`.
final class NotificationFunctions {
  private NotificationFunctions() {}

  static void define(KernelTable table) {
    table.any(
        "pg_notify",
        (a, session) -> {
          session
              .services()
              .notifications()
              .addNotification(session.services().identity().processId(), text(a[0]), text(a[1]));
          // A void result is represented as an empty string.
          return "";
        });
    table.rows(
        "pg_listening_channels", (_, session) -> session.services().notifications().channels());
    table.any(
        "pg_notification_queue_usage", (_, session) -> session.services().notifications().usage());
  }

  /// The function is not strict: a NULL channel is rejected as an empty name.
  private static String text(@Nullable Object argument) {
    return argument == null ? "" : (String) argument;
  }
}
