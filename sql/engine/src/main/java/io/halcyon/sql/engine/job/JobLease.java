package io.halcyon.sql.engine.job;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableMove;
import io.halcyon.sql.catalog.store.DrawnValue;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobKind;
import io.halcyon.sql.catalog.store.JobRun;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.catalog.store.JobTask;
import io.halcyon.sql.catalog.store.MoveSlots;
import io.halcyon.sql.catalog.store.PendingMoves;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.LeaseRenewer;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageTransaction;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The right to run a job until a timestamp. A background thread renews the lease, and thereby
/// notices that the job was paused or cancelled. No clock is trusted: the owner writes nothing
/// above the expiry timestamp, and no process takes over before it. Thread-safe.
public final class JobLease implements AutoCloseable {
  private static final int RENEWALS = 6;

  /// A job fails after this many takeovers without progress, because it may be what crashes its
  /// routers.
  private static final int SETBACKS_MAX = 10;

  private final Storage storage;
  private final Duration length;
  private final long owner;
  private final LeaseRenewer renewer = new LeaseRenewer();

  // The job and its run as last stored. Written under this object's lock.
  private volatile Job job;
  private volatile JobRun run;
  private volatile boolean lost;

  /// Signals that another process owns the job, or that the job has ended.
  public static final class Lost extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Lost() {
      super("the job's lease has passed to another process", null, false, false);
    }
  }

  private record LeasedJob(Job job, JobRun run) {}

  private JobLease(Storage storage, Duration length, LeasedJob held) {
    this.storage = storage;
    this.length = length;
    this.owner = held.job().owner();
    this.job = held.job();
    this.run = held.run();
  }

  /// Stores a new job, and returns its lease.
  public static JobLease ofNew(
      Storage storage,
      Duration length,
      String statement,
      Descriptor subject,
      Set<Integer> read,
      Job.Submitter submitter) {
    LeasedJob held =
        storage.transact(transaction -> {
          Job job =
              Job.ofSchemaChange(
                  JobStore.allocateId(transaction),
                  statement,
                  subject.name(),
                  new Job.InvolvedTables(subject.id(), read),
                  submitter,
                  null).takenOverBy(Randomness.identity());
          JobStore.put(transaction, job);
          return new LeasedJob(job, leased(transaction, job, JobRun.FIRST, length));
        });
    return new JobLease(storage, length, held).startRenewing();
  }

  /// Stores the job of an automatic move, and returns its lease; null if it is not the table's
  /// turn.
  public static @Nullable JobLease ofMove(
      Storage storage,
      Duration length,
      String statement,
      TableDescriptor table,
      Job.Submitter submitter,
      TableMove move) {
    return storage
        .<Optional<LeasedJob>>transact(transaction -> {
          MoveSlots slots = new MoveSlots(PendingMoves.all(transaction), transaction);
          if (!slots.tryTake(table.id(), submitter.databaseId())) {
            return Optional.empty();
          }
          Job job =
              Job.ofSchemaChange(
                  JobStore.allocateId(transaction),
                  statement,
                  table.name(),
                  new Job.InvolvedTables(table.id(), Set.of(table.id())),
                  submitter,
                  move).takenOverBy(Randomness.identity());
          JobStore.put(transaction, job);
          PendingMoves.put(transaction, new PendingMoves.Entry(table.id(), move, job.id(), ""));
          return Optional.of(new LeasedJob(job, leased(transaction, job, JobRun.FIRST, length)));
        })
        .map(held -> new JobLease(storage, length, held).startRenewing())
        .orElse(null);
  }

  /// Takes over a job whose lease has expired. Returns null if the lease is valid, the job has
  /// ended, or this process cannot run it.
  public static @Nullable JobLease takeOver(
      Storage storage, Duration length, int id, Predicate<Job> runnable) {
    return storage
        .transact(transaction -> takeOver(transaction, length, id, runnable))
        .map(held -> new JobLease(storage, length, held).startRenewing())
        .orElse(null);
  }

  private static Optional<LeasedJob> takeOver(
      ReadsAndWrites transaction, Duration length, int id, Predicate<Job> runnable) {
    Job job = JobStore.job(transaction, id);
    JobRun run = JobStore.run(transaction, id);
    if (run == null || !run.isExpiredAt(transaction.readTimestamp())) {
      return Optional.empty();
    }
    if (job != null && job.end() == null) {
      if (!runnable.test(job)) {
        return Optional.empty();
      }
      SqlError fatal = errorOfTakeover(job, run);
      if (fatal == null || job.task() != null) {
        Job taken = (fatal == null ? job : job.stoppingWith(fatal)).takenOverBy(Randomness.identity());
        JobStore.put(transaction, taken);
        return Optional.of(
            new LeasedJob(taken, leased(transaction, taken, run.afterTakeover(), length)));
      }
      JobStore.end(transaction, job, run.rows(), run.drawn(), fatal);
    }
    JobStore.removeRun(transaction, id);
    return Optional.empty();
  }

  /// Returns the error with which a job fails instead of being continued; null if it continues.
  private static @Nullable SqlError errorOfTakeover(Job job, JobRun run) {
    JobTask task = job.task();
    return switch (task == null ? JobKind.Lifetime.FINITE : task.lifetime()) {
      case CONTINUOUS -> null;
      case NEVER_ADOPTED -> job.owner() == 0 ? null : outcomeUnknown(job.id());
      case FINITE ->
          run.setbacks() < SETBACKS_MAX
              ? null
              : new SqlError(
                      SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                      "%s job %d was interrupted repeatedly without making progress"
                          .formatted(job.kind(), job.id()))
                  .withDetail(run.trouble())
                  .withHint("No changes were applied. Run halcyon doctor, then retry the statement.");
    };
  }

  static SqlError outcomeUnknown(int id) {
    return new SqlError(
        SqlState.STATEMENT_COMPLETION_UNKNOWN,
        "job %d was interrupted, and its outcome is unknown".formatted(id));
  }

  /// Takes over a job whether or not its lease has expired; null if it has ended. Only safe for a
  /// job that reads its owner in every transaction that writes, as a subscription's does.
  public static @Nullable JobLease seize(Storage storage, Duration length, int id) {
    return storage
        .transact(transaction ->
            Optional.ofNullable(JobStore.job(transaction, id))
                .filter(job -> job.end() == null)
                .map(job -> {
                  Job taken = job.takenOverBy(Randomness.identity());
                  JobStore.put(transaction, taken);
                  return new LeasedJob(taken, leased(transaction, taken, JobRun.FIRST, length));
                }))
        .map(held -> new JobLease(storage, length, held).startRenewing())
        .orElse(null);
  }

  private static JobRun leased(ReadsAndWrites transaction, Job job, JobRun run, Duration length) {
    JobRun leased =
        run.leasedUntil(transaction.readTimestamp() + HlcTimestamp.packMillis(length.toMillis()));
    JobStore.putRun(transaction, job.id(), leased);
    return leased;
  }

  private JobLease startRenewing() {
    renewer.start("sql-job-lease", length.dividedBy(RENEWALS), _ -> !lost && renewIfOwned());
    return this;
  }

  private boolean renewIfOwned() {
    try {
      renew(_ -> run);
      return true;
    } catch (Lost _) {
      return false; // the owner polls for the loss
    }
  }

  public Job job() {
    return job;
  }

  public JobRun run() {
    return run;
  }

  /// Returns the greatest timestamp at which the owner may write.
  public long until() {
    return run.until();
  }

  /// Returns whether the lease is known to be lost.
  public boolean isLost() {
    return lost;
  }

  /// @throws Lost if the lease is known to be lost
  public void requireHeld() {
    if (lost) {
      throw new Lost();
    }
  }

  /// Reads the job in a transaction, which then commits only if the job is unchanged.
  ///
  /// @throws Lost if the stored job has another owner or has ended
  public Job readOwnedJob(StorageReads transaction) {
    Job stored = JobStore.job(transaction, job.id());
    if (stored == null || stored.owner() != owner || stored.end() != null) {
      lost = true;
      throw new Lost();
    }
    return stored;
  }

  /// Renews the lease and stores the job's progress.
  ///
  /// @param next returns the progress, in the transaction that stores it
  /// @throws Lost if the lease is already lost
  public synchronized void renew(Function<StorageTransaction, JobRun> next) {
    LeasedJob held =
        storage.transact(transaction -> {
          Job stored = readOwnedJob(transaction);
          return new LeasedJob(
              stored, leased(transaction, stored, next.apply(transaction), length));
        });
    job = held.job();
    run = held.run();
  }

  /// Renews the lease early, and thereby reads the job's state. Never blocks.
  void renewSoon() {
    renewer.renewSoon();
  }

  /// Returns whether the job has been interrupted too often without progress.
  boolean isStuck() {
    return run.setbacks() >= SETBACKS_MAX;
  }

  /// Records that the job has made progress since its last takeover.
  public void forgetSetbacks() {
    if (run.setbacks() > 0) {
      renew(_ -> run.withoutSetbacks());
    }
  }

  /// Marks the job as succeeded if a condition holds in the same transaction, and returns whether
  /// it did.
  public synchronized boolean succeedIf(Predicate<StorageTransaction> done) {
    return storage.transact(transaction -> {
      Job stored = readOwnedJob(transaction);
      boolean ends = done.test(transaction);
      if (ends) {
        if (stored.task() == null) {
          JobStore.end(transaction, stored, run.rows(), null);
        } else {
          JobStore.end(transaction, stored, run.progressOrNone(), null);
        }
        JobStore.removeRun(transaction, stored.id());
      }
      return ends;
    });
  }

  /// Lets another process take over at once. Only safe for a job that can be {@linkplain #seize
  /// seized}.
  public synchronized void release() {
    close();
    storage.update(transaction ->
        JobStore.putRun(transaction, readOwnedJob(transaction).id(), run.released()));
  }

  /// Marks the job as failed; its changes have no effect.
  ///
  /// @throws Lost if the lease is already lost
  public synchronized void fail(SqlError problem, List<DrawnValue> drawn) {
    storage.update(transaction -> {
      JobStore.end(transaction, readOwnedJob(transaction), run.rows(), drawn, problem);
      JobStore.removeRun(transaction, job.id());
    });
  }

  /// Lets the job fail: after its cleanup if it has a task, and otherwise at once.
  synchronized void stop(SqlError problem) {
    if (job.task() == null) {
      fail(problem, List.of());
      lost = true;
      return;
    }
    job =
        storage.transact(transaction -> {
          Job stopping = readOwnedJob(transaction).stoppingWith(problem);
          JobStore.put(transaction, stopping);
          return stopping;
        });
  }

  /// Ends a job that has cleaned up, and returns its error.
  synchronized Job.StoredError endStopped() {
    return storage.transact(transaction -> {
      Job stored = readOwnedJob(transaction);
      Job.StoredError problem = Objects.requireNonNull(stored.stopping());
      JobStore.end(transaction, stored, run.progressOrNone(), problem.error());
      JobStore.removeRun(transaction, stored.id());
      return problem;
    });
  }

  /// Removes the run record after a move has succeeded.
  public synchronized void removeRunRecord() {
    storage.update(transaction -> JobStore.removeRun(transaction, job.id()));
  }

  /// Stops renewing and lets the lease expire, because writes sent under it may arrive until then.
  @Override
  public void close() {
    renewer.close();
  }
}
