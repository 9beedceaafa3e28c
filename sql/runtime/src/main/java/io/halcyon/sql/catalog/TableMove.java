package io.halcyon.sql.catalog;

import java.util.Locale;

/// A decision to move a table out of its colocation group or into it.
///
/// @param reason what was measured, for display
/// @param millis when it was decided, in milliseconds since 1970
public record TableMove(Cause cause, String reason, long millis) {
  /// The names are stored.
  public enum Cause {
    SIZE,
    GROUP_SIZE,
    LOAD,
    /// A foreign key links its shard key with that of a table that has spread by itself.
    FOREIGN_KEY,
    STATEMENT;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
