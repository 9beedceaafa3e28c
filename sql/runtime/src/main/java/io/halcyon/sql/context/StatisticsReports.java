package io.halcyon.sql.context;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.monitor.StatisticsReport;
import io.halcyon.sql.monitor.StatisticsSource;
import io.halcyon.sql.text.scalar.Calendar;
import org.jspecify.annotations.Nullable;

/// Fetches the cluster's counters for a view or function. Stateless.
public final class StatisticsReports {
  private StatisticsReports() {}

  /// Fetches the counters and warns about servers that did not respond. An error would make the
  /// views useless when they are most needed.
  ///
  /// @param database the id of the database whose objects are wanted; 0 for all
  public static StatisticsReport fetch(
      StatisticsSource.Scope scope, int database, SessionContext session) {
    StatisticsReport report =
        session.services().activity().sessions().statistics().report(scope, database);
    if (!report.missing().isEmpty()) {
      session
          .services()
          .notices()
          .send(
              new SqlError(
                  SqlState.WARNING,
                  "statistics lack the counts of " + String.join(", ", report.missing())));
    }
    return report;
  }

  /// Returns a `timestamptz`; null for 0.
  public static @Nullable Long time(long millis) {
    return millis == 0 ? null : Calendar.ofUnixMillis(millis);
  }
}
