package io.halcyon.sql.engine.cron;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.auth.login.SessionStartup;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CronObjects;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.catalog.store.ScheduleReport;
import io.halcyon.sql.catalog.store.StorageOrigin;
import io.halcyon.sql.cron.Schedule;
import io.halcyon.sql.engine.schemachange.JobControl;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.settings.CronSettings;
import io.halcyon.sql.storage.Storage;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Polls the schedules of one database, and keeps their rows in order. Owned by one thread, except
/// {@link #reports}.
final class DatabaseScheduler {
  private static final Logger log = LoggerFactory.getLogger(DatabaseScheduler.class);

  /// An active schedule.
  ///
  /// @param due its next due time, which may have passed; null if it has none
  /// @param problem the SQLSTATE of what keeps it from running; empty if nothing does
  private record Planned(StoredSchedule stored, @Nullable Instant due, String problem) {}

  private record Poll(String database, List<Planned> schedules) {}

  /// What a due time follows from.
  private record Timing(String schedule, long fromMillis, ZoneId zone) {
    Optional<Instant> next() {
      return Optional.ofNullable(
          Schedule.parse(schedule).next(Instant.ofEpochMilli(fromMillis), zone));
    }
  }

  private final Storage storage;
  private final JobControl jobs;
  private final CronSession.Factory sessions;
  private final RunClaims claims;
  private final PhysicalClock clock;
  private Map<Timing, Optional<Instant>> dueTimes = Map.of();
  private @Nullable SequenceDescriptor originSequence;
  private String origin = "";
  private long statesRemoved;
  private String lastProblem = "";
  private volatile Poll last = new Poll("", List.of());

  DatabaseScheduler(
      Storage storage,
      JobControl jobs,
      CronSession.Factory sessions,
      RunClaims claims,
      PhysicalClock clock) {
    this.storage = storage;
    this.jobs = jobs;
    this.sessions = sessions;
    this.claims = claims;
    this.clock = clock;
  }

  /// Starts the runs that are due. Blocks, but not for them.
  ///
  /// @param onRunEnd called by any thread when a run that it has started ends
  void poll(CronObjects objects, Runnable onRunEnd) {
    updateOrigin(objects);
    try (CronSession session = sessions.open(objects)) {
      CronTables tables = new CronTables(session);
      List<StoredSchedule> stored = tables.schedules(origin);
      String database = objects.catalog().database().name();
      last = new Poll(database, plan(stored, objects, onRunEnd));
      for (StoredSchedule each : stored) {
        try {
          tidy(each, tables, database);
        } catch (SqlError | HalcyonException e) {
          log.atDebug()
              .addKeyValue("schedule", each.id())
              .addKeyValue("problem", e.getMessage())
              .log("a schedule is left to the next poll");
        }
      }
    }
  }

  private void updateOrigin(CronObjects objects) {
    var sequence =
        (SequenceDescriptor)
            Objects.requireNonNull(objects.catalog().find(objects.idOf("origin_seq")));
    if (!sequence.equals(originSequence)) {
      origin = StorageOrigin.of(storage, sequence);
      originSequence = sequence;
    }
  }

  private List<Planned> plan(List<StoredSchedule> stored, CronObjects objects, Runnable onRunEnd) {
    List<StoredSchedule> enabled = stored.stream().filter(StoredSchedule::isEnabled).toList();
    CronSettings settings;
    try {
      requireSuperuser(objects);
      CatalogSnapshot catalog = objects.catalog();
      settings =
          CronSettings.of(
              SessionStartup.settingsOf(catalog, catalog.database(), catalog.publicRole()));
      lastProblem = "";
    } catch (SqlError e) {
      if (!e.message().equals(lastProblem)) {
        log.atWarn()
            .addKeyValue("database", objects.catalog().database().name())
            .addKeyValue("problem", e.message())
            .log("schedules are not run");
      }
      lastProblem = e.message();
      return enabled.stream().map(each -> new Planned(each, null, e.sqlState())).toList();
    }
    ZoneId zone = settings.zone();
    Map<Timing, Optional<Instant>> known = dueTimes;
    dueTimes = new HashMap<>();
    List<Planned> planned = new ArrayList<>();
    enabled.forEach(each -> planned.add(plan(each, zone, known)));
    // The most overdue get the free slots.
    planned.sort(Comparator.comparing(each -> Objects.requireNonNullElse(each.due(), Instant.MAX)));
    if (!settings.launches()) {
      // They become overdue, so that a forgotten suspension raises an alert.
      return planned;
    }
    Instant now = now();
    for (Planned each : planned) {
      if (each.due() != null && !each.due().isAfter(now) && each.stored().mayStart()) {
        claims.start(new RunClaims.Due(objects, origin, each.stored(), each.due(), zone), onRunEnd);
      }
    }
    return planned;
  }

