package io.halcyon.sql.engine.schemachange;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.JobRun;
import io.halcyon.sql.catalog.store.StorageCharge;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.storage.CommitConditions;
import io.halcyon.sql.storage.KeyWatch;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.table.backfill.BackfillPlan;
import io.halcyon.sql.table.backfill.ShadowBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Backfills a shadow table or index while other transactions continue to write to the table
/// (docs/adr/0050).
///
/// The table is read in key order, in *runs*. The rows of a run come from one snapshot, and their
/// entries are sorted and loaded together. Meanwhile the keys of changed rows are collected, and
/// catch-up rounds after each run bring the finished part to a later snapshot. The invariant
/// between runs is that *the shadow data reflects the rows before `next` as of `at`*. Writers are
/// blocked only from the last round until the commit. The commit validates that nothing was written
/// after that round, so a lost metadata lock costs a restart and never an index entry.
///
/// The rounds are those of "side-file" builds: Mohan and Narang, *Algorithms for Creating Indexes
/// for Very Large Tables Without Quiescing Updates*, 1992, section 3; the side-file is the shards'
/// MVCC history. Owned by one thread.
final class OnlineBackfill implements AutoCloseable {
  /// Catching up stops when a round has at most this many changed rows.
  private static final int ROWS_OF_LAST_ROUND = 200;

  /// Beyond this many rows, a scan for changes would cost much, and the wait for a watch little.
  private static final int ROWS_OF_QUICK_SCAN = 500_000;

  /// How often a throttled backfill checks for cancellation while it sleeps.
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /// Shards have already resolved a timestamp this old, so a round up to it does not wait.
  private static final long LAG = HlcTimestamp.packMillis(1_000);

  /// How often progress is reported within a run.
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

  /// The job that a backfill belongs to.
  interface Owner {

    /// The owner of a backfill that cannot be resumed.
    Owner NONE =
        new Owner() {
          @Override
          public void save() {}

          @Override
          public boolean isPaused() {
            return false;
          }
        };

    /// Stores the backfill's {@link #checkpoint}.
    void save();

    boolean isPaused();

    /// Returns whether the owner runs the rounds after the last run, under its own control.
    default boolean catchesUpAtEnd() {
      return false;
    }
  }

  private final Storage storage;
  private final PhysicalClock clock;
  private final LongSupplier present;
  private final LongSupplier estimatedRows;
  private final List<Integer> shadowIds;
  private final Runnable checkCancelled;
  private final ShadowBuilder shadow;
  private final KeyWatch changedKeys;
  private final BackfillThrottle throttle;
  private final StorageCharge charge;

  /// The first key that is still to be read; null when the whole table has been read.
  private byte @Nullable [] next;

  private long at;
  private long rows;
  private boolean consistent = true;

  /// Whether a watched key is known to have changed, so that later rounds expect changes too.
  private boolean hasWriters;

  /// A timestamp above the last large load. A load can make its shards scan another range to tell
  /// whether that has changed since an earlier timestamp.
  private long largeLoadAt;

  /// The rows from `next` on that the current run has read, here or at an earlier owner.
  private long rowsOfRun;

  /// The timestamp of the last checkpoint before any entry of the current run was written.
  private long shadowAt;

  private boolean runMayBeWritten;
  private long reportDueNanos;

  /// See {@link Backfills#startOnline}.
  ///
  /// @param present supplies a timestamp at which all acknowledged writes are visible
  /// @param estimatedRows supplies the table's size, for the progress report
  OnlineBackfill(
      Storage storage,
      PhysicalClock clock,
      LongSupplier present,
      LongSupplier estimatedRows,
      List<Integer> shadowIds,
      ShadowBuilder shadow,
      BackfillThrottle throttle,
      StorageCharge charge,
      JobRun.@Nullable Checkpoint from,
      Runnable checkCancelled) {
    this.storage = storage;
    this.clock = clock;
    this.present = present;
    this.estimatedRows = estimatedRows;
    this.shadowIds = shadowIds;
    this.shadow = shadow;
    this.throttle = throttle;
    this.charge = charge;
    this.checkCancelled = checkCancelled;
    this.reportDueNanos = clock.monotonicNanos() + PROGRESS_INTERVAL.toNanos();
    if (from == null) {
      this.next = shadow.source().start();
      this.at = present.getAsLong();
    } else {
      this.next = from.next();
      this.at = from.rowsAt();
      this.rows = from.rows();
      if (from.rowsOfRun() > 0 && shadow.isRepeatable()) {
        this.rowsOfRun = from.rowsOfRun();
        this.shadowAt = from.draftsAt();
        this.runMayBeWritten = true;
        shadow.repeatRun(shadowAt);
      } else {
        shadow.rollBack(from.draftsAt(), present);
      }
    }
    this.changedKeys =
        storage.watch(shadow.watchedRanges().stream().map(KeyRange::start).toList(), at);
  }

