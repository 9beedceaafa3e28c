package io.halcyon.sql.pgcatalog.monitoring;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.StatisticsReports;
import io.halcyon.sql.monitor.Counter;
import io.halcyon.sql.monitor.Counters;
import io.halcyon.sql.monitor.StatisticsReport;
import io.halcyon.sql.monitor.StatisticsSource;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Produces `pg_stat_database`, `halcyon_stat_replays` and the views of PostgreSQL's background
/// processes, in which monitoring tools expect one row. Counters of events that never occur here
/// are 0; those that are not measured are NULL. Stateless.
final class PgStatDatabases {
  private static final double MICROS_PER_MILLI = 1e3;

  private PgStatDatabases() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of("pg_catalog.pg_stat_database", PgStatDatabases::databases),
        SystemTable.of(
            "pg_catalog.pg_stat_database_conflicts",
            (catalog, _, rows) -> catalog.databases().forEach(each -> named(each, rows).zeros())),
        SystemTable.custom(
            9_013,
            "halcyon_stat_replays",
            "datid oid,datname name,replays int8,diverged int8,refused int8",
            PgStatDatabases::replays),
        SystemTable.of("pg_catalog.pg_stat_archiver", PgStatDatabases::absentProcess),
        SystemTable.of("pg_catalog.pg_stat_bgwriter", PgStatDatabases::absentProcess),
        SystemTable.of("pg_catalog.pg_stat_wal", PgStatDatabases::absentProcess));
  }

  private static void absentProcess(
      CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    long started = session.services().activity().sessions().statistics().startedMillis();
    var _ = rows.next().zeros().set("stats_reset", StatisticsReports.time(started));
  }

  private static SystemRows named(DatabaseDescriptor database, SystemRows rows) {
    return rows.next().set("datid", database.id()).set("datname", database.name());
  }

  private static void databases(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    StatisticsReport report = StatisticsReports.fetch(StatisticsSource.Scope.DATABASES, 0, session);
    Map<Integer, Integer> connected = new HashMap<>();
    session
        .services()
        .activity()
        .sessions()
        .list()
        .sessions()
        .forEach(each -> connected.merge(each.peer().databaseId(), 1, Integer::sum));
    for (DatabaseDescriptor database : catalog.databases()) {
      Counters own = report.of(database.id(), 0);
      long active = own.get(Counter.ACTIVE_MICROS);
      long idleInTransaction = own.get(Counter.IDLE_IN_TRANSACTION_MICROS);
      long since = Math.max(report.completeSinceMillis(), own.get(Counter.ZEROED_MILLIS));
      var _ =
          named(database, rows)
              .set("numbackends", connected.getOrDefault(database.id(), 0))
              .set("xact_commit", own.get(Counter.COMMITS))
              .set("xact_rollback", own.get(Counter.ROLLBACKS))
              .set("tup_returned", own.get(Counter.ROWS_READ))
              .set("tup_fetched", own.get(Counter.ROWS_FETCHED))
              .set("tup_inserted", own.get(Counter.INSERTED))
              .set("tup_updated", own.get(Counter.UPDATED))
              .set("tup_deleted", own.get(Counter.DELETED))
              .set("conflicts", 0L)
              .set("deadlocks", own.get(Counter.DEADLOCKS))
              .set("sessions", own.get(Counter.SESSIONS))
              .set(
                  "session_time",
                  (active + idleInTransaction + own.get(Counter.IDLE_MICROS)) / MICROS_PER_MILLI)
              .set("active_time", active / MICROS_PER_MILLI)
              .set("idle_in_transaction_time", idleInTransaction / MICROS_PER_MILLI)
              .set("stats_reset", StatisticsReports.time(since));
    }
  }

  private static void replays(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    StatisticsReport report = StatisticsReports.fetch(StatisticsSource.Scope.DATABASES, 0, session);
    for (DatabaseDescriptor database : catalog.databases()) {
      Counters own = report.of(database.id(), 0);
      var _ =
          named(database, rows)
              .set("replays", own.get(Counter.REPLAYS))
              .set("diverged", own.get(Counter.REPLAYS_DIVERGED))
              .set("refused", own.get(Counter.REPLAYS_REFUSED));
    }
  }
}
