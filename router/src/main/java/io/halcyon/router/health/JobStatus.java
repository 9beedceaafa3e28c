package io.halcyon.router.health;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/// The backup jobs, feed jobs and SQL schedules of the whole cluster, as the system views show
/// them. The views read stored state, so a lag also grows while no router runs the job.
public record JobStatus(List<Job> jobs, List<Schedule> schedules) {
  public static final JobStatus NONE = new JobStatus(List.of(), List.of());

  /// Nothing acknowledges a failure, so it stops being urgent once a daily backup has had its turn.
  private static final Duration FAILURE_URGENT = Duration.ofHours(26);

  /// The newest job of each kind at each location, if it has failed or has not ended. A backup that
  /// is still running, or was canceled, does not yet make up for the failure of the one before. A
  /// restore counts only while it is retrying.
  private static final String JOBS =
      """
      SELECT * FROM (
        SELECT DISTINCT ON (kind, target) job_id, kind, target, status, error, lag_seconds,
          date_part('epoch', now() - finished) AS ended_seconds
        FROM pg_catalog.halcyon_jobs
        WHERE kind IN ('continuous backup', 'recurring backup', 'feed')
          OR kind = 'restore' AND status = 'running' AND error IS NOT NULL
          OR kind = 'backup' AND (status = 'succeeded' OR error IS NOT NULL AND status NOT LIKE 'cancel%')
        ORDER BY kind, target, job_id DESC) newest
      WHERE status IN ('running', 'paused', 'failing', 'failed') ORDER BY job_id
      """;

  private static final String SCHEDULES =
      """
      SELECT datname::text, jobid, jobname, failures, last_error_code, overdue_seconds
      FROM pg_catalog.halcyon_schedules WHERE failures > 0 OR overdue_seconds > 0 ORDER BY 1, 2
      """;

  /// @param error why it has failed, or why it is retrying; empty if neither
  /// @param lag of a feed or a continuous backup
  /// @param ended how long ago it failed; zero until then
  public record Job(
      long id,
      String kind,
      String target,
      String status,
      String error,
      Duration lag,
      Duration ended) {
    boolean isFeed() {
      return kind.equals("feed");
    }

    boolean isPaused() {
      return status.equals("paused");
    }

    boolean hasFailed() {
      return status.startsWith("fail");
    }

    /// Returns whether it has failed recently, or is retrying after an error.
    boolean isFailing() {
      return hasFailed() ? ended.compareTo(FAILURE_URGENT) < 0 : !isPaused() && !error.isEmpty();
    }
  }

  /// @param name empty if it has none
  /// @param failures how many of the latest runs have failed, or have an unknown outcome
  public record Schedule(
      String database, long id, String name, int failures, String sqlState, Duration overdue) {}

  /// Blocks.
  public static JobStatus read(SqlCheck.Queries queries) {
    return new JobStatus(
        queries.run(JOBS).stream().map(JobStatus::job).toList(),
        queries.run(SCHEDULES).stream().map(JobStatus::schedule).toList());
  }

  public double failingBackups() {
    return (double) jobs.stream().filter(job -> !job.isFeed() && job.isFailing()).count();
  }

  public double failingFeeds() {
    return (double) jobs.stream().filter(job -> job.isFeed() && job.isFailing()).count();
  }

  /// Returns the greatest lag of a feed that is not paused.
  public double feedLagSeconds() {
    return jobs.stream()
        .filter(job -> job.isFeed() && !job.isPaused())
        .mapToDouble(job -> job.lag().toMillis() / 1e3)
        .max()
        .orElse(0);
  }

  public double failingSchedules() {
    return (double) schedules.stream().filter(schedule -> schedule.failures() > 0).count();
  }

  public double scheduleOverdueSeconds() {
    return schedules.stream().mapToDouble(each -> each.overdue().toMillis() / 1e3).max().orElse(0);
  }

  private static Job job(Map<String, String> row) {
    return new Job(
        Long.parseLong(row.getOrDefault("job_id", "0")),
        row.getOrDefault("kind", ""),
        row.getOrDefault("target", ""),
        row.getOrDefault("status", ""),
        row.getOrDefault("error", ""),
        seconds(row, "lag_seconds"),
        seconds(row, "ended_seconds"));
  }

  private static Schedule schedule(Map<String, String> row) {
    return new Schedule(
        row.getOrDefault("datname", ""),
        Long.parseLong(row.getOrDefault("jobid", "0")),
        row.getOrDefault("jobname", ""),
        Integer.parseInt(row.getOrDefault("failures", "0")),
        row.getOrDefault("last_error_code", ""),
        seconds(row, "overdue_seconds"));
  }

  private static Duration seconds(Map<String, String> row, String column) {
    return Duration.ofMillis(Math.round(1e3 * Double.parseDouble(row.getOrDefault(column, "0"))));
  }
}
