package io.halcyon.router.backup;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.continuous.Archive;
import io.halcyon.backup.continuous.ContinuousBackup;
import io.halcyon.backup.create.BackupRun;
import io.halcyon.backup.format.BackupClaim;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.Manifest;
import io.halcyon.backup.format.Segment;
import io.halcyon.backup.operation.BackupSummary;
import io.halcyon.backup.operation.Backups;
import io.halcyon.backup.operation.JobResult;
import io.halcyon.backup.operation.NewestBackup;
import io.halcyon.backup.restore.RestoreRun;
import io.halcyon.backup.restore.Selection;
import io.halcyon.backup.series.ReadMarker;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.router.audit.AuditedJobs;
import io.halcyon.router.audit.AuditedObjects;
import io.halcyon.router.audit.Outcomes;
import io.halcyon.sql.audit.AuditAttempt;
import io.halcyon.sql.audit.AuditClass;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.audit.AuditOutcome;
import io.halcyon.sql.catalog.store.JobKind;
import io.halcyon.sql.catalog.store.JobProgress;
import io.halcyon.sql.engine.job.JobErrors;
import io.halcyon.sql.engine.job.JobRunner;
import io.halcyon.sql.engine.job.RunningJob;
import io.halcyon.sql.error.SqlError;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs backup and restore jobs on their owner, with the code of the commands. Thread-safe.
final class BackupRunner implements JobRunner<BackupSpec> {
  private static final Logger log = LoggerFactory.getLogger(BackupRunner.class);
  private static final String RESULT = "result";

  /// The longest wait of a recurring job before it looks at its series or tries again.
  private static final Duration RECHECK = Duration.ofMinutes(10);

  private static final Duration RETRY_MIN = Duration.ofSeconds(5);
  private static final Duration PAUSE_CHECK = Duration.ofMillis(250);

  /// The checkpoint of a job without an end, once it has written to its location.
  private record Writing(String place) {}

  private final BackupServices services;
  private final PartWorkers workers;

  BackupRunner(BackupServices services, PartWorkers workers) {
    this.services = services;
    this.workers = workers;
  }

  @Override
  public void run(RunningJob<BackupSpec> job) {
    job.requireRunning();
    Outcomes.run(attempt(job, job.specification().kind()), () -> work(job));
  }

  private AuditAttempt attempt(RunningJob<BackupSpec> job, JobKind<BackupSpec> kind) {
    BackupSpec spec = job.specification();
    AuditEvent event =
        AuditEvent.of(
                AuditClass.BACKUP,
                kind.name().toUpperCase(Locale.ROOT),
                AuditedObjects.of(spec.database(), spec.tables()))
            .with("place", spec.place().target());
    if (spec.mode() == BackupSpec.Mode.RESTORE) {
      String name = spec.newName().isEmpty() ? "" : " as " + spec.newName();
      event = event.with("change", "restore" + name + (spec.overwrite() ? ", overwrite" : ""));
    }
    return AuditedJobs.attempt(services.audit(), job, event);
  }

  private void work(RunningJob<BackupSpec> job) {
    var execution = new SharedExecution(services, job, workers);
    BackupSpec spec = job.specification();
    translating(() -> {
      BackupDirectory place = services.destinations().backups(spec.place());
      if (spec.mode() == BackupSpec.Mode.RESTORE) {
        restore(spec, execution, place);
        return;
      }
      if (spec.mode() == BackupSpec.Mode.CONTINUOUS) {
        runContinuously(job, execution, place);
      } else if (spec.everyMillis() > 0) {
        recur(job, execution, place);
      } else {
        backUp(spec, execution, place);
      }
    });
  }

  @FunctionalInterface
  private interface Work {
    void run() throws IOException, InterruptedException;
  }

  private static void translating(Work work) {
    try {
      work.run();
    } catch (IOException | BackupException | HalcyonException e) {
      throw PartProblem.of(e).toSqlError();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new RunningJob.Stopped();
    }
  }

  /// A backup among the files of another could be taken for a part of it, and change its retention.
  static void requireOutsideBackups(BackupDirectory root, BackupSpec spec) throws IOException {
    String path = spec.place().path();
    BackupDirectory outer = root;
    for (String folder : path.isEmpty() ? new String[0] : path.split("/", -1)) {
      if (BackupClaim.isTaken(outer) || new Archive(outer).reserves(folder)) {
        throw new BackupException(
            "%s lies within the backup in %s; choose another path"
                .formatted(root.at(path).store().place(), outer.store().place()));
      }
      outer = outer.at(folder);
    }
    if (spec.mode() == BackupSpec.Mode.ROTATE && BackupClaim.isTaken(outer)) {
      throw new BackupException(outer.store().place() + " holds a backup; choose another path");
    }
  }

