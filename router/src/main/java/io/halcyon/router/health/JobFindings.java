package io.halcyon.router.health;

import static io.halcyon.router.health.BackupFindings.text;

import io.halcyon.router.admin.Finding;
import io.halcyon.router.admin.Finding.Severity;
import io.halcyon.router.health.JobStatus.Job;
import io.halcyon.router.health.JobStatus.Schedule;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds backup jobs, feeds and schedules that fail or have fallen behind. The limits are those of
/// the alerts. [BackupFindings] judges the age of backups. Pure.
final class JobFindings {
  private static final Duration FEED_LAG_MAX = Duration.ofMinutes(5);
  private static final Duration SCHEDULE_OVERDUE_MAX = Duration.ofMinutes(5);
  private static final int LISTED_MAX = 20;

  private JobFindings() {}

  static List<Finding> of(JobStatus status, Audience audience) {
    boolean named = audience == Audience.OPERATOR;
    return Stream.concat(
            limited("jobs", "SHOW JOBS", status.jobs().stream().map(each -> ofJob(each, named))),
            limited(
                "schedules",
                "halcyon_schedules",
                status.schedules().stream().map(each -> ofSchedule(each, named))))
        .toList();
  }

  private static Stream<Finding> limited(
      String where, String source, Stream<Optional<Finding>> found) {
    List<Finding> all =
        found.flatMap(Optional::stream).sorted(Comparator.comparing(Finding::severity)).toList();
    if (all.size() <= LISTED_MAX) {
      return all.stream();
    }
    Finding rest =
        new Finding(
            all.get(LISTED_MAX).severity(),
            where,
            "%d more are not listed".formatted(all.size() - LISTED_MAX),
            "see " + source);
    return Stream.concat(all.stream().limit(LISTED_MAX), Stream.of(rest));
  }

  private static Optional<Finding> ofJob(Job job, boolean named) {
    String where = job.kind() + " job " + job.id() + (named ? " to " + job.target() : "");
    String reason = named ? ": " + job.error() : "";
    if (job.hasFailed()) {
      return finding(
          job.isFailing() ? Severity.WARNING : Severity.NOTICE,
          where,
          "it has failed" + reason,
          "correct the cause that SHOW JOBS gives, and start it again; this stays until a job there succeeds, and is urgent for 26 h");
    }
    if (job.isPaused()) {
      return finding(
          Severity.NOTICE,
          where,
          "it is paused, and holds history on all nodes",
          "RESUME JOB %d continues it, and CANCEL JOB %1$d ends it".formatted(job.id()));
    }
    boolean lags = job.isFeed() && job.lag().compareTo(FEED_LAG_MAX) > 0;
    String behind = lags ? "it is %s behind".formatted(text(job.lag())) : "";
    if (job.isFailing()) {
      return finding(
          Severity.WARNING,
          where,
          (lags ? behind + ", and" : "it") + " is retrying after an error" + reason,
          "check the destination's space, its credentials, and that all routers reach it; the job then continues");
    }
    return lags
        ? finding(
            Severity.WARNING,
            where,
            behind,
            "unless its initial scan is running, look for a slow destination, or an old transaction in halcyon admin txn list")
        : Optional.empty();
  }

  private static Optional<Finding> ofSchedule(Schedule schedule, boolean named) {
    String name = schedule.name().isEmpty() ? "" : " (" + schedule.name() + ")";
    String where =
        named
            ? "schedule " + schedule.id() + name + " in database " + schedule.database()
            : "schedule";
    if (schedule.failures() > 0) {
      return finding(
          Severity.WARNING,
          where,
          (schedule.failures() == 1
                  ? "its last run has not succeeded"
                  : "its last %d runs have not succeeded".formatted(schedule.failures()))
              + (named && !schedule.sqlState().isEmpty()
                  ? ": " + ErrorNames.of(schedule.sqlState())
                  : ""),
          "cron.job_run_details in its database has the message; correct the command, or unschedule it");
    }
    return schedule.overdue().compareTo(SCHEDULE_OVERDUE_MAX) > 0
        ? finding(
            Severity.WARNING,
            where,
            "a run has been due for " + text(schedule.overdue()),
            "look in cron.job_run_details for a run that has not ended, since runs never overlap, and check cron.launch_active_jobs")
        : Optional.empty();
  }

  private static Optional<Finding> finding(
      Severity severity, String where, String what, String advice) {
    return Optional.of(new Finding(severity, where, what, advice));
  }
}
