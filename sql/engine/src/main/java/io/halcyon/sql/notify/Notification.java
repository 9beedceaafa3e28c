package io.halcyon.sql.notify;

/// What a session tells everybody who listens to a channel in its database.
///
/// @param database its id
/// @param processId of the session that tells it
public record Notification(int database, int processId, String channel, String payload) {
  private static final int OVERHEAD_BYTES = 100;

  /// Returns about how much memory it takes.
  long bytes() {
    return OVERHEAD_BYTES + 2L * (channel.length() + payload.length());
  }
}