  private Planned plan(StoredSchedule stored, ZoneId zone, Map<Timing, Optional<Instant>> known) {
    try {
      Optional<Instant> due =
          dueTimes.computeIfAbsent(
              new Timing(stored.schedule(), stored.fromMillis(), zone),
              timing -> Objects.requireNonNullElseGet(known.get(timing), timing::next));
      return new Planned(stored, due.orElse(null), "");
    } catch (SqlError e) {
      // Only a row that has bypassed the triggers has an invalid schedule.
      return new Planned(stored, null, e.sqlState());
    }
  }

  /// The owner of the tables can give a job to any role.
  private static void requireSuperuser(CronObjects objects) {
    if (!PrivilegeChecker.ofOwner(objects.catalog(), objects.idOf("job")).isSuperuser()) {
      throw new SqlError(SqlState.INSUFFICIENT_PRIVILEGE, "the owner of cron.job is no superuser");
    }
  }

  /// Every process does this, so each statement checks its own condition again.
  private void tidy(StoredSchedule schedule, CronTables tables, String database) {
    if (schedule.stateCopied()) {
      tables.removeCopiedState(schedule, origin);
    } else if (schedule.runId() != 0 && !schedule.active()) {
      cancel(schedule);
    } else if (!schedule.exists()) {
      tables.removeState(schedule.id());
      if (statesRemoved++ % CronTables.TRIM_PERIOD == 0) {
        tables.trimHistoryOfUnscheduled();
      }
    }
    if (schedule.active() && !schedule.boundHere()) {
      tables.deactivateCopied(schedule.id(), origin);
    } else if (schedule.exists()
        && schedule.databaseId() == 0
        && !schedule.database().equals(database)) {
      tables.renameDatabase(schedule.id());
    }
  }

  /// As in `pg_cron`, a run stops when its job is unscheduled or deactivated.
  private void cancel(StoredSchedule schedule) {
    storage.update(transaction -> {
      Job job = JobStore.job(transaction, schedule.job());
      if (job != null
          && ScheduledRun.KIND.includes(job)
          && ScheduledRun.KIND.specificationOf(job).runId() == schedule.runId()) {
        jobs.cancel(transaction, job, "the schedule is no longer active");
      }
    });
    jobs.runners().onChanged(schedule.job());
  }

  boolean hasActiveSchedules() {
    return !last.schedules().isEmpty();
  }

  /// Returns the time until the next run is due; empty if none is due in the future.
  Optional<Duration> untilNextDue(Instant polled) {
    return last.schedules().stream()
        .map(Planned::due)
        .filter(due -> due != null && due.isAfter(polled))
        .findFirst()
        .map(due -> Duration.between(now(), due));
  }

  /// Returns the active schedules as of the last poll. Any thread may call it.
  List<ScheduleReport> reports() {
    Poll poll = last;
    Instant now = now();
    List<ScheduleReport> reports = new ArrayList<>();
    for (Planned each : poll.schedules()) {
      StoredSchedule stored = each.stored();
      boolean blocked = !each.problem().isEmpty();
      Instant due = each.due();
      reports.add(
          new ScheduleReport(
              poll.database(),
              stored.id(),
              stored.name(),
              stored.user(),
              Math.max(stored.failures(), blocked ? 1 : 0),
              blocked ? each.problem() : stored.lastSqlState(),
              due == null || due.isAfter(now) ? Duration.ZERO : Duration.between(due, now)));
    }
    return reports;
  }

  private Instant now() {
    return Instant.ofEpochMilli(clock.wallMillis());
  }
}
