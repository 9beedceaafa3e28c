package io.halcyon.sql.engine.cron;

import io.halcyon.core.runtime.Lists;
import java.util.List;

/// The scheduler's statements on the tables of `pg_cron.sql`.
record CronTables(CronSession session) {
  /// The runs that are kept of each job, and of all unscheduled jobs together.
  static final int RUNS_KEPT = 1_000;

  static final int UNSCHEDULED_RUNS_KEPT = 10_000;

  /// A job's history is trimmed once in this many runs.
  static final int TRIM_PERIOD = 100;

  private static final int TEXT_CHARS_MAX = 8_192;

  /// `$1` is this database's origin. The verb takes the ids of the jobs.
  private static final String SCHEDULES =
      """
      SELECT k.jobid, j.jobid IS NOT NULL, coalesce(j.active, false), coalesce(j.jobname, ''),
        coalesce(j.schedule, ''), coalesce(j.username, ''), coalesce(j.database, ''),
        coalesce(b.origin = $1, false), coalesce(b.role_id, 0), coalesce(b.database_id, -1),
        greatest(b.since_millis, s.claimed_millis, 0), coalesce(s.job, 0), coalesce(s.runid, 0),
        coalesce(s.origin <> $1, false), coalesce(s.failures, 0), coalesce(s.last_sqlstate, '')
      FROM (%s) k (jobid) LEFT JOIN cron.job j ON j.jobid = k.jobid%2$s
        LEFT JOIN cron.job_binding b ON b.jobid = k.jobid%3$s
        LEFT JOIN cron.job_state s ON s.jobid = k.jobid%4$s
      """;

  private static final String ALL =
      SCHEDULES.formatted(
          "SELECT jobid FROM cron.job UNION SELECT jobid FROM cron.job_state", "", "", "");

  /// It reads single keys, so that the claims of different jobs do not conflict.
  private static final String ONE =
      SCHEDULES.formatted(
          "SELECT $2", " AND j.jobid = $2", " AND b.jobid = $2", " AND s.jobid = $2");

  List<StoredSchedule> schedules(String origin) {
    return Lists.map(session.query(ALL, origin), CronTables::schedule);
  }

  StoredSchedule schedule(String origin, long id) {
    return schedule(session.query(ONE, origin, id).getFirst());
  }

  private static StoredSchedule schedule(CronSession.Row row) {
    return new StoredSchedule(
        row.number(0),
        row.is(1),
        row.is(2),
        row.text(3),
        row.text(4),
        row.text(5),
        row.text(6),
        row.is(7),
        row.integer(8),
        row.integer(9),
        row.number(10),
        row.integer(11),
        row.number(12),
        row.is(13),
        row.integer(14),
        row.text(15));
  }

  String command(long id) {
    return session.query("SELECT command FROM cron.job WHERE jobid = $1", id).getFirst().text(0);
  }

  long nextRunId() {
    return session.query("SELECT nextval('cron.runid_seq')").getFirst().number(0);
  }

  /// Records that a run has been claimed.
  ///
  /// @param claimedMillis the time after which the next run is due
  void start(ScheduledRun run, int job, String origin, long claimedMillis) {
    session.execute(
        """
        INSERT INTO cron.job_run_details
          (jobid, runid, job_pid, database, username, command, status, start_time)
        VALUES ($1, $2, $3, $4, $5, left($6, $7), 'running', now())
        """,
        run.jobId(),
        run.runId(),
        run.processId(),
        run.database(),
        run.user(),
        run.command(),
        TEXT_CHARS_MAX);
    session.execute(
        """
        INSERT INTO cron.job_state VALUES ($1, $2, $3, $4, $5, 0, 0, '')
        ON CONFLICT (jobid) DO UPDATE SET claimed_millis = $4, runid = $5
        """,
        run.jobId(),
        origin,
        job,
        claimedMillis,
        run.runId());
  }

  /// Records how a run has ended, unless that has been recorded. Returns how many of the job's runs
  /// have ended, or 0 if it has changed nothing.
  long end(long id, int job, long runId, RunOutcome outcome) {
    List<CronSession.Row> state =
        session.query(
            """
            UPDATE cron.job_state SET runid = 0, runs = runs + 1, last_sqlstate = $4,
              failures = CASE WHEN $4 = '' THEN 0 ELSE least(failures, 999999999) + 1 END
            WHERE jobid = $1 AND job = $2 AND runid = $3 RETURNING runs
            """,
            id,
            job,
            runId,
            outcome.sqlState());
    if (state.isEmpty()) {
      return 0;
    }
    endDetails(runId, outcome);
    return state.getFirst().number(0);
  }

  private void endDetails(long runId, RunOutcome outcome) {
    session.execute(
        """
        UPDATE cron.job_run_details SET status = $2, return_message = left($3, $4), end_time = now()
        WHERE runid = $1 AND status = 'running'
        """,
        runId,
        outcome.status(),
        outcome.message(),
        TEXT_CHARS_MAX);
  }

  void trimHistory(long id) {
    session.execute(
        """
        DELETE FROM cron.job_run_details WHERE jobid = $1 AND runid <= (
          SELECT runid FROM cron.job_run_details WHERE jobid = $1 ORDER BY runid DESC OFFSET $2 LIMIT 1)
        """,
        id,
        RUNS_KEPT);
  }

  void trimHistoryOfUnscheduled() {
    session.execute(
        """
        DELETE FROM cron.job_run_details WHERE runid IN (
          SELECT runid FROM cron.job_run_details d
          WHERE NOT EXISTS (SELECT FROM cron.job j WHERE j.jobid = d.jobid)
          ORDER BY runid DESC OFFSET $1)
        """,
        UNSCHEDULED_RUNS_KEPT);
  }

  /// Removes the state of a job that has been unscheduled, unless it is running.
  void removeState(long id) {
    session.execute("DELETE FROM cron.job_state WHERE jobid = $1 AND runid = 0", id);
  }

  /// Removes a state that the original of this database has written.
  void removeCopiedState(StoredSchedule schedule, String origin) {
    endDetails(schedule.runId(), RunOutcome.COPIED);
    session.execute(
        "DELETE FROM cron.job_state WHERE jobid = $1 AND origin <> $2", schedule.id(), origin);
  }

  /// Lets `active` show that a job is off, unless it has been activated here meanwhile.
  void deactivateCopied(long id, String origin) {
    session.execute(
        """
        UPDATE cron.job SET active = false WHERE jobid = $1 AND active
          AND NOT EXISTS (SELECT FROM cron.job_binding WHERE jobid = $1 AND origin = $2)
        """,
        id,
        origin);
  }

  /// Lets `database` show the current name of this database, if the job runs in it.
  void renameDatabase(long id) {
    session.execute(
        """
        UPDATE cron.job SET database = current_database() WHERE jobid = $1
          AND EXISTS (SELECT FROM cron.job_binding WHERE jobid = $1 AND database_id = 0)
        """,
        id);
  }

  /// Removes the texts of errors, which may quote rows.
  void eraseErrors() {
    session.execute(
        """
        UPDATE cron.job_run_details SET return_message = $1
        WHERE status = 'failed' AND return_message <> $1
        """,
        "the error message was erased");
  }
}
