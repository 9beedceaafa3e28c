package io.halcyon.sql.settings;

import io.halcyon.sql.catalog.Limit;
import io.halcyon.sql.catalog.Limits;
import io.halcyon.sql.catalog.TenantLimits;
import org.jspecify.annotations.Nullable;

/// The limits as a session's settings show them. Stateless.
final class LimitSettings {
  private LimitSettings() {}

  /// Returns the value that applies to a session. Only `temp_file_limit` can be lowered by `SET`.
  ///
  /// @param own the session's own value, if it has one
  static String shown(Limit limit, TenantLimits limits, @Nullable String own) {
    Limits tighter = limits.tighter(limit);
    return switch (limit) {
      case TEMPORARY_BYTES ->
          limit.plain(Math.min(tighter.get(limit), own == null ? Limit.NONE : limit.parse(own)));
      case WEIGHT -> Integer.toString(tighter.weight());
      case STORED_BYTES, MEMORY, OBJECTS, STATEMENT_MILLIS -> limit.format(tighter.get(limit));
    };
  }
}
