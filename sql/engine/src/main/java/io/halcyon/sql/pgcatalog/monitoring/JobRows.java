package io.halcyon.sql.pgcatalog.monitoring;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobKind;
import io.halcyon.sql.catalog.store.JobListing;
import io.halcyon.sql.catalog.store.JobProgress;
import io.halcyon.sql.catalog.store.JobReport;
import io.halcyon.sql.catalog.store.JobRun;
import io.halcyon.sql.catalog.store.JobTask;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.text.scalar.Calendar;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// `halcyon_jobs`, which `SHOW JOBS` reads, and the views of destinations. Stateless.
final class JobRows {
  private JobRows() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.custom(
            9_001,
            "halcyon_jobs",
            "job_id int4,status text,table_name name,rows_done int8,fraction_completed float4,user_name name,"
                + "created timestamptz,finished timestamptz,resumed int4,error text,statement text,"
                + "kind text,target text,bytes_done int8,high_water timestamptz,lag_seconds float8,error_code text",
            (_, session, rows) -> {
              if (session.services().inspection() instanceof JobListing listing) {
                listing
                    .jobs(session.user())
                    .forEach(report -> add(report, session.transactionMicros(), rows));
              }
            }),
        SystemTable.custom(
            9_060,
            "halcyon_destinations",
            "name name,kind text,encrypted bool",
            JobRows::destinations),
        SystemTable.custom(
            9_061,
            "halcyon_destination_privileges",
            "grantee name,destination name",
            JobRows::privileges));
  }

  private static void destinations(
      CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    if (session.services().inspection() instanceof JobListing listing) {
      for (JobListing.Destination each : listing.destinations()) {
        var _ =
            rows.next()
                .set("name", each.name())
                .set("kind", each.kind())
                .set("encrypted", each.encrypted());
      }
    }
  }

  private static void privileges(CatalogSnapshot catalog, SessionContext session, SystemRows rows) {
    for (Descriptor descriptor : catalog.all()) {
      if (descriptor instanceof RoleDescriptor role) {
        for (String destination : role.destinations()) {
          var _ = rows.next().set("grantee", role.name()).set("destination", destination);
        }
      }
    }
  }

  private static void add(JobReport report, long nowMicros, SystemRows rows) {
    Job job = report.job();
    JobRun run = report.run();
    var _ =
        rows.next()
            .set("job_id", job.id())
            .set("status", job.state().name().toLowerCase(Locale.ROOT))
            .set("table_name", job.table())
            .set("user_name", job.asker().user())
            .set("created", job.asker().micros())
            .set("resumed", job.resumed())
            .set("statement", job.statement())
            .set("kind", job.kind());
    JobProgress progress = report.progress();
    JobTask task = job.task();
    long reached = job.asker().micros();
    if (progress.highWater() != 0) {
      reached = Calendar.ofUnixMillis(HlcTimestamp.millisOf(progress.highWater()));
      var _ = rows.set("high_water", reached);
    }
    if (task != null) {
      boolean follows = task.lifetime() == JobKind.Lifetime.CONTINUOUS && job.end() == null;
      var _ =
          rows.set("target", task.target())
              .set("bytes_done", progress.bytes())
              .set("lag_seconds", follows ? Math.max(0, nowMicros - reached) / 1e6 : null);
    }
    Job.End end = job.end();
    if (end != null) {
      Job.StoredError problem = end.problem();
      var _ =
          rows.set("rows_done", end.rows())
              .set("fraction_completed", problem == null ? 1.0 : null)
              .set("finished", Calendar.ofUnixMillis(HlcTimestamp.millisOf(end.timestamp())))
              .set("error", problem == null ? null : problem.message())
              .set("error_code", problem == null ? null : problem.sqlState());
    } else if (run != null) {
      var _ =
          rows.set("rows_done", run.rows())
              .set(
                  "fraction_completed",
                  job.task() != null || job.subscription() != 0
                      ? progress.fraction()
                      : fraction(run))
              .set("error", trouble(job, run))
              .set(
                  "error_code", run.blocked() && job.stopping() == null ? SqlState.IO_ERROR : null);
    }
  }

  private static @Nullable String trouble(Job job, JobRun run) {
    Job.StoredError stopping = job.stopping();
    if (stopping == null) {
      return run.trouble();
    }
    return stopping.message() + (run.trouble() == null ? "" : "; last error: " + run.trouble());
  }

  /// Returns the estimated progress, or NULL if the table has no statistics. It stays below 1,
  /// because statistics may be stale and completion is not certain yet.
  private static @Nullable Double fraction(JobRun run) {
    JobRun.Checkpoint reached = run.checkpoint();
    if (reached == null) {
      return 0.0;
    }
    if (reached.next() != null && reached.rowsExpected() == 0) {
      return null;
    }
    long percent =
        reached.next() == null ? 99 : Math.min(99, 100 * run.rows() / reached.rowsExpected());
    return (double) (percent / 100f);
  }
}
