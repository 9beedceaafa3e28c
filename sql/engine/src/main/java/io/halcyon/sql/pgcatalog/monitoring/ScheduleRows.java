package io.halcyon.sql.pgcatalog.monitoring;

import io.halcyon.sql.catalog.store.ScheduleReport;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import java.util.List;

/// `halcyon_schedules`: the health of the active `pg_cron` jobs of all databases. Stateless.
final class ScheduleRows {
  private ScheduleRows() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.custom(
            9_070,
            "halcyon_schedules",
            "datname name,jobid int8,jobname text,username name,failures int4,last_error_code text,"
                + "overdue_seconds float8",
            (_, session, rows) -> {
              if (session.services().inspection() instanceof ScheduleReport.Listing listing) {
                listing.schedules().forEach(report -> add(report, rows));
              }
            }));
  }

  private static void add(ScheduleReport report, SystemRows rows) {
    var _ =
        rows.next()
            .set("datname", report.database())
            .set("jobid", report.jobId())
            .set("jobname", report.name().isEmpty() ? null : report.name())
            .set("username", report.user())
            .set("failures", report.failures())
            .set("last_error_code", report.lastSqlState().isEmpty() ? null : report.lastSqlState())
            .set("overdue_seconds", report.overdue().toMillis() / 1_000.0);
  }
}
