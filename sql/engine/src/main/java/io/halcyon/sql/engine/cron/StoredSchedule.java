package io.halcyon.sql.engine.cron;

/// A row of `cron.job` with its binding and its state; either the job or the state may be absent.
///
/// @param exists false if the job has been unscheduled
/// @param boundHere whether it was bound in this database, and not in the original of a copy
/// @param databaseId 0 for the database of `cron.job`
/// @param fromMillis the time after which its next run is due
/// @param job the id under which its runs appear as jobs; 0 before the first
/// @param runId the run in progress; 0 if there is none
/// @param stateCopied whether its state is from the original of a copy
record StoredSchedule(
    long id,
    boolean exists,
    boolean active,
    String name,
    String schedule,
    String user,
    String database,
    boolean boundHere,
    int role,
    int databaseId,
    long fromMillis,
    int job,
    long runId,
    boolean stateCopied,
    int failures,
    String lastSqlState) {
  boolean isEnabled() {
    return active && boundHere;
  }

  boolean mayStart() {
    return isEnabled() && runId == 0 && !stateCopied;
  }
}
