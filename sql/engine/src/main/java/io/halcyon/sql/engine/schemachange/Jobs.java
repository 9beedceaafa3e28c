package io.halcyon.sql.engine.schemachange;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableMove;
import io.halcyon.sql.catalog.store.DrawnValue;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.job.JobErrors;
import io.halcyon.sql.engine.job.JobLease;
import io.halcyon.sql.engine.job.JobRunners;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.statement.CurrentTenant;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.table.backfill.BackfillPlan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs schema change jobs: DDL that processes many rows and outlasts transactions, sessions and
/// processes (docs/adr/0050). The submitting session runs its job for as long as it can, and waits
/// for the end even if another process takes over. Every process periodically looks for jobs with
/// expired leases, and hands those of other kinds to their {@link JobRunners}.
///
/// Thread-safe.
public final class Jobs implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Jobs.class);

  /// How many times per lease duration each process looks for orphaned jobs.
  private static final int SEARCHES = 3;

  private final Storage storage;
  private final CatalogCache catalogs;
  private final JobControl control;
  private final JobAttempt.Factory attempts;
  private final JobRunners runners;
  private final Duration leaseDuration;
  private final PhysicalClock clock;
  private final Runnable onSearch;
  private final CountDownLatch closed = new CountDownLatch(1);

  /// @param onSearch runs after each search for orphaned jobs, on the same thread
  public Jobs(
      Storage storage,
      CatalogCache catalogs,
      JobControl control,
      JobAttempt.Factory attempts,
      PhysicalClock clock,
      Runnable onSearch) {
    this.storage = storage;
    this.catalogs = catalogs;
    this.control = control;
    this.attempts = attempts;
    this.runners = control.runners();
    this.leaseDuration = runners.leaseDuration();
    this.clock = clock;
    this.onSearch = onSearch;
  }

  /// Starts the thread that resumes orphaned jobs and runs background maintenance. Never blocks.
  public void start() {
    Thread.ofVirtual().name("halcyon-sql-jobs").start(this::search);
  }

  private void search() {
    try {
      while (!closed.await(
          leaseDuration.toMillis() / SEARCHES * SystemClock.INSTANCE.slowdown(),
          TimeUnit.MILLISECONDS)) {
        searchOnce(onSearch);
        runners.searched();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void searchOnce(Runnable afterwards) {
    try {
      adoptOrphans();
      afterwards.run();
    } catch (HalcyonException | SqlError e) {
      log.atDebug()
          .addKeyValue("problem", e.getMessage())
          .log("jobs and unused keys could not be looked for");
    }
  }

  /// Starts the jobs that have no owner, without waiting for the next search. Never blocks.
  public void adoptOrphansSoon() {
    Thread.ofVirtual().name("halcyon-sql-jobs").start(() -> searchOnce(() -> {}));
  }

  /// Keeps a subscription's job from running until the result is closed and its lease has expired.
  /// Returns null if the job has ended.
  public @Nullable JobLease seize(int id) {
    return JobLease.seize(storage, leaseDuration, id);
  }

  /// Every process runs this, so jobs that have an owner cost it one read together.
  void adoptOrphans() {
    if (!storage.mayHave(JobStore.runsPrefix())) {
      return;
    }
    for (int id : storage.readSnapshot(Jobs::expired)) {
      JobLease lease =
          JobLease.takeOver(
              storage, leaseDuration, id, job -> isSchemaChange(job) || runners.canRun(job));
      if (lease != null && isSchemaChange(lease.job())) {
        runInBackground(lease);
      } else if (lease != null) {
        runners.start(lease);
      }
    }
  }

  private static boolean isSchemaChange(Job job) {
    return job.task() == null && job.subscription() == 0;
  }

  private static List<Integer> expired(StorageReads snapshot) {
    return JobStore.runs(snapshot).entrySet().stream()
        .filter(run -> run.getValue().isExpiredAt(snapshot.readTimestamp()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Runs a statement as a job, and returns when the job has succeeded.
  ///
  /// @param backfill the backfill plan that the statement has just produced
  /// @param session receives the sequence values that the job has drawn, even if it fails
  /// @param cancelled whether to cancel the job
  /// @throws SqlError if the job has not succeeded; 57P01 or 40003 if it still may
  public void run(
      Statement statement,
      BackfillPlan backfill,
      Job.Submitter submitter,
      WaitingSession session,
      BooleanSupplier cancelled) {
    TableDescriptor table = backfill.after();
    Outcome outcome =
        runToEnd(Printer.print(statement), table, backfill.tables(), submitter, cancelled);
    if (!outcome.drawn().isEmpty()) {
      List<SequenceDescriptor> owned = catalogs.current().sequencesOf(table.id());
      outcome.drawn().forEach(each -> session.onDrawn(committedId(each, owned), each.value()));
    }
    outcome.requireSuccess();
  }

  private static int committedId(DrawnValue drawn, List<SequenceDescriptor> owned) {
    return owned.stream()
        .filter(sequence -> sequence.positionKey() == drawn.position())
        .map(SequenceDescriptor::id)
        .findFirst()
        .orElse(drawn.sequence());
  }

  /// How a job or an attempt has ended.
  ///
  /// @param problem null if it has succeeded
  private record Outcome(@Nullable SqlError problem, List<DrawnValue> drawn) {
    void requireSuccess() {
      if (problem != null) {
        throw problem;
      }
    }
  }

  /// @param subject the object that the statement changes
  /// @param read the ids of the subject and of all tables whose rows the job depends on
  void run(
      String statement,
      Descriptor subject,
      Set<Integer> read,
      Job.Submitter submitter,
      BooleanSupplier cancelled) {
    runToEnd(statement, subject, read, submitter, cancelled).requireSuccess();
  }

  private Outcome runToEnd(
      String statement,
      Descriptor subject,
      Set<Integer> read,
      Job.Submitter submitter,
      BooleanSupplier cancelled) {
    JobLease lease = JobLease.ofNew(storage, leaseDuration, statement, subject, read, submitter);
    int id = lease.job().id();
    Outcome own = runJob(lease, cancelled);
    return own != null ? own : control.poll(id, () -> pollJob(id, cancelled));
  }

  /// Stores a job that no session waits for, and runs it on a new thread.
  ///
  /// @param backfill identifies the job's tables
  public void startInBackground(String statement, BackfillPlan backfill, Job.Submitter submitter) {
    runInBackground(
        JobLease.ofNew(
            storage, leaseDuration, statement, backfill.after(), backfill.tables(), submitter));
  }

  /// Stores a job that spreads a table, and runs it on a new thread. Returns false, without effect,
  /// if it is not the table's turn.
  ///
  /// @param name the table's qualified name
  public boolean startMove(
      TableDescriptor table, String name, TableMove move, Job.Submitter submitter) {
    JobLease lease =
        JobLease.ofMove(storage, leaseDuration, "SPREAD " + name, table, submitter, move);
    if (lease != null) {
      runInBackground(lease);
    }
    return lease != null;
  }

  private void runInBackground(JobLease lease) {
    Thread.ofVirtual()
        .name("halcyon-sql-job-" + lease.job().id())
        .start(() -> runJob(lease, () -> false));
  }

  /// Polls a job, and takes it over if its lease has expired. Returns null if it has not ended.
  private @Nullable Outcome pollJob(int id, BooleanSupplier cancelled) {
    if (cancelled.getAsBoolean()) {
      control.cancelForSubmitter(id);
    }
    Job.End end = control.endOf(id);
    if (end == null) {
      JobLease lease = JobLease.takeOver(storage, leaseDuration, id, Jobs::isSchemaChange);
      return lease == null ? null : runJob(lease, cancelled);
    }
    Job.StoredError problem = end.problem();
    return new Outcome(problem == null ? null : problem.error(), end.drawn());
  }

  /// Returns the error without its text if the text may quote pinned rows, because job records are
  /// not pinned.
  private Optional<SqlError> redacted(Job job, SqlError problem) {
    Job.InvolvedTables reach = job.reach();
    return reach == null || catalogs.current().tablespaces().groupsBehind(reach.read()).isEmpty()
        ? Optional.empty()
        : Optional.of(
            new SqlError(
                problem.sqlState(),
                "error %s; its text is not stored because the job reads a pinned table"
                    .formatted(problem.sqlState())));
  }

  /// Runs a job until it ends or must be taken over.
  ///
  /// @return null unless this attempt has ended the job. An error has its text, even if it was
  ///   stored without
  private @Nullable Outcome runJob(JobLease lease, BooleanSupplier cancelled) {
    Job job = lease.job();
    log.atInfo()
        .addKeyValue("job", job.id())
        .addKeyValue("table", job.table())
        .addKeyValue("rows", lease.run().rows())
        .log(job.resumed() == 0 ? "job begun" : "job taken over");
    try (lease) {
      Outcome outcome = attempt(lease, cancelled);
      SqlError problem = outcome.problem();
      boolean interrupted = problem != null && JobErrors.isTransient(problem);
      if (problem == null) {
        if (job.move() != null) {
          lease.removeRunRecord();
        }
      } else if (interrupted) {
        String trouble = redacted(job, problem).orElse(problem).message();
        lease.renew(_ -> lease.run().interruptedBy(trouble));
      } else {
        lease.fail(redacted(job, problem).orElse(problem), outcome.drawn());
      }
      // Do not log the message, which may quote rows.
      log.atInfo()
          .addKeyValue("job", job.id())
          .addKeyValue(
              "sqlstate", problem == null ? SqlState.SUCCESSFUL_COMPLETION : problem.sqlState())
          .log(interrupted ? "job interrupted" : "job ended");
      return interrupted ? null : outcome;
    } catch (JobLease.Lost | HalcyonException e) {
      log.atInfo()
          .addKeyValue("job", job.id())
          .addKeyValue("problem", e.getMessage())
          .log("job left to others");
      return null;
    }
  }

  private Outcome attempt(JobLease lease, BooleanSupplier cancelled) {
    LockWaitTimeout timeout = new LockWaitTimeout(clock, cancelled, 0);
    Runnable checkCancelled =
        () -> {
          if (isClosed()) {
            throw new JobLease.Lost();
          }
          timeout.requireUncancelled();
        };
    // The submitter's own thread is already charged to its login role.
    Tenant own = CurrentTenant.get();
    Tenant tenant = own.equals(Tenant.SYSTEM) ? lease.job().asker().tenant(catalogs.cached()) : own;
    try (var _ = CurrentTenant.enter(tenant);
        JobAttempt attempt = attempts.create(lease, checkCancelled)) {
      SqlError problem = errorOf(attempt);
      return new Outcome(problem, attempt.drawn());
    }
  }

  /// Runs an attempt, and returns null if the job has succeeded.
  private static @Nullable SqlError errorOf(JobAttempt attempt) {
    try {
      attempt.run();
      return null;
    } catch (SqlError e) {
      return e;
    } catch (HalcyonException e) {
      return JobErrors.of(e);
    }
  }

  private boolean isClosed() {
    return closed.getCount() == 0;
  }

  /// Stops running jobs, so that other processes take them over.
  @Override
  public void close() {
    closed.countDown();
    runners.close();
  }
}
