package io.halcyon.sql.pgoutput;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Lsn;

/// Receives what a {@link LogicalDecoder} produces. Calls may block, and may throw to end the
/// decoding.
public interface DecoderOutput {
  /// Takes any message but the last of its timestamp.
  void message(Lsn position, byte[] message);

  /// Takes the last message of a timestamp: a commit, or else a non-transactional message.
  void commit(Lsn end, byte[] message);

  /// Returns whether the client has asked for the messages of `pg_logical_emit_message`.
  boolean wantsMessages();

  void warn(SqlError warning);

  /// Is called often during long work, whether or not that produces messages.
  void onProgress();
}
