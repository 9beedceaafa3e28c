package io.halcyon.sql.settings;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import java.util.Map;

/// Limits the total size of a session's settings, which may include arbitrary custom ones, and the
/// number of savepoints that retain them. Stateless.
final class SettingBounds {
  private static final int CHARS_MAX = 1 << 20;

  /// The overhead charged for each setting, in addition to its name and value.
  private static final int SETTING_CHARS = 256;

  /// The memory charged for each savepoint, across all components that store state for it.
  static final int SAVEPOINT_BYTES = 512;

  private static final long SAVEPOINTS_MAX = ValueLimit.BYTES_MAX / SAVEPOINT_BYTES;

  private SettingBounds() {}

  /// @param count the transaction's current number of savepoints; some drivers never release any
  /// @throws SqlError 54000 if one more would exceed the limit
  static void requireSavepoint(int count) {
    if (count >= SAVEPOINTS_MAX) {
      throw new SqlError(SqlState.PROGRAM_LIMIT_EXCEEDED, "too many savepoints in this transaction")
          .withDetail(
              "With this router's heap there may be %d at a time.".formatted(SAVEPOINTS_MAX))
          .withHint("RELEASE those that are not needed any more (pgjdbc: cleanupSavepoints=true).");
    }
  }

  /// @throws SqlError 54000 if the new value would make the settings too large
  static void require(Map<String, String> values, String name, String value) {
    String before = values.get(name);
    if (before != null && value.length() <= Math.max(before.length(), SETTING_CHARS)) {
      return;
    }
    long chars = size(name, value) - (before == null ? 0 : size(name, before));
    for (Map.Entry<String, String> each : values.entrySet()) {
      chars += size(each.getKey(), each.getValue());
    }
    if (chars > CHARS_MAX) {
      throw new SqlError(SqlState.PROGRAM_LIMIT_EXCEEDED, "the session's settings are too large")
          .withDetail("Together they may have about %d characters.".formatted(CHARS_MAX))
          .withHint("Keep data in a temporary table.");
    }
  }

  private static long size(String name, String value) {
    return (long) SETTING_CHARS + name.length() + value.length();
  }
}
