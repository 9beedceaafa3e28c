package io.halcyon.sql.memory;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.util.function.LongSupplier;

/// Counts the files to which one session's statements spill, against its own `temp_file_limit`.
/// Owned by the session's thread.
final class SessionSpill {
  private final LongSupplier setting;
  private long bytesMax = Long.MAX_VALUE;
  private long bytes;

  /// @param setting supplies the limit in bytes
  SessionSpill(LongSupplier setting) {
    this.setting = setting;
  }

  /// Reads the limit again, for a new file.
  void refresh() {
    bytesMax = setting.getAsLong();
  }

  /// @throws SqlError 53400 if the bytes exceed the limit
  void reserve(long count) {
    if (bytes + count > bytesMax) {
      throw new SqlError(
              SqlState.CONFIGURATION_LIMIT_EXCEEDED,
              "temporary file size exceeds temp_file_limit (%dkB)".formatted(bytesMax / 1024))
          .withDetail("The limit is this session's setting.");
    }
    bytes += count;
  }

  void release(long count) {
    bytes -= count;
  }
}
