package io.halcyon.sql.engine.schemachange;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Placement;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.DatabaseClasses;
import io.halcyon.sql.catalog.store.Job;
import io.halcyon.sql.catalog.store.JobStore;
import io.halcyon.sql.catalog.store.PendingMoves;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.catalog.CatalogLeases;
import io.halcyon.sql.engine.catalog.LayoutCache;
import io.halcyon.sql.engine.catalog.SchemaChangeBarrier;
import io.halcyon.sql.engine.job.JobLease;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.lock.MovePause;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.table.backfill.BackfillPlan;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Commits the automatic move of a table, in attempts that follow {@link CutoverStep}
/// (docs/internals/colocation.md#the-cutover). It serves one job, and is owned by that job's
/// thread.
public final class MoveCutover {
  /// The time between two attempts grows to this many times the first.
  private static final int BACKOFFS_MAX = 60;

  /// The commit waits for that of other DDL for the pause's limit divided by this.
  private static final int VERSION_LOCK_PART = 20;

  private static final String OPEN_TRANSACTIONS = "transactions in its database stay open too long";
  private static final String OTHER_DDL = "a schema change is in progress";
  private static final String TOO_SLOW = "the cluster is too slow to switch within the pause";

  private final Storage storage;
  private final CatalogCache catalogs;
  private final CatalogLeases leases;
  private final PhysicalClock clock;
  private final Duration pauseMax;
  private final Duration backoff;
  private final Duration forceAfter;

  // Neither counts the attempts that other DDL has prevented.
  private int failures;
  private Duration waited = Duration.ZERO;

  /// @param pauseMax the longest time for which a brief attempt makes new transactions wait
  /// @param backoff the time between the first two attempts, which grows with each further one
  /// @param forceAfter the time after which the move no longer yields to open transactions
  public MoveCutover(
      Storage storage,
      CatalogCache catalogs,
      CatalogLeases leases,
      PhysicalClock clock,
      Duration pauseMax,
      Duration backoff,
      Duration forceAfter) {
    this.storage = storage;
    this.catalogs = catalogs;
    this.leases = leases;
    this.clock = clock;
    this.pauseMax = pauseMax;
    this.backoff = backoff;
    this.forceAfter = forceAfter;
  }

  /// Returns the plan of a move's job.
  ///
  /// @throws SqlError 57014 if the table is no longer one that spreads by itself
  static BackfillPlan plan(Job job, LayoutCache layouts) {
    CatalogSnapshot catalog = layouts.snapshot();
    int id = Objects.requireNonNull(job.reach()).changed();
    if (!(catalog.find(id) instanceof TableDescriptor table)
        || !table.colocated()
        || table.placement().mode() != Placement.Mode.AUTO) {
      throw new SqlError(
          SqlState.QUERY_CANCELED, "the table was dropped, or its placement altered");
    }
    // An object id stands for the spread storage id, which the backfill allocates.
    TableDescriptor spread = table.stored(id).withLastMove(job.move());
    return new BackfillPlan(
        layouts.layout(id), catalog.with(List.of(spread), List.of()), BackfillPlan.Rewrite.COPY);
  }

  /// Makes one attempt, and returns whether the job has succeeded. Otherwise it has backed off.
  ///
  /// @param save stores the job's progress; throws if the job is cancelled or its table has changed
  boolean tryCommit(JobLease lease, BackfillPlan plan, OnlineBackfill copy, Runnable save) {
    long since = clock.monotonicNanos();
    String obstacle = OTHER_DDL;
    if (!isUsedByOtherJob(plan)) {
      CutoverStep step = CutoverStep.of(failures + 1, waited.compareTo(forceAfter) >= 0);
      // Writers that outrun the copy would do so again during a brief attempt.
      boolean outrun = catchUp(lease, plan, copy, save);
      obstacle = commit(lease, plan, copy, outrun && !step.isLong() ? CutoverStep.DRAIN : step);
    }
    if (obstacle == null) {
      return true;
    }
    report(lease, plan, obstacle);
    for (int i = 0; i < Math.min(failures + 1, BACKOFFS_MAX); i++) {
      LockWaitTimeout.sleep(backoff);
      save.run();
    }
    if (!obstacle.equals(OTHER_DDL)) {
      failures++;
      waited = waited.plusNanos(clock.monotonicNanos() - since);
    }
    return false;
  }

  /// Brings the copy close to the present, and returns whether the writers had to be slowed.
  private boolean catchUp(JobLease lease, BackfillPlan plan, OnlineBackfill copy, Runnable save) {
    List<Integer> locks = CutoverStep.WRITERS.locks(plan.before().table(), plan.catalog());
    try (WriterThrottle throttle =
        new WriterThrottle(storage, () -> newBarrier(plan), locks, pauseMax)) {
      copy.catchUpWithin(
          stretchedPause().multipliedBy(2),
          gained -> {
            save.run();
            if (!gained) {
              throttle.start();
            }
            return lease.job().state() != Job.State.PAUSED;
          });
      return throttle.isStarted() && lease.job().state() != Job.State.PAUSED;
    }
  }

