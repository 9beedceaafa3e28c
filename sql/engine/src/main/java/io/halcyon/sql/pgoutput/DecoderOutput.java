package io.halcyon.sql.pgoutput;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.value.Lsn;

/// Receives what a {@link LogicalDecoder} produces. Calls may block, and may throw to end the
/// decoding.
public interface DecoderOutput {
  /// Takes a message of a transaction, other than its commit.
  void message(Lsn position, byte[] message);

  /// Takes the last message of a transaction.
  void commit(Lsn end, byte[] message);

  void warn(SqlError warning);

  /// Is called often during long work, whether or not that produces messages.
  void onProgress();
}
