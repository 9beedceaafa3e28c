package io.halcyon.sql.context;

import io.halcyon.sql.error.SqlError;

/// Takes the messages for a session's client.
public interface NoticeSink {
  /// Sends a notice to the client, if the statement succeeds.
  void send(SqlError notice);

  /// Sends an `INFO` message to the client, if the statement succeeds.
  void sendInfo(String message);

  /// Has no client, and drops the messages.
  NoticeSink NONE =
      new NoticeSink() {
        @Override
        public void send(SqlError notice) {}

        @Override
        public void sendInfo(String message) {}
      };
}