  private SchemaChangeBarrier newBarrier(BackfillPlan plan) {
    int database = plan.catalog().databaseOf(plan.before().table());
    return new SchemaChangeBarrier(
        storage, leases, clock, () -> false, DatabaseClasses.ofDatabase(database));
  }

  private Duration stretchedPause() {
    return Duration.ofNanos(clock.stretch(pauseMax.toNanos()));
  }

  /// Tells operators why the move waits, and lets the next table be copied.
  private void report(JobLease lease, BackfillPlan plan, String obstacle) {
    storage.update(transaction -> {
      Job job = lease.readOwnedJob(transaction);
      PendingMoves.put(
          transaction,
          new PendingMoves.Entry(
              plan.after().id(), Objects.requireNonNull(job.move()), job.id(), obstacle));
    });
  }

  /// The commit would make such a job start again.
  private boolean isUsedByOtherJob(BackfillPlan plan) {
    return storage.readSnapshot(snapshot ->
        JobStore.runs(snapshot).keySet().stream()
            .flatMap(id -> Stream.ofNullable(JobStore.job(snapshot, id)))
            .filter(job -> job.end() == null && job.move() == null)
            .map(job -> job.reach() == null ? Set.<Integer>of() : job.reach().read())
            .anyMatch(tables -> tables.contains(plan.after().id())));
  }

  /// Returns what has prevented the commit; null if nothing has.
  private @Nullable String commit(
      JobLease lease, BackfillPlan plan, OnlineBackfill copy, CutoverStep step) {
    try (SchemaChangeBarrier barrier = newBarrier(plan)) {
      barrier.fenceAndAwaitLeases(Duration.ZERO);
      if (!step.isLong()) {
        copy.catchUp();
      }
      Duration unit = stretchedPause();
      try (MovePause pause = MovePause.begin(storage, step.limit(unit))) {
        for (int lock : step.locks(plan.before().table(), plan.catalog())) {
          if (!pause.block(lock, step.waitFor(unit)) && step != CutoverStep.FORCE) {
            return OPEN_TRANSACTIONS;
          }
          if (step.isLong()) {
            copy.catchUp();
          }
        }
        copy.runLastRound(catalogs.now());
        if (step.isLong()) {
          // The commit must precede the expiry that the fence has now.
          barrier.fenceAndAwaitLeases(Duration.ZERO);
        }
        return publish(lease, plan, copy, barrier, pause);
      }
    }
  }

  private @Nullable String publish(
      JobLease lease,
      BackfillPlan plan,
      OnlineBackfill copy,
      SchemaChangeBarrier barrier,
      MovePause pause) {
    // This read keeps the commit above all copied keys, which feeds would otherwise show.
    var _ = catalogs.now();
    StorageTransaction transaction = storage.begin(TransactionMode.DEFAULT);
    try {
      transaction.lockTimeout(() -> pause.limit().toMillis() / VERSION_LOCK_PART);
      var _ = CatalogStore.lockVersion(transaction);
      CatalogSnapshot catalog = catalogs.snapshot(transaction).whole();
      Job job = lease.readOwnedJob(transaction);
      TableDescriptor planned = plan.before().table();
      if (job.state() == Job.State.PAUSED
          || !(catalog.find(planned.id()) instanceof TableDescriptor table)
          || !table.unversioned().equals(planned.unversioned())) {
        return OTHER_DDL;
      }
      int target = copy.completedIn(transaction, plan).storage();
      CatalogEdit edit = new CatalogEdit(catalog);
      edit.put(table.stored(target).copyOf(table).withLastMove(job.move()).next());
      if (barrier.cover(edit.classes(edit.affected()))) {
        barrier.fenceAndAwaitLeases(Duration.ZERO);
      }
      edit.write(transaction, storage.clusterVersion(), _ -> true);
      StorageIdAllocator.publish(transaction, target);
      StorageIdAllocator.drop(transaction, table);
      JobStore.end(transaction, job, copy.rows(), null);
      PendingMoves.remove(transaction, table.id());
      if (!pause.holdUntilClosed()) {
        return TOO_SLOW;
      }
      var _ = barrier.commit(transaction, Long.MAX_VALUE);
      return null;
    } catch (HalcyonException e) {
      return switch (e.failure()) {
        case Failure.LockNotAvailable _ -> OTHER_DDL;
        case Failure.MustRestart _, Failure.Conflicted _ -> "other transactions conflicted with it";
        default -> throw e;
      };
    } finally {
      transaction.rollback();
    }
  }
}