  boolean hasMoreRuns() {
    return next != null;
  }

  /// Returns false if a step has failed halfway. The backfill can then only resume from a
  /// checkpoint.
  boolean isConsistent() {
    return consistent;
  }

  long rows() {
    return rows;
  }

  /// Returns whether an earlier owner's run has to be repeated before anything else.
  boolean hasInterruptedRun() {
    return rowsOfRun > 0;
  }

  /// Backfills the next run, and catches up to shortly before its end. Then sleeps if the session
  /// has set a rate limit.
  void backfillNextRun(Owner owner) {
    long since = clock.monotonicNanos();
    consistent = false;
    // The open snapshot protects the history from `at` on, which the catch-up needs too.
    long taken = storage.readSnapshotAt(at, snapshot -> new Run(owner, snapshot).backfill());
    consistent = true;
    if (!hasMoreRuns() && shadow.hasEntries() && rows > ROWS_OF_QUICK_SCAN) {
      largeLoadAt = present.getAsLong();
    }
    // A checkpoint of a short backfill would save less than it costs.
    boolean isShort =
        taken == rows
            && !hasMoreRuns()
            && clock.monotonicNanos() - since < PROGRESS_INTERVAL.toNanos();
    if (!isShort || owner.catchesUpAtEnd()) {
      // Another owner repeats a run only if no catch-up has followed it.
      owner.save();
    }
    if (hasMoreRuns() || !owner.catchesUpAtEnd()) {
      var _ = catchUpTo(present.getAsLong() - LAG, () -> reportIfDue(owner));
    }
    if (hasMoreRuns()) {
      sleep(throttle.pauseAfter(taken, Duration.ofNanos(clock.monotonicNanos() - since)));
    }
  }

  /// Reads, sorts and writes the rows from `next` on, until there are enough.
  private final class Run {
    private final Owner owner;
    private final StorageTransaction snapshot;
    private final long since = clock.monotonicNanos();
    private long read;

    Run(Owner owner, StorageTransaction snapshot) {
      this.owner = owner;
      this.snapshot = snapshot;
    }

    /// Returns the number of rows.
    long backfill() {
      byte[] end =
          shadow.readRun(
              snapshot,
              Objects.requireNonNull(next),
              throttle.pageRows(),
              this::hasEnough,
              this::count);
      if (shadow.hasEntries() && rows > 0) {
        // Another owner must know how far this run may have been written. It abandons a first run.
        owner.save();
      }
      runMayBeWritten = true;
      shadow.writeRun(snapshot, () -> reportIfDue(owner));
      runMayBeWritten = false;
      rowsOfRun = 0;
      rows += read;
      next = end;
      return read;
    }

    private void count(int added) {
      read += added;
      rowsOfRun = Math.max(rowsOfRun, read);
      reportIfDue(owner);
    }

    private boolean hasEnough() {
      if (read < rowsOfRun) {
        if (shadow.isOverfull()) {
          throw new HalcyonException(
              new Failure.OutOfRange("this router has no room to repeat the interrupted run"));
        }
        return false;
      }
      Duration took = Duration.ofNanos(clock.monotonicNanos() - since);
      return shadow.isFull()
          || owner.isPaused()
          || throttle.endsRun(read, took, shadow.hasEntries());
    }
  }

  /// Saving also renews the shadow storage ids.
  void reportIfDue(Owner owner) {
    checkCancelled.run();
    if (clock.monotonicNanos() - reportDueNanos >= 0) {
      owner.save();
      reportDueNanos = clock.monotonicNanos() + PROGRESS_INTERVAL.toNanos();
    }
  }

  private void sleep(Duration time) {
    for (Duration left = time; left.isPositive(); left = left.minus(POLL_INTERVAL)) {
      checkCancelled.run();
      LockWaitTimeout.sleep(left.compareTo(POLL_INTERVAL) < 0 ? left : POLL_INTERVAL);
    }
  }

  /// Runs catch-up rounds for as long as they get smaller.
  void catchUp() {
    long before = Long.MAX_VALUE;
    for (long moved = catchUpTo(present.getAsLong());
        moved > ROWS_OF_LAST_ROUND && moved < before;
        moved = catchUpTo(present.getAsLong())) {
      before = moved;
    }
  }

