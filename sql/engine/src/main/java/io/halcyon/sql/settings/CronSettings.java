package io.halcyon.sql.settings;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.BooleanText;
import java.time.ZoneId;
import java.util.Map;

/// The settings of `pg_cron`. They belong to the database that has `cron.job`, and apply to the
/// jobs of all roles, so only a superuser may change them.
///
/// @param launches false if the jobs are suspended
public record CronSettings(ZoneId zone, boolean launches) {
  private static final String TIME_ZONE = "cron.timezone";
  private static final String LAUNCH = "cron.launch_active_jobs";

  /// @param stored a database's settings, by their names in lower case
  /// @throws SqlError if a value is invalid
  public static CronSettings of(Map<String, String> stored) {
    String zone = stored.getOrDefault(TIME_ZONE, "UTC");
    return new CronSettings(
        new Settings("", Map.of("TimeZone", zone)).parsed().zone(),
        BooleanText.read(stored.getOrDefault(LAUNCH, "on")));
  }

  static boolean isName(String name) {
    return name.equalsIgnoreCase(TIME_ZONE) || name.equalsIgnoreCase(LAUNCH);
  }
}
