package io.halcyon.sql.catalog.store;

import java.time.Duration;
import java.util.List;

/// The health of an active schedule.
///
/// @param database the database whose `cron.job` has it
/// @param name empty if it has none
/// @param failures how many of the latest runs have failed or have an unknown outcome
/// @param lastSqlState the error of the last run; empty if it has succeeded
/// @param overdue for how long a run has been due without starting
public record ScheduleReport(
    String database,
    long jobId,
    String name,
    String user,
    int failures,
    String lastSqlState,
    Duration overdue) {
  /// Lists the schedules for a session's system view.
  public interface Listing {
    /// Returns all for a superuser, and none for another role.
    List<ScheduleReport> schedules();
  }
}
