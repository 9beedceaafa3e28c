package io.halcyon.sql.engine.cron;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CronObjects;
import io.halcyon.sql.catalog.store.ScheduleReport;
import io.halcyon.sql.catalog.store.StorageOrigin;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.schemachange.JobControl;
import io.halcyon.sql.engine.session.DistributedEngineSession;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.Timeouts;
import io.halcyon.sql.storage.LeaseRenewer;
import io.halcyon.sql.storage.Storage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the schedules of all databases that have the extension `pg_cron`, each on its own thread.
/// Every process has one, and none is the leader. Until the extension is used it costs one request
/// per job lease. Thread-safe.
public final class CronScheduler implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(CronScheduler.class);
  private static final int POLLS_PER_LEASE = 15;
  private static final Duration POLL_INTERVAL_MAX = Duration.ofSeconds(1);

  /// A database without active schedules is polled this many times less often.
  private static final int IDLE_FACTOR = 5;

  /// Processes wake at random times within this part of an interval after a due time, so that they
  /// share the runs, and most find a run claimed instead of conflicting.
  private static final int JITTER_DIVISOR = 4;

  private final Storage storage;
  private final CatalogCache catalogs;
  private final JobControl jobs;
  private final IntFunction<DistributedEngineSession> engines;
  private final PhysicalClock clock;
  private final Duration interval;
  private final LeaseRenewer discovery = new LeaseRenewer();

  // By the id of the schema `cron`.
  private final Map<Integer, DatabaseScheduler> databases = new ConcurrentHashMap<>();
  private volatile Map<Integer, CronObjects> installed = Map.of();
  private volatile long installedVersion = -1;
  private volatile boolean closed;

  /// @param engines opens an engine session in a database
  public CronScheduler(
      Storage storage,
      CatalogCache catalogs,
      JobControl jobs,
      IntFunction<DistributedEngineSession> engines,
      PhysicalClock clock) {
    this.storage = storage;
    this.catalogs = catalogs;
    this.jobs = jobs;
    this.engines = engines;
    this.clock = clock;
    Duration part = jobs.runners().leaseDuration().dividedBy(POLLS_PER_LEASE);
    this.interval = part.compareTo(POLL_INTERVAL_MAX) < 0 ? part : POLL_INTERVAL_MAX;
  }

  /// Starts running schedules. Never blocks.
  public void start(RunSessions runSessions) {
    var sessions = new CronSession.Factory(engines, runSessions.timeouts(), clock);
    var claims = new RunClaims(jobs.runners(), runSessions, sessions, new RunSlots(), clock);
    jobs.runners().register(ScheduledRun.KIND, new RunExecutor(catalogs, runSessions, sessions));
    discovery.start(
        "sql-cron",
        interval,
        round -> {
          // A process without clients would otherwise never learn of the extension.
          boolean refresh = round % POLLS_PER_LEASE == 1 && StorageOrigin.isInUse(storage);
          discover(refresh ? catalogs.current() : catalogs.cached());
          for (int schema : installed.keySet()) {
            var _ = databases.computeIfAbsent(schema, _ -> startPolling(schema, sessions, claims));
          }
          return true;
        });
  }

  private synchronized void discover(CatalogSnapshot catalog) {
    if (catalog.version() > installedVersion) {
      installed =
          CronObjects.all(catalog.whole()).stream()
              .collect(Collectors.toUnmodifiableMap(each -> each.schema().id(), each -> each));
      installedVersion = catalog.version();
    }
  }

  private DatabaseScheduler startPolling(
      int schema, CronSession.Factory sessions, RunClaims claims) {
    var scheduler = new DatabaseScheduler(storage, jobs, sessions, claims, clock);
    Thread.ofVirtual()
        .name("halcyon-sql-cron-" + schema)
        .start(() -> {
          try {
            pollUntilDropped(schema, scheduler);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          } finally {
            databases.remove(schema, scheduler);
          }
        });
    return scheduler;
  }

  private void pollUntilDropped(int schema, DatabaseScheduler scheduler)
      throws InterruptedException {
    Semaphore runsEnded = new Semaphore(0);
    while (!closed) {
      Instant polled = Instant.ofEpochMilli(clock.wallMillis());
      try {
        discover(catalogs.cached());
        CronObjects objects = installed.get(schema);
        if (objects == null) {
          return;
        }
        scheduler.poll(objects, runsEnded::release);
      } catch (SqlError | HalcyonException e) {
        log.atDebug().addKeyValue("problem", e.getMessage()).log("schedules could not be read");
      }
      Duration longest =
          scheduler.hasActiveSchedules() ? interval : interval.multipliedBy(IDLE_FACTOR);
      long nanos =
          Math.clamp(
                  scheduler.untilNextDue(polled).orElse(longest).toMillis(), 0, longest.toMillis())
              * 1_000_000;
      var _ = runsEnded.tryAcquire(nanos, TimeUnit.NANOSECONDS);
      // The pause also gathers the ends of several runs into one poll.
      long jitter = 1 + Randomness.below(interval.toNanos() / JITTER_DIVISOR);
      LockWaitTimeout.sleep(Duration.ofNanos(jitter));
      var _ = runsEnded.drainPermits();
    }
  }

  /// Returns the active schedules of all databases as of their last polls. Never blocks.
  public List<ScheduleReport> reports() {
    return databases.values().stream().flatMap(each -> each.reports().stream()).toList();
  }

  /// Removes the texts of errors from all histories, because they may quote rows. Blocks.
  public void eraseErrors() {
    var sessions = new CronSession.Factory(engines, Timeouts.NEVER, clock);
    for (CronObjects each : CronObjects.all(catalogs.current().whole())) {
      try (CronSession session = sessions.openAsOwnerOf("job_run_details", each)) {
        new CronTables(session).eraseErrors();
      }
    }
  }

  /// Starts no further runs. Closing the jobs stops those in progress.
  @Override
  public void close() {
    closed = true;
    discovery.close();
  }
}