  private static void backUp(BackupSpec spec, SharedExecution execution, BackupDirectory place)
      throws IOException, InterruptedException {
    JobResult result =
        execution.once(
            RESULT,
            JobResult.class,
            () -> {
              requireOutsideBackups(execution.root(), spec);
              BackupSummary backup = take(spec, execution, place);
              return new JobResult(backup.place(), backup, null, execution.bytesByRouter());
            });
    execution.releaseProtection();
    execution.removeFiles();
    execution.succeed(result);
  }

  private static BackupSummary take(
      BackupSpec spec, SharedExecution execution, BackupDirectory place)
      throws IOException, InterruptedException {
    Backups backups = new Backups(execution, execution.cluster());
    if (spec.mode() == BackupSpec.Mode.ROTATE) {
      return backups.rotate(rotation(spec, place));
    }
    String base = spec.base();
    return backups.create(
        new BackupRun.Request(
            place,
            spec.at(),
            base == null ? null : execution.root().at(base),
            spec.range(),
            spec.database()),
        spec.schedule());
  }

  private static Backups.Rotation rotation(BackupSpec spec, BackupDirectory place) {
    return new Backups.Rotation(
        place,
        spec.range(),
        spec.database(),
        Duration.ofMillis(spec.fullEveryMillis()),
        Duration.ofMillis(spec.keepMillis()),
        Duration.ofMillis(spec.everyMillis()));
  }

  /// The series itself says when the next backup is due.
  private void recur(RunningJob<BackupSpec> job, SharedExecution execution, BackupDirectory place)
      throws IOException, InterruptedException {
    BackupSpec spec = job.specification();
    Backups.Rotation rotation = rotation(spec, place);
    if (job.progress().checkpoint() == null) {
      requireOutsideBackups(execution.root(), spec);
    }
    for (Duration retry = RETRY_MIN; ; ) {
      try {
        Duration wait = new Backups(execution, execution.cluster()).untilDue(rotation);
        if (wait.isZero()) {
          long at = HlcTimestamp.parse(takeAudited(job, execution, place).timestamp()).packed();
          execution.report(progress -> writing(progress, place).withHighWater(at));
          execution.reset();
          retry = RETRY_MIN;
        }
        pause(job, Collections.min(List.of(wait, RECHECK)));
      } catch (IOException | BackupException | HalcyonException e) {
        PartProblem problem = PartProblem.of(e);
        if (problem.kind() == PartProblem.Kind.TRANSIENT) {
          throw e;
        }
        discardBackup(execution);
        execution.reset();
        job.reportTrouble(problem.message());
        pause(job, retry);
        retry = Collections.min(List.of(retry.multipliedBy(2), RECHECK));
      }
    }
  }

  /// Takes one backup of a recurring job.
  private BackupSummary takeAudited(
      RunningJob<BackupSpec> job, SharedExecution execution, BackupDirectory place)
      throws IOException, InterruptedException {
    AuditAttempt attempt = attempt(job, BackupSpec.BACKUP);
    try {
      BackupSummary backup = take(job.specification(), execution, place);
      attempt.end(AuditOutcome.SUCCEEDED);
      backup.warnings().forEach(warning -> log.atWarn().addKeyValue("job", job.id()).log(warning));
      return backup;
    } catch (IOException | BackupException | HalcyonException e) {
      attempt.end(Outcomes.of(PartProblem.of(e).toSqlError()));
      throw e;
    } finally {
      attempt.end(AuditOutcome.INTERRUPTED);
    }
  }

  private static JobProgress writing(JobProgress progress, BackupDirectory place) {
    return progress.withCheckpoint(new Writing(place.store().place()));
  }

