package io.halcyon.sql.notify;

/// A message from a session to all listeners of a channel in its database.
///
/// @param database the database's id
/// @param processId the process id of the sending session
public record Notification(int database, int processId, String channel, String payload) {
  private static final int OVERHEAD_BYTES = 100;

  /// Returns its approximate size in memory.
  long bytes() {
    return OVERHEAD_BYTES + 2L * (channel.length() + payload.length());
  }
}
