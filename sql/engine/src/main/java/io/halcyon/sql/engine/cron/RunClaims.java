package io.halcyon.sql.engine.cron;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.CronObjects;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.cron.Schedule;
import io.halcyon.sql.engine.job.JobRunners;
import io.halcyon.sql.error.SqlError;
import java.time.Instant;
import java.time.ZoneId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Claims due runs and starts their jobs. All processes try, and the serializable transaction that
/// advances the schedule's state lets one succeed. Thread-safe.
record RunClaims(
    JobRunners runners,
    RunSessions runSessions,
    CronSession.Factory sessions,
    RunSlots slots,
    PhysicalClock clock) {
  private static final Logger log = LoggerFactory.getLogger(RunClaims.class);

  /// A schedule as a poll has read it, with a due time that has passed.
  record Due(CronObjects objects, String origin, StoredSchedule stored, Instant at, ZoneId zone) {}

  /// Claims a run on a new thread, if there is a slot for it. Never blocks.
  ///
  /// @param onEnd called when the run has ended, if this process has run it
  void start(Due due, Runnable onEnd) {
    int schema = due.objects().schema().id();
    long id = due.stored().id();
    if (!runners.isClosed() && slots.tryAcquire(schema, id, due.stored().role())) {
      Thread.ofVirtual()
          .name("halcyon-sql-cron-claim")
          .start(() -> {
            boolean ran;
            try {
              ran = claimAndAwait(due);
            } finally {
              slots.release(schema, id);
            }
            if (ran) {
              onEnd.run();
            }
          });
    }
  }

  private boolean claimAndAwait(Due due) {
    try {
      int job = claim(due);
      if (job == 0) {
        return false;
      }
      runners.start(job);
      Thread running = runners.threadOf(job);
      if (running != null) {
        running.join();
      }
      return true;
    } catch (SqlError | HalcyonException e) {
      log.atDebug()
          .addKeyValue("schedule", due.stored().id())
          .addKeyValue("problem", e.getMessage())
          .log("a run was not claimed");
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /// Returns the id of the run's job; 0 if the schedule has changed or has been claimed since the
  /// poll.
  private int claim(Due due) {
    StoredSchedule stored = due.stored();
    try (CronSession session = sessions.open(due.objects())) {
      CronTables tables = new CronTables(session);
      session.begin();
      if (!tables.schedule(due.origin(), stored.id()).equals(stored)) {
        return 0;
      }
      // All runs of a schedule share an id, so that they neither use ids up nor contend for them.
      int id = stored.job() == 0 ? session.withStorage(JobStore::allocateId) : stored.job();
      DatabaseDescriptor home = due.objects().catalog().database();
      boolean atHome = stored.databaseId() == 0;
      var run =
          new ScheduledRun(
              due.objects().schema().id(),
              stored.id(),
              tables.nextRunId(),
              runSessions.nextProcessId(),
              stored.user(),
              stored.role(),
              atHome ? home.name() : stored.database(),
              atHome ? home.id() : stored.databaseId(),
              tables.command(stored.id()));
      long now = clock.wallMillis();
      tables.start(run, id, due.origin(), claimedMillis(due, now));
      Job job =
          Job.ofTask(
              id,
              "SCHEDULE %d %s".formatted(stored.id(), stored.name()).strip(),
              Job.Submitter.ofRole(stored.user(), home, now),
              ScheduledRun.KIND.task(run, run.database(), stored.role()));
      session.commit(storage -> JobStore.putUnowned(storage, job));
      return id;
    }
  }

  /// Counting from the due time keeps an interval from drifting. If later times have passed too,
  /// this run stands for all of them.
  private static long claimedMillis(Due due, long now) {
    Instant next = Schedule.parse(due.stored().schedule()).next(due.at(), due.zone());
    return next != null && next.toEpochMilli() <= now ? now : due.at().toEpochMilli();
  }
}
