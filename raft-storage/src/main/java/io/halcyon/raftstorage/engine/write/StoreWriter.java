package io.halcyon.raftstorage.engine.write;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.engine.batch.BatchDirectory;
import io.halcyon.raftstorage.engine.batch.BatchEffects;
import io.halcyon.raftstorage.engine.cache.AttemptFilter;
import io.halcyon.raftstorage.engine.cache.NewestRows;
import io.halcyon.raftstorage.engine.cache.OutcomeFilter;
import io.halcyon.raftstorage.engine.export.RecentWrites;
import io.halcyon.raftstorage.engine.format.AppliedPosition;
import io.halcyon.raftstorage.engine.format.AppliedState;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.format.MetaKeys;
import io.halcyon.raftstorage.engine.format.SplitPoint;
import io.halcyon.raftstorage.engine.ingest.AppendedRuns;
import io.halcyon.raftstorage.engine.ingest.SstIngester;
import io.halcyon.raftstorage.engine.move.TokenWriteTracker;
import io.halcyon.raftstorage.engine.purge.DiscardedTokens;
import io.halcyon.raftstorage.engine.read.WriteWatermarks;
import io.halcyon.raftstorage.engine.rocks.BatchBuffer;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.Ingestion;
import io.halcyon.raftstorage.entry.SpareBuffer;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Writes each entry to the store as one batch with its position (S1), and tracks the applied and
/// durable positions.
///
/// Thread-safe. The lock serializes the apply thread and flushing threads, so that an older
/// position never overwrites a newer one. Readers use volatile fields.
public final class StoreWriter {
  private final Database database;
  private final NewestRows rows;
  private final OutcomeFilter outcomes;
  private final AttemptFilter attempts;
  private final WriteWatermarks watermarks;
  private final RecentWrites recent;
  private final DiscardedTokens discarded;
  private final LongAdder copiedRecords = new LongAdder();
  private final AppendedRuns runs;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private BatchBuffer batch;

  @GuardedBy("lock")
  private final BatchEffects batchEffects;

  @GuardedBy("lock")
  private @Nullable EntryApplier applier;

  @GuardedBy("lock")
  private final byte[] encoded = new byte[AppliedState.BYTES];

  /// The index in the store's applied-state record. Skipped entries advance only {@link #applied}.
  @GuardedBy("lock")
  private long recordedIndex;

  private volatile AppliedState applied;
  private volatile AppliedPosition durable;

  private volatile long forgottenBeforeMillis;

  /// The index at which the store was last hashed.
  private volatile long hashedIndex;

  /// Tracks writes to moving tokens; null if no tokens are moving.
  private volatile @Nullable TokenWriteTracker tracker;

  public StoreWriter(
      Database database,
      NewestRows rows,
      OutcomeFilter outcomes,
      AttemptFilter attempts,
      BatchDirectory batches,
      RecentWrites.Budget budget) {
    this.batchEffects = new BatchEffects(batches);
    this.attempts = attempts;
    this.outcomes = outcomes;
    this.database = database;
    this.rows = rows;
    this.runs = new AppendedRuns(database);
    this.batch = BatchBuffer.of(database);
    byte[] record = database.get(ColumnFamily.META, MetaKeys.APPLIED);
    if (record != null && record.length != AppliedState.BYTES) {
      throw new HalcyonException(
          new Failure.Corrupted(database.shard(), "applied record of " + record.length + " bytes"));
    }
    AppliedState state = record == null ? AppliedState.NONE : AppliedState.decode(record);
    applied = state;
    durable = state.position();
    watermarks = new WriteWatermarks(state.maxTimestamp());
    forgottenBeforeMillis = storedDedupHorizon(database);
    recordedIndex = state.index();
    recent = budget.open(state.maxTimestamp());
    discarded = new DiscardedTokens(database, lock);
  }

  public DiscardedTokens discarded() {
    return discarded;
  }

  public RecentWrites recent() {
    return recent;
  }

  public AppliedState applied() {
    return applied;
  }

  public AppliedPosition durable() {
    return durable;
  }

  public WriteWatermarks watermarks() {
    return watermarks;
  }

  public long forgottenBeforeMillis() {
    return forgottenBeforeMillis;
  }

