package io.halcyon.sql.engine.schemachange;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.JobRun;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.engine.lock.LockWaitTimeout;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.storage.KeyWatch;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.table.backfill.BackfillPlan;
import io.halcyon.sql.table.backfill.BackfillRowProcessor;
import io.halcyon.sql.table.backfill.ShadowStorageBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Backfills a shadow table or index while other transactions continue to write to the table
/// (docs/adr/0050).
///
/// The table is read in chunks, in key order. Meanwhile the keys of changed rows are collected, and
/// each catch-up round brings the finished part to a later snapshot. The invariant is that *the
/// shadow data reflects the rows before `next` as of `at`*, so no snapshot gets old. Writers are
/// blocked only from the last round until the commit. The commit validates that nothing was written
/// after that round, so a lost metadata lock costs a restart and never an index entry.
///
/// The rounds are those of "side-file" builds: Mohan and Narang, *Algorithms for Creating Indexes
/// for Very Large Tables Without Quiescing Updates*, 1992, section 3; the side-file is the shards'
/// MVCC history. Owned by one thread.
final class OnlineBackfill implements AutoCloseable {
  /// Catching up stops when a round has at most this many changed rows.
  private static final int ROWS_OF_LAST_ROUND = 200;

  /// How often a throttled backfill checks for cancellation while it sleeps.
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /// Shards have already resolved a timestamp this old, so a round up to it does not wait.
  private static final long LAG = HlcTimestamp.packMillis(1_000);

  private final Storage storage;
  private final PhysicalClock clock;
  private final LongSupplier present;
  private final LongSupplier estimatedRows;
  private final List<Integer> shadowIds;
  private final Runnable checkCancelled;
  private final BackfillRowProcessor processor;
  private final ShadowStorageBuilder shadow;
  private final KeyWatch changedKeys;
  private final BackfillThrottle throttle;

  /// The first key that is still to be read; null when the whole table has been read.
  private byte @Nullable [] next;

  private long at;
  private long rows;
  private boolean consistent = true;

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
      BackfillRowProcessor processor,
      ShadowStorageBuilder shadow,
      BackfillThrottle throttle,
      JobRun.@Nullable Checkpoint from,
      Runnable checkCancelled) {
    this.storage = storage;
    this.clock = clock;
    this.present = present;
    this.estimatedRows = estimatedRows;
    this.shadowIds = shadowIds;
    this.processor = processor;
    this.shadow = shadow;
    this.throttle = throttle;
    this.checkCancelled = checkCancelled;
    if (from == null) {
      this.next = processor.rows().start();
      this.at = present.getAsLong();
    } else {
      this.next = from.next();
      this.at = from.rowsAt();
      this.rows = from.rows();
      shadow.rollBack(from.draftsAt(), present);
    }
    this.changedKeys =
        storage.watch(processor.watchedRanges().stream().map(KeyRange::start).toList(), at);
  }

  boolean hasMoreChunks() {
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

  /// Backfills the next chunk, and catches up to shortly before the chunk began. Then sleeps if the
  /// session has set a rate limit.
  void backfillNextChunk() {
    long begun = present.getAsLong() - LAG;
    long since = clock.monotonicNanos();
    KeyRange left = new KeyRange(Objects.requireNonNull(next), processor.rows().end(), null);
    consistent = false;
    byte[] end =
        storage
            .<Optional<byte[]>>readSnapshotAt(
                at,
                snapshot ->
                    Optional.ofNullable(processor.chunkEnd(snapshot, left, throttle.chunkRows())))
            .orElse(null);
    KeyRange chunk = end == null ? left : new KeyRange(left.start(), end, null);
    long taken = storage.readSnapshotAt(at, snapshot -> shadow.add(chunk, snapshot));
    rows += taken;
    next = end;
    consistent = true;
    long ended = clock.monotonicNanos();
    Duration rest = throttle.recordChunk(taken, Duration.ofNanos(ended - since));
    var _ = catchUpTo(begun);
    if (hasMoreChunks()) {
      sleep(rest.minusNanos(clock.monotonicNanos() - ended));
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

  /// Brings the shadow data to a timestamp or a later one. Returns the number of changed rows.
  private long catchUpTo(long timestamp) {
    KeyRange all = processor.rows();
    KeyRange done = next == null ? all : new KeyRange(all.start(), next, null);
    long moved = 0;
    while (at < timestamp) {
      consistent = false;
      KeyWatch.Round round = changedKeys.next(timestamp, checkCancelled);
      shadow.catchUp(done, round.keys(), at, round.upTo());
      at = round.upTo();
      consistent = true;
      moved += round.keys().size();
    }
    return moved;
  }

  /// Returns a checkpoint from which another process can resume.
  ///
  /// @param now a timestamp above all writes so far and below all future ones
  JobRun.Checkpoint checkpoint(String digest, long now) {
    return new JobRun.Checkpoint(digest, shadowIds, now, next, at, rows, estimatedRows.getAsLong());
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
    var _ = catchUpTo(transaction.storage().readTimestamp());
    processor.watchedRanges().forEach(range -> transaction.storage().assumeUnchanged(range, at));
    TableDescriptor table = finalPlan.storedUnder(shadowIds);
    transaction.edit().put(table);
    transaction.catalogChanged();
    attachTo(transaction);
    if (finalPlan.rewrite() != null) {
      transaction.tableModifier().recordBulkLoad(table, rows);
    }
    transaction.advanceSnapshot();
  }

  @Override
  public void close() {
    changedKeys.close();
    shadow.close();
  }
}
