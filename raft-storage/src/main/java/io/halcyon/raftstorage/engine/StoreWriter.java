package io.halcyon.raftstorage.engine;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.ShardId;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.raftstorage.entry.Ingestion;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Writes entries to the store, each as one batch with its position (S1), and knows what has been
/// applied and what is on disk.
///
/// Thread-safe: the lock orders the applying thread and those that flush, so that an older position
/// is never written over a newer one. Readers see volatile fields.
final class StoreWriter {
  private final Database database;
  private final NewestRows rows;
  private final OutcomeMarks outcomes;
  private final AttemptMarks attempts;
  private final PrefixMarks prefixes;
  private final RecentWrites recent;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final BatchBuffer batch;

  @GuardedBy("lock")
  private @Nullable EntryApplier applier;

  @GuardedBy("lock")
  private final byte[] encoded = new byte[AppliedState.BYTES];

  /// The position that the store's own record has; skipped entries only move {@link #applied}.
  @GuardedBy("lock")
  private long recordedIndex;

  private volatile AppliedState applied;
  private volatile AppliedPosition durable;

  /// Raised before a write, whereas {@link #applied} follows it: a reader that looks here after it
  /// has looked into the store knows a bound on what it can have seen.
  private volatile long maxTimestamp;

  /// A bound on the timestamps of all deletions, raised like {@link #maxTimestamp}. It is not
  /// stored: an opened store begins with the greatest timestamp of any write.
  private volatile long maxDeletion;

  private volatile long forgottenBeforeMillis;

  /// The index at which the store was last hashed.
  private volatile long hashedIndex;

  /// Takes note of what is written to tokens that are to move; null if none are.
  private volatile @Nullable TouchedRecords touched;

  StoreWriter(
      Database database,
      NewestRows rows,
      OutcomeMarks outcomes,
      AttemptMarks attempts,
      RecentWrites.Budget budget) {
    this.attempts = attempts;
    this.outcomes = outcomes;
    this.database = database;
    this.rows = rows;
    this.batch = BatchBuffer.of(database);
    byte[] record = database.get(ColumnFamily.META, MetaKeys.APPLIED);
    if (record != null && record.length != AppliedState.BYTES) {
      throw new HalcyonException(
          new Failure.Corrupted(database.shard(), "applied record of " + record.length + " bytes"));
    }
    AppliedState state = record == null ? AppliedState.NONE : AppliedState.decode(record);
    applied = state;
    durable = state.position();
    maxTimestamp = state.maxTimestamp();
    maxDeletion = state.maxTimestamp();
    prefixes = new PrefixMarks(state.maxTimestamp());
    forgottenBeforeMillis = storedMark(database);
    recordedIndex = state.index();
    recent = budget.open(state.maxTimestamp());
  }

  RecentWrites recent() {
    return recent;
  }

  AppliedState applied() {
    return applied;
  }

  AppliedPosition durable() {
    return durable;
  }

  long maxTimestamp() {
    return maxTimestamp;
  }

  /// As {@link #maxTimestamp}, of a range.
  long lastWrite(byte[] start, byte @Nullable [] end) {
    return Math.min(maxTimestamp, prefixes.lastWrite(start, end));
  }

  long maxDeletion() {
    return maxDeletion;
  }

  long forgottenBeforeMillis() {
    return forgottenBeforeMillis;
  }

  boolean apply(long term, long index, EntryReader entry) {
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
      EntryExtremes extremes = EntryExtremes.of(entry);
      AppliedState after =
          before.after(term, index, entry.bound(), entry.closedTs(), extremes.timestamp());
      long mark = Math.max(forgottenBeforeMillis, extremes.forgetBeforeMillis());
      Ingestion ingestion = Ingestion.of(entry);
      if (ingestion != null && durable.index() < hashedIndex) {
        // Otherwise a replay would hash the store again, with this file in it.
        flush();
      }
      recent.add(entry);
      boolean written = false;
      rows.beginWrite();
      try {
        batch.reset();
        if (ingestion != null) {
          maxTimestamp = after.maxTimestamp();
          prefixes.raise(entry, extremes.timestamp());
          rows.forgetRange(ingestion.first(), ingestion.last());
          // A token move learns of records from the batch.
          SstIngester.apply(database, ingestion.file(), touched == null, batch);
        }
        applier(entry).build(entry, before.maxTimestamp(), maxDeletion);
        if (mark > forgottenBeforeMillis) {
          batch.put(ColumnFamily.META, MetaKeys.FORGOTTEN, Layout.millisKey(mark));
        }
        if (extremes.child() != 0) {
          var split = new SplitPoint(database.shard(), new ShardId(extremes.child()), index);
          batch.put(ColumnFamily.META, MetaKeys.SPLIT, split.encode());
        }
        maxTimestamp = after.maxTimestamp();
        maxDeletion = Math.max(maxDeletion, extremes.deletion());
        prefixes.raise(entry, extremes.timestamp());
        write(after);
        written = true;
      } finally {
        if (!written) {
          rows.forgetAll();
        }
        rows.endWrite();
      }
      forgottenBeforeMillis = mark;
      applied = after;
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Notes that the store is hashed at the applied index.
  void hashing() {
    hashedIndex = applied.index();
  }

  void skip(long term, long index) {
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

  /// Flushes what has been applied by now, skipped entries included.
  void flush() {
    AppliedState flushed;
    lock.lock();
    try {
      flushed = applied;
      if (recordedIndex < flushed.index()) {
        batch.reset();
        write(flushed);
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

  /// Has every later write told to `follower`, in place of who was told before.
  void follow(TouchedRecords follower) {
    lock.lock();
    try {
      if (touched != null) {
        touched.end();
      }
      touched = follower;
    } finally {
      lock.unlock();
    }
  }

  void unfollow(TouchedRecords follower) {
    lock.lock();
    try {
      follower.end();
      if (touched == follower) {
        touched = null;
      }
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void write(AppliedState state) {
    state.encode(encoded);
    batch.put(ColumnFamily.META, MetaKeys.APPLIED, encoded);
    database.write(batch.serialize());
    TouchedRecords follower = touched;
    if (follower != null) {
      // After the write, so that whoever reads what it names finds it.
      batch.forEach(follower);
    }
    recordedIndex = state.index();
  }

  @GuardedBy("lock")
  private EntryApplier applier(EntryReader entry) {
    if (applier == null) {
      applier = new EntryApplier(database, rows, outcomes, attempts, prefixes, batch, entry);
    }
    return applier;
  }

  private static long storedMark(Database database) {
    byte[] mark = database.get(ColumnFamily.META, MetaKeys.FORGOTTEN);
    if (mark != null && mark.length != Long.BYTES) {
      throw new HalcyonException(
          new Failure.Corrupted(database.shard(), "mark of " + mark.length + " bytes"));
    }
    return mark == null ? 0 : (long) Layout.LONG.get(mark, 0);
  }

  private static void checkTerm(long term, long index, AppliedState before) {
    if (term < before.term()) {
      throw new InvariantViolation(
          "entry " + index + " of term " + term + " follows one of term " + before.term());
    }
  }
}