  public boolean apply(long term, long index, EntryReader entry) {
    lock.lock();
    try {
      AppliedState before = applied;
      if (index <= before.index()) {
        return false;
      }
      checkTerm(term, index, before);
      if (entry.evaluatedTerm() != term) {
        applied = before.skippedTo(term, index);
        return false;
      }
      EntrySummary summary = EntrySummary.of(entry);
      if (summary.batches()) {
        addBatchFamily();
        batchEffects.expand(entry);
        summary = EntrySummary.of(entry);
      }
      AppliedState after =
          before.after(term, index, entry.bound(), entry.closedTs(), summary.timestamp());
      long dedupHorizon = Math.max(forgottenBeforeMillis, summary.forgetBeforeMillis());
      Ingestion ingestion = Ingestion.of(entry);
      if (ingestion != null) {
        flushIfHashed();
      }
      recent.add(entry);
      boolean written = false;
      rows.beginWrite();
      try {
        if (ingestion != null) {
          watermarks.raise(entry, summary.timestamp(), 0);
          rows.invalidateRange(ingestion.first(), ingestion.last());
          // A token move tracks writes through the batch, so the file must not be linked during a
          // move.
          copiedRecords.add(
              SstIngester.apply(database, ingestion, tracker == null, this::flush, batch));
        }
        applier(entry).build(entry, before.maxTimestamp(), watermarks.maxDeletion());
        if (dedupHorizon > forgottenBeforeMillis) {
          batch.put(ColumnFamily.META, MetaKeys.FORGOTTEN, Layout.millisKey(dedupHorizon));
        }
        if (summary.child() != 0) {
          var split = new SplitPoint(database.shard(), new ShardId(summary.child()), index);
          batch.put(ColumnFamily.META, MetaKeys.SPLIT, split.encode());
        }
        watermarks.raise(entry, summary.timestamp(), summary.deletion());
        if (summary.batches()) {
          batchEffects.beforeWrite(entry, batch);
        }
        // A token move tracks writes through the batch.
        if (ingestion == null && tracker == null && AppendedRuns.mayBeIn(batch)) {
          runs.link(batch, this::flushIfHashed);
        }
        write(batch, after);
        batchEffects.afterWrite();
        written = true;
      } finally {
        if (!written) {
          rows.invalidateAll();
        }
        rows.endWrite();
        forgetEntry();
      }
      forgottenBeforeMillis = dedupHorizon;
      applied = after;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// A node has many stores, so none keeps the memory of a large entry until its next one.
  @GuardedBy("lock")
  private void forgetEntry() {
    batch.reset();
    if (applier != null && applier.retainedBytes() > SpareBuffer.RETAINED_BYTES_MAX) {
      applier = null;
    }
  }

  @GuardedBy("lock")
  private void addBatchFamily() {
    if (!database.has(ColumnFamily.BATCHES)) {
      database.create(ColumnFamily.BATCHES);
      batch = BatchBuffer.of(database);
      applier = null;
    }
  }

  /// Returns how many records of ingested files were copied instead of linked.
  public long copiedRecords() {
    return copiedRecords.sum();
  }

  /// Must precede the linking of a file. Otherwise a replay would hash the store again, with that
  /// file in it.
  private void flushIfHashed() {
    if (durable.index() < hashedIndex) {
      flush();
    }
  }

  /// Returns the size of the files that {@link AppendedRuns} has linked.
  public long linkedBytes() {
    return runs.linkedBytes();
  }

  /// Records that the store is being hashed at the applied index.
  public void noteHashed() {
    hashedIndex = applied.index();
  }

  public void skip(long term, long index) {
    lock.lock();
    try {
      AppliedState before = applied;
      if (index > before.index()) {
        checkTerm(term, index, before);
        applied = before.skippedTo(term, index);
      }
    } finally {
      lock.unlock();
    }
  }

  /// Flushes all entries applied so far, including skipped ones.
  public void flush() {
    AppliedState flushed;
    lock.lock();
    try {
      flushed = applied;
      if (recordedIndex < flushed.index()) {
        // An entry's batch may be under construction.
        write(BatchBuffer.of(database), flushed);
      }
    } finally {
      lock.unlock();
    }
    database.flush();
    lock.lock();
    try {
      if (flushed.index() > durable.index()) {
        durable = flushed.position();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Reports every later write to `writeTracker`, which replaces any previous tracker.
  public void startTracking(TokenWriteTracker writeTracker) {
    lock.lock();
    try {
      if (tracker != null) {
        tracker.stop();
      }
      tracker = writeTracker;
    } finally {
      lock.unlock();
    }
  }

  public void stopTracking(TokenWriteTracker writeTracker) {
    lock.lock();
    try {
      writeTracker.stop();
      if (tracker == writeTracker) {
        tracker = null;
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void write(BatchBuffer records, AppliedState state) {
    state.encode(encoded);
    records.put(ColumnFamily.META, MetaKeys.APPLIED, encoded);
    database.write(records.serialize());
    TokenWriteTracker writeTracker = tracker;
    if (writeTracker != null) {
      // Report after the write, so that a reader of the tracked keys finds the new records.
      records.forEach(writeTracker);
    }
    recordedIndex = state.index();
  }

  @GuardedBy("lock")
  private EntryApplier applier(EntryReader entry) {
    if (applier == null) {
      applier =
          new EntryApplier(
              database, rows, outcomes, attempts, watermarks.prefixes(), discarded, batch, entry);
    }
    return applier;
  }

  private static long storedDedupHorizon(Database database) {
    byte[] dedupHorizon = database.get(ColumnFamily.META, MetaKeys.FORGOTTEN);
    if (dedupHorizon != null && dedupHorizon.length != Long.BYTES) {
      throw new HalcyonException(
          new Failure.Corrupted(database.shard(), "mark of " + dedupHorizon.length + " bytes"));
    }
    return dedupHorizon == null ? 0 : (long) Layout.LONG.get(dedupHorizon, 0);
  }

  private static void checkTerm(long term, long index, AppliedState before) {
    if (term < before.term()) {
      throw new InvariantViolation(
          "entry " + index + " of term " + term + " follows one of term " + before.term());
    }
  }
}
