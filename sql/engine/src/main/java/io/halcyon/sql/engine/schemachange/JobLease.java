package io.halcyon.sql.engine.schemachange;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableMove;
import io.halcyon.sql.catalog.store.DrawnValue;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobRun;
import io.halcyon.sql.catalog.store.JobStore;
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

    Lost() {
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
  static JobLease ofNew(
      Storage storage,
      Duration length,
      String statement,
      Descriptor subject,
      Set<Integer> read,
      Job.Submitter submitter) {
    LeasedJob held =
        storage.transact(transaction -> {
          Job job =
              new Job(
                  JobStore.allocateId(transaction),
                  statement,
                  subject.name(),
                  new Job.InvolvedTables(subject.id(), read),
                  submitter,
                  Job.State.RUNNING,
                  Randomness.identity(),
                  0,
                  null,
                  0,
                  null);
          JobStore.put(transaction, job);
          return new LeasedJob(job, leased(transaction, job, JobRun.FIRST, length));
        });
    return new JobLease(storage, length, held).startRenewing();
  }

  /// Stores the job of an automatic move, and returns its lease; null if it is not the table's
  /// turn.
  static @Nullable JobLease ofMove(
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
              new Job(
                  JobStore.allocateId(transaction),
                  statement,
                  table.name(),
                  new Job.InvolvedTables(table.id(), Set.of(table.id())),
                  submitter,
                  Job.State.RUNNING,
                  Randomness.identity(),
                  0,
                  null,
                  0,
                  move);
          JobStore.put(transaction, job);
          PendingMoves.put(transaction, new PendingMoves.Entry(table.id(), move, job.id(), ""));
          return Optional.of(new LeasedJob(job, leased(transaction, job, JobRun.FIRST, length)));
        })
        .map(held -> new JobLease(storage, length, held).startRenewing())
        .orElse(null);
  }

  /// Takes over a job whose lease has expired. Returns null if the lease is valid or the job has
  /// ended.
  static @Nullable JobLease takeOver(Storage storage, Duration length, int id) {
    return storage
        .transact(transaction -> takeOver(transaction, length, id))
        .map(held -> new JobLease(storage, length, held).startRenewing())
        .orElse(null);
  }

  private static Optional<LeasedJob> takeOver(ReadsAndWrites transaction, Duration length, int id) {
    Job job = JobStore.job(transaction, id);
    JobRun run = JobStore.run(transaction, id);
    if (run == null || !run.isExpiredAt(transaction.readTimestamp())) {
      return Optional.empty();
    }
    if (job != null && job.end() == null) {
      if (run.setbacks() < SETBACKS_MAX) {
        Job taken = job.takenOverBy(Randomness.identity());
        JobStore.put(transaction, taken);
        return Optional.of(
            new LeasedJob(taken, leased(transaction, taken, run.afterTakeover(), length)));
      }
      SqlError stuck =
          new SqlError(
                  SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                  "%s job %d was interrupted repeatedly without making progress"
                      .formatted(job.subscription() == 0 ? "schema change" : "subscription", id))
              .withDetail(run.trouble())
              .withHint("No changes were applied. Run halcyon doctor, then retry the statement.");
      JobStore.end(transaction, job, run.rows(), run.drawn(), stuck);
    }
    JobStore.removeRun(transaction, id);
    return Optional.empty();
  }

  /// Takes over a job whether or not its lease has expired; null if it has ended. Only safe for a
  /// job that reads its owner in every transaction that writes, as a subscription's does.
  static @Nullable JobLease seize(Storage storage, Duration length, int id) {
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

  JobRun run() {
    return run;
  }

  /// Returns the greatest timestamp at which the owner may write.
  long until() {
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
  synchronized void renew(Function<StorageTransaction, JobRun> next) {
    LeasedJob held =
        storage.transact(transaction -> {
          Job stored = readOwnedJob(transaction);
          return new LeasedJob(
              stored, leased(transaction, stored, next.apply(transaction), length));
        });
    job = held.job();
    run = held.run();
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
        JobStore.end(transaction, stored, run.rows(), null);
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
        JobStore.putRun(transaction, readOwnedJob(transaction).id(), run.leasedUntil(0)));
  }

  /// Marks the job as failed; its changes have no effect.
  ///
  /// @throws Lost if the lease is already lost
  synchronized void fail(SqlError problem, List<DrawnValue> drawn) {
    storage.update(transaction -> {
      JobStore.end(transaction, readOwnedJob(transaction), run.rows(), drawn, problem);
      JobStore.removeRun(transaction, job.id());
    });
  }

  /// Removes the run record after a move has succeeded.
  synchronized void removeRunRecord() {
    storage.update(transaction -> JobStore.removeRun(transaction, job.id()));
  }

  /// Stops renewing and lets the lease expire, because writes sent under it may arrive until then.
  @Override
  public void close() {
    renewer.close();
  }
}
