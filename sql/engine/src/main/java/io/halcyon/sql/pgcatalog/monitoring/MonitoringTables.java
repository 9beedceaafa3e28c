package io.halcyon.sql.pgcatalog.monitoring;

import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.pgcatalog.SystemTableProvider;
import java.util.List;
import java.util.stream.Stream;

/// Provides the views of statistics, locks, jobs and sessions.
public final class MonitoringTables implements SystemTableProvider {
  @Override
  public List<SystemTable> tables() {
    return Stream.of(
            PgStatistics.tables(),
            PgStatTables.tables(),
            PgStatDatabases.tables(),
            PgStatStatements.tables(),
            UsageRows.tables(),
            IndexAdvice.tables(),
            PgEmpty.tables(),
            PgLocks.tables(),
            ScheduleRows.tables(),
            JobRows.tables(),
            TablePlacementRows.tables(),
            LimitRows.tables(),
            SubscriptionRows.tables(),
            ReplicationRows.tables(),
            ActivityRows.tables())
        .flatMap(List::stream)
        .toList();
  }
}
