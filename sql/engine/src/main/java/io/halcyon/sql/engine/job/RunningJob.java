package io.halcyon.sql.engine.job;

import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobProgress;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageTransaction;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// A job as its {@link JobRunner} sees it. Its state is that of the lease's last renewal.
/// Thread-safe.
///
/// @param <S> the specification record
public final class RunningJob<S> {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final JobLease lease;
  private final S specification;
  private final BooleanSupplier closing;
  private final boolean cleaningUp;

  /// Ends a call of the runner, but not the job.
  public static final class Stopped extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Stopped() {
      super("the job is paused or canceled, or has passed to another router", null, false, false);
    }
  }

  RunningJob(JobLease lease, S specification, BooleanSupplier closing, boolean cleaningUp) {
    this.lease = lease;
    this.specification = specification;
    this.closing = closing;
    this.cleaningUp = cleaningUp;
  }

  public int id() {
    return lease.job().id();
  }

  /// Returns the job's record. Its `owner` is new with each takeover.
  public Job job() {
    return lease.job();
  }

  public S specification() {
    return specification;
  }

  public JobLease lease() {
    return lease;
  }

  /// Returns the timestamp up to which no other process takes the job over; it grows.
  public long leasedUntil() {
    return lease.until();
  }

  /// Returns whether the lease is lost, the router is shutting down or has an obstacle, or the job
  /// is canceled.
  public boolean mustStop() {
    return lease.isLost() || closing.getAsBoolean() || (!cleaningUp && job().stopping() != null);
  }

  public boolean isPaused() {
    return job().state() == Job.State.PAUSED;
  }

  /// For a runner that gives up its resources during a pause.
  ///
  /// @throws Stopped if the job is paused or {@link #mustStop}
  public void requireRunning() {
    if (mustStop() || isPaused()) {
      throw new Stopped();
    }
  }

  /// For a runner that keeps its resources during a pause: blocks while the job is paused.
  ///
  /// @throws Stopped if it {@link #mustStop}
  public void awaitRunning() {
    while (!mustStop() && isPaused()) {
      lease.forgetSetbacks();
      LockWaitTimeout.sleep(POLL_INTERVAL);
    }
    if (mustStop()) {
      throw new Stopped();
    }
  }

  /// Waits for about a duration, but not if the job {@link #mustStop}.
  public void sleep(Duration time) {
    for (Duration left = time; left.isPositive() && !mustStop(); left = left.minus(POLL_INTERVAL)) {
      LockWaitTimeout.sleep(left.compareTo(POLL_INTERVAL) < 0 ? left : POLL_INTERVAL);
    }
  }

  /// Lets a transaction commit only if the job still has this owner and is not canceled. A pause or
  /// a resumption meanwhile is a conflict.
  ///
  /// @throws JobLease.Lost if it has another owner already
  /// @throws Stopped if it is canceled already, except during the cleanup
  public void fence(StorageReads transaction) {
    if (lease.readOwnedJob(transaction).stopping() != null && !cleaningUp) {
      throw new Stopped();
    }
  }

  /// Returns the stored progress.
  public JobProgress progress() {
    return lease.run().progressOrNone();
  }

  /// Stores the progress. If it has changed, the job's trouble and its count of interruptions are
  /// forgotten. Blocks.
  public void saveProgress(JobProgress progress) {
    saveProgressWith(_ -> progress);
  }

  /// Like {@link #saveProgress}, in one fenced transaction with other writes.
  public void saveProgressWith(Function<StorageTransaction, JobProgress> work) {
    lease.renew(transaction -> lease.run().withProgress(work.apply(transaction)));
  }

  /// Stores why the job makes no progress, for a runner that retries by itself. Blocks.
  public void reportTrouble(String trouble) {
    lease.renew(_ -> lease.run().interruptedBy(trouble));
  }

  /// Lets the job succeed if and only if a transaction commits, such as the one that publishes its
  /// result. The runner then returns.
  public void succeedIn(ReadsAndWrites transaction, JobProgress last) {
    fence(transaction);
    JobStore.end(transaction, lease.readOwnedJob(transaction), last, null);
    JobStore.removeRunWithEnd(transaction, id());
  }
}
