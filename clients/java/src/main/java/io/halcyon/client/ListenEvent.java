package io.halcyon.client;

import io.halcyon.core.failure.Failure;

/// What a [SqlListener] delivers.
public sealed interface ListenEvent {
  /// A committed `NOTIFY`.
  ///
  /// @param processId the sender's `pg_backend_pid()`
  record Notification(String channel, String payload, int processId) implements ListenEvent {}

  /// Notifications may be missing here, because the listener lost its session. It is listening
  /// again by now, so the application can read the current state and miss no later change.
  record Gap(Failure cause) implements ListenEvent {}
}