  /// Runs catch-up rounds until one is small, or ends within `lagMax` of the present. That may
  /// never happen unless the caller slows the writers.
  ///
  /// @param goOn told after each other round whether it has cut the lag by a quarter; ends the
  ///   rounds by returning false
  void catchUpWithin(Duration lagMax, Predicate<Boolean> goOn) {
    for (long now = present.getAsLong(); at < now; ) {
      long lagBefore = now - at;
      boolean small = runRound(now) <= ROWS_OF_LAST_ROUND;
      now = present.getAsLong();
      if (small
          || now - at <= HlcTimestamp.packMillis(lagMax.toMillis())
          || !goOn.test(now - at <= lagBefore / 4 * 3)) {
        return;
      }
    }
  }

  /// Brings the shadow data to a recent timestamp or a later one. Returns the number of changed
  /// rows.
  ///
  /// The watch reports a timestamp only once the shards have closed it, which takes a tenth of a
  /// second or more. The last rounds of a table without writers do not wait for that.
  private long catchUpTo(long timestamp) {
    if (at < timestamp && at >= largeLoadAt && !hasMoreRuns() && !hasWriters) {
      checkCancelled.run();
      hasWriters =
          !storage.readSnapshotAt(
              at, _ -> storage.isUnchanged(shadow.watchedRanges(), at, timestamp));
      at = hasWriters ? at : timestamp;
    }
    return catchUpTo(timestamp, () -> {});
  }

  private long catchUpTo(long timestamp, Runnable afterRound) {
    long moved = 0;
    while (at < timestamp) {
      moved += runRound(timestamp);
      afterRound.run();
    }
    return moved;
  }

  /// Runs one round towards a timestamp, and returns the number of changed rows.
  private int runRound(long timestamp) {
    KeyRange all = shadow.source();
    KeyRange done = next == null ? all : new KeyRange(all.start(), next, null);
    consistent = false;
    // The open snapshot protects the history that the watch reads.
    KeyWatch.Round round =
        storage.readSnapshotAt(
            at,
            before -> {
              KeyWatch.Round changes = changedKeys.next(timestamp, checkCancelled);
              // The watch may be behind a timestamp that was reached without it.
              long upTo = Math.max(at, changes.upTo());
              shadow.catchUp(done, changes.keys(), before, upTo);
              return new KeyWatch.Round(changes.keys(), upTo);
            });
    at = round.upTo();
    hasWriters |= !round.keys().isEmpty();
    consistent = true;
    return round.keys().size();
  }

  /// Returns a checkpoint from which another process can resume.
  ///
  /// @param now a timestamp above all writes so far and below all future ones
  JobRun.Checkpoint checkpoint(String digest, long now) {
    if (!runMayBeWritten) {
      shadowAt = now;
    }
    return new JobRun.Checkpoint(
        digest, shadowIds, shadowAt, next, at, rows, estimatedRows.getAsLong(), rowsOfRun);
  }

  /// Keeps the shadow storage ids alive for as long as a transaction lasts.
  void attachTo(EngineTransaction transaction) {
    shadowIds.forEach(transaction.shadowStorage()::add);
  }

  /// Runs the last round, and points a transaction's catalog to the shadow data.
  ///
  /// @param transaction holds exclusive metadata locks on the tables, and has just run the
  ///   statement
  /// @param finalPlan the backfill plan that this run of the statement produced
  void finish(EngineTransaction transaction, BackfillPlan finalPlan) {
    runLastRound(transaction.storage().readTimestamp());
    charge.require();
    TableDescriptor table = completedIn(transaction.storage(), finalPlan);
    transaction.edit().put(table);
    transaction.catalogChanged();
    attachTo(transaction);
    transaction.storages().onGrowth(table, charge.handOver());
    if (finalPlan.rewrite() != null) {
      transaction.tableModifier().recordBulkLoad(table, rows);
    }
    transaction.catalog().advanceSnapshot();
  }

  /// Catches up with the writers, which are blocked from a timestamp on.
  void runLastRound(long timestamp) {
    var _ = catchUpTo(timestamp);
  }

  /// Returns the table with the shadow data, and makes a transaction fail if a write has followed
  /// the last round.
  TableDescriptor completedIn(CommitConditions transaction, BackfillPlan finalPlan) {
    shadow.watchedRanges().forEach(range -> transaction.assumeUnchanged(range, at));
    return finalPlan.storedUnder(shadowIds);
  }

  List<Integer> shadowIds() {
    return shadowIds;
  }

  @Override
  public void close() {
    charge.close();
    changedKeys.close();
    shadow.close();
  }
}
