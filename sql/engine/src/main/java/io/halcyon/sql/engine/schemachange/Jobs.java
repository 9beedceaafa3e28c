package io.halcyon.sql.engine.schemachange;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableMove;
import io.halcyon.sql.catalog.store.DrawnValue;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.transaction.SqlFailureTranslator;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.table.backfill.BackfillPlan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs schema change jobs: DDL that processes many rows and outlasts transactions, sessions and
/// processes (docs/adr/0050). The submitting session runs its job for as long as it can, and waits
/// for the end even if another process takes over. Every process periodically looks for jobs with
/// expired leases.
///
/// Thread-safe.
public final class Jobs implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Jobs.class);

  /// The interval at which a session polls its job, and the limit on consecutive failed polls.
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private static final int FAILED_POLLS_MAX = 5;

  /// How many times per lease duration each process looks for orphaned jobs.
  private static final int SEARCHES = 3;

  /// How long a closing process waits for its subscriptions to release their jobs.
  private static final Duration RELEASE_WAIT = Duration.ofSeconds(2);

  private final Storage storage;
  private final CatalogCache catalogs;
  private final JobControl control;
  private final JobAttempt.Factory attempts;
  private final BiConsumer<JobLease, BooleanSupplier> subscriptions;
  private final Duration leaseDuration;
  private final PhysicalClock clock;
  private final Runnable onSearch;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Set<Thread> subscriptionThreads = ConcurrentHashMap.newKeySet();

  /// @param subscriptions runs the job of a subscription, given whether the process is closing
  /// @param onSearch runs after each search for orphaned jobs, on the same thread
  public Jobs(
      Storage storage,
      CatalogCache catalogs,
      JobControl control,
      JobAttempt.Factory attempts,
      BiConsumer<JobLease, BooleanSupplier> subscriptions,
      Duration leaseDuration,
      PhysicalClock clock,
      Runnable onSearch) {
    this.storage = storage;
    this.catalogs = catalogs;
    this.control = control;
    this.attempts = attempts;
    this.subscriptions = subscriptions;
    this.leaseDuration = leaseDuration;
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
      JobLease lease = JobLease.takeOver(storage, leaseDuration, id);
      if (lease != null) {
        runInBackground(lease);
      }
    }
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
    if (own != null) {
      return own;
    }
    for (int failed = 0; ; LockWaitTimeout.sleep(POLL_INTERVAL)) {
      if (isClosed()) {
        throw continuesInBackground(id, SqlState.ADMIN_SHUTDOWN, "the router is shutting down");
      }
      try {
        Outcome polled = pollJob(id, cancelled);
        if (polled != null) {
          return polled;
        }
        failed = 0;
      } catch (HalcyonException e) {
        boolean conflicted =
            SqlFailureTranslator.toSqlError(e).sqlState().equals(SqlState.SERIALIZATION_FAILURE);
        if (!conflicted && ++failed == FAILED_POLLS_MAX) {
          throw continuesInBackground(
              id, SqlState.STATEMENT_COMPLETION_UNKNOWN, e.failure().message());
        }
      }
    }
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

  private static SqlError continuesInBackground(int id, String state, String why) {
    return new SqlError(state, "job %d continues in the background: %s".formatted(id, why))
        .withHint("SHOW JOBS shows its progress; CANCEL JOB %d cancels it.".formatted(id));
  }

  /// Polls a job, and takes it over if its lease has expired. Returns null if it has not ended.
  private @Nullable Outcome pollJob(int id, BooleanSupplier cancelled) {
    if (cancelled.getAsBoolean()) {
      control.cancelForSubmitter(id);
    }
    Job.End end = control.endOf(id);
    if (end == null) {
      JobLease lease = JobLease.takeOver(storage, leaseDuration, id);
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
      if (job.subscription() != 0) {
        runSubscription(lease);
        return null;
      }
      Outcome outcome = attempt(lease, cancelled);
      SqlError problem = outcome.problem();
      boolean interrupted = problem != null && isTransient(problem);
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

  private void runSubscription(JobLease lease) {
    subscriptionThreads.add(Thread.currentThread());
    try {
      subscriptions.accept(lease, this::isClosed);
    } finally {
      subscriptionThreads.remove(Thread.currentThread());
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
    try (JobAttempt attempt = attempts.create(lease, checkCancelled)) {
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
      boolean late =
          e.failure() instanceof Failure.TxnEnded
              || e.failure() instanceof Failure.DeadlineExceeded
              || e.failure() instanceof Failure.RetryWindowPassed
              || e.failure() instanceof Failure.ClockSkew;
      return late
          ? new SqlError(SqlState.CANNOT_CONNECT_NOW, e.failure().message())
          : SqlFailureTranslator.toSqlError(e);
    }
  }

  /// Returns whether an error is transient: caused by the cluster, not by the statement.
  static boolean isTransient(SqlError problem) {
    return problem.sqlState().startsWith("40")
        || problem.sqlState().equals(SqlState.CANNOT_CONNECT_NOW)
        || problem.sqlState().equals(SqlState.INSUFFICIENT_RESOURCES);
  }

  private boolean isClosed() {
    return closed.getCount() == 0;
  }

  /// Stops running jobs, so that other processes take them over. Waits briefly for the jobs of
  /// subscriptions, whose next owners then need not wait for the leases to expire.
  @Override
  public void close() {
    closed.countDown();
    long end = SystemClock.INSTANCE.monotonicNanos() + RELEASE_WAIT.toNanos();
    try {
      for (Thread thread : subscriptionThreads) {
        var _ = thread.join(Duration.ofNanos(end - SystemClock.INSTANCE.monotonicNanos()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
