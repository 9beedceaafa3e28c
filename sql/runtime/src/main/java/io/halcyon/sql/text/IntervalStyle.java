package io.halcyon.sql.text;

import io.halcyon.sql.context.SessionContext;
import java.util.Locale;

/// The values of the setting `IntervalStyle`.
enum IntervalStyle {
  /// `1 year 2 mons 3 days 04:05:06.7`
  POSTGRES,
  /// `@ 1 year 2 mons 3 days 4 hours 5 mins 6.7 secs`
  POSTGRES_VERBOSE,
  /// `+1-2 +3 +4:05:06.7`; in input, a leading minus applies to all fields
  SQL_STANDARD,
  /// `P1Y2M3DT4H5M6.7S`
  ISO_8601;

  static IntervalStyle of(SessionContext session) {
    String setting = session.services().settings().find("IntervalStyle");
    return setting == null ? POSTGRES : valueOf(setting.toUpperCase(Locale.ROOT));
  }
}