  private void runContinuously(
      RunningJob<BackupSpec> job, SharedExecution execution, BackupDirectory place)
      throws IOException, InterruptedException {
    BackupSpec spec = job.specification();
    Duration interval = Duration.ofMillis(spec.everyMillis());
    var settings =
        new ContinuousBackup.Settings(
            interval,
            Duration.ofMillis(spec.fullEveryMillis()),
            Duration.ofMillis(spec.keepMillis()));
    try (var backup =
        new ContinuousBackup(
            execution, execution.cluster(), new Archive(place), settings, new GapLog(job.id()))) {
      requireOutsideBackups(execution.root(), spec);
      backup.open();
      execution.report(progress -> writing(progress, place));
      while (true) {
        long began = services.clock().monotonicNanos();
        try {
          backup.round();
          execution.report(progress -> progress.withHighWater(backup.head()));
        } catch (IOException | HalcyonException e) {
          String problem = PartProblem.of(e).message();
          log.atWarn()
              .addKeyValue("job", job.id())
              .addKeyValue("problem", problem)
              .log("a continuous backup tries again");
          job.reportTrouble(problem);
        }
        pause(job, interval.minusNanos(services.clock().monotonicNanos() - began));
      }
    } catch (IOException | BackupException | HalcyonException e) {
      // Once the job has written here, a second writer may be its own former owner.
      if (job.progress().checkpoint() != null) {
        throw JobErrors.transientError(PartProblem.of(e).message());
      }
      throw e;
    }
  }

  /// Logs what a command would print as an error.
  private record GapLog(int job) implements ContinuousBackup.Listener {
    @Override
    public void segment(Segment segment, long records) {}

    @Override
    public void fullBackup(Manifest manifest) {
      log.atInfo()
          .addKeyValue("job", job)
          .addKeyValue("at", manifest.moment())
          .log("full backup taken");
    }

    @Override
    public void gap(String message) {
      log.atError()
          .addKeyValue("job", job)
          .addKeyValue("problem", message)
          .log("a continuous backup has a gap");
    }
  }

  private void pause(RunningJob<BackupSpec> job, Duration time) {
    job.requireRunning();
    for (Duration left = time; left.isPositive(); left = left.minus(PAUSE_CHECK)) {
      job.sleep(Collections.min(List.of(left, PAUSE_CHECK)));
      job.requireRunning();
    }
  }

  private static void restore(BackupSpec spec, SharedExecution execution, BackupDirectory place)
      throws IOException, InterruptedException {
    BackupDirectory from =
        spec.newest()
            ? execution
                .root()
                .at(
                    execution.once(
                        "newest", String.class, () -> execution.locate(NewestBackup.in(place))))
            : place;
    Function<RestoreRun.Result, JobResult> result =
        restored -> new JobResult(from.store().place(), null, restored, execution.bytesByRouter());
    var request =
        new RestoreRun.Request(
            from,
            spec.at(),
            spec.range(),
            new Selection(spec.tables(), spec.database(), spec.newName()),
            spec.overwrite());
    try {
      RestoreRun.Result restored =
          new RestoreRun(execution, request)
              .run(ready -> execution.succeedOnPublishing(result.apply(ready)));
      execution.succeed(result.apply(restored));
    } catch (IOException | BackupException | HalcyonException e) {
      if (!RestoreRun.mayHaveWrittenPairs(execution)) {
        throw e;
      }
      PartProblem problem = PartProblem.of(e);
      throw new PartProblem(
              problem.kind(),
              problem.message()
                  + "; key-value pairs may have been written, so a new restore needs the option overwrite")
          .toSqlError();
    }
  }

  @Override
  public void cleanUp(RunningJob<BackupSpec> job) {
    var execution = new SharedExecution(services, job, workers);
    translating(() -> {
      execution.stopParts();
      execution.abandon(RestoreRun.shadowIds(execution));
      if (execution.recall(RESULT, JobResult.class) == null) {
        discardBackup(execution);
      }
      Writing writing =
          job.specification().everyMillis() > 0 ? job.progress().checkpointAs(Writing.class) : null;
      if (writing != null) {
        execution.cluster().release(writing.place());
      }
      execution.reset();
    });
  }

  /// A destination that fails, or is no longer configured, must not keep the job's protection.
  private static void discardBackup(SharedExecution execution) throws InterruptedException {
    try {
      ReadMarker.remove(execution);
      BackupRun.discard(execution);
    } catch (IOException | BackupException | SqlError e) {
      log.atWarn()
          .addKeyValue("problem", e.getMessage())
          .log("the files of an unfinished backup were not deleted");
    }
  }

  @Override
  public @Nullable String obstacle(BackupSpec spec) {
    return services.destinations().obstacle(spec.place());
  }

  /// The owner itself writes only in fenced transactions.
  @Override
  public boolean releasesLeaseAtShutdown() {
    return true;
  }
}
