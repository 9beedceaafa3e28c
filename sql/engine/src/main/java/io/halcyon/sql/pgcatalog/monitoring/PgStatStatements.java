package io.halcyon.sql.pgcatalog.monitoring;

import io.halcyon.sql.auth.privilege.SessionPrivileges;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.StatisticsReports;
import io.halcyon.sql.monitor.Counter;
import io.halcyon.sql.monitor.Counters;
import io.halcyon.sql.monitor.StatementKey;
import io.halcyon.sql.monitor.StatisticsReport;
import io.halcyon.sql.monitor.StatisticsSource;
import io.halcyon.sql.pgcatalog.SystemOids;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `pg_stat_statements` and `pg_stat_statements_info`, summed over all routers. Stateless.
public final class PgStatStatements {
  private static final String COLUMNS =
      "userid oid,dbid oid,toplevel bool,queryid int8,query text,plans int8,"
          + "total_plan_time float8,min_plan_time float8,max_plan_time float8,"
          + "mean_plan_time float8,stddev_plan_time float8,calls int8,total_exec_time float8,"
          + "min_exec_time float8,max_exec_time float8,mean_exec_time float8,"
          + "stddev_exec_time float8,rows int8,shared_blks_hit int8,shared_blks_read int8,"
          + "shared_blks_dirtied int8,shared_blks_written int8,local_blks_hit int8,"
          + "local_blks_read int8,local_blks_dirtied int8,local_blks_written int8,"
          + "temp_blks_read int8,temp_blks_written int8,blk_read_time float8,"
          + "blk_write_time float8,temp_blk_read_time float8,temp_blk_write_time float8,"
          + "wal_records int8,wal_fpi int8,wal_bytes numeric,jit_functions int8,"
          + "jit_generation_time float8,jit_inlining_count int8,jit_inlining_time float8,"
          + "jit_optimization_count int8,jit_optimization_time float8,jit_emission_count int8,"
          + "jit_emission_time float8,retries int8,shards int8,shard_requests int8";
  private static final double NANOS_PER_MILLI = 1e6;

  private PgStatStatements() {}

  static List<SystemTable> tables() {
    return List.of(
        view(true),
        SystemTable.custom(
            9_011,
            "pg_stat_statements_info",
            "dealloc int8,stats_reset timestamptz",
            PgStatStatements::info));
  }

  public static SystemTable view(boolean withText) {
    return SystemTable.custom(
        9_010,
        "pg_stat_statements",
        COLUMNS,
        (catalog, session, rows) -> fill(catalog, session, rows, withText));
  }

  private static void info(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    StatisticsReport report =
        StatisticsReports.fetch(StatisticsSource.Scope.STATEMENTS, 0, session);
    var _ =
        rows.next()
            .set("dealloc", report.evictions())
            .set("stats_reset", StatisticsReports.time(report.completeSinceMillis()));
  }

  private static void fill(
      CatalogSnapshot catalog, SessionContext session, SystemRows rows, boolean withText) {
    SessionPrivileges privileges = new SessionPrivileges(catalog, session);
    StatisticsReports.fetch(StatisticsSource.Scope.STATEMENTS, 0, session)
        .statements()
        .forEach((key, statement) -> {
          boolean visible =
              key.role() == 0 ? privileges.maySee(key.user()) : privileges.maySee(key.role());
          String text = visible ? statement.text() : "<insufficient privilege>";
          var _ =
              rows.next()
                  .zeros()
                  .set("userid", userId(key, catalog, session))
                  .set("dbid", key.database())
                  .set("toplevel", true)
                  .set("queryid", visible ? key.fingerprint() : null)
                  .set("query", withText ? text : null);
          figures(statement.counters(), rows);
        });
  }

  /// Without authentication, a user name that has no role acts as the bootstrap superuser.
  private static @Nullable Object userId(
      StatementKey key, CatalogSnapshot catalog, SessionContext session) {
    if (key.role() != 0) {
      return key.role();
    }
    RoleDescriptor role = catalog.role(key.user());
    if (role != null) {
      return role.id();
    }
    return session.services().identity().authenticated() ? null : SystemOids.OWNER;
  }

  private static void figures(Counters counters, SystemRows rows) {
    long calls = counters.get(Counter.CALLS);
    double mean = (double) counters.get(Counter.NANOS) / calls;
    double variance =
        Double.longBitsToDouble(counters.get(Counter.NANOS_SQUARED)) / calls - mean * mean;
    var _ =
        rows.set("calls", calls)
            .set("total_exec_time", counters.get(Counter.NANOS) / NANOS_PER_MILLI)
            .set("min_exec_time", counters.get(Counter.NANOS_MIN) / NANOS_PER_MILLI)
            .set("max_exec_time", counters.get(Counter.NANOS_MAX) / NANOS_PER_MILLI)
            .set("mean_exec_time", mean / NANOS_PER_MILLI)
            .set("stddev_exec_time", Math.sqrt(Math.max(0, variance)) / NANOS_PER_MILLI)
            .set("rows", counters.get(Counter.ROWS))
            .set("retries", counters.get(Counter.RETRIES))
            .set("shards", counters.get(Counter.SHARDS))
            .set("shard_requests", counters.get(Counter.SHARD_REQUESTS));
  }
}
