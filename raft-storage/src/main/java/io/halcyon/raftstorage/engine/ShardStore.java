package io.halcyon.raftstorage.engine;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.TokenSet;
import io.halcyon.raftstorage.engine.batch.BatchDirectory;
import io.halcyon.raftstorage.engine.batch.BatchWrites;
import io.halcyon.raftstorage.engine.batch.StoredBatch;
import io.halcyon.raftstorage.engine.cache.AttemptFilter;
import io.halcyon.raftstorage.engine.cache.CachedRuns;
import io.halcyon.raftstorage.engine.cache.NewestRows;
import io.halcyon.raftstorage.engine.cache.OutcomeFilter;
import io.halcyon.raftstorage.engine.change.ChangeCheck;
import io.halcyon.raftstorage.engine.change.ChangePage;
import io.halcyon.raftstorage.engine.change.ChangeScanner;
import io.halcyon.raftstorage.engine.change.ChangeSlice;
import io.halcyon.raftstorage.engine.export.ExportPage;
import io.halcyon.raftstorage.engine.export.ExportRange;
import io.halcyon.raftstorage.engine.export.ExportScanner;
import io.halcyon.raftstorage.engine.export.VersionPage;
import io.halcyon.raftstorage.engine.format.AppliedPosition;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.format.MetaKeys;
import io.halcyon.raftstorage.engine.ingest.SmallFileCompaction;
import io.halcyon.raftstorage.engine.ingest.SortedPairs;
import io.halcyon.raftstorage.engine.ingest.SstBuilder;
import io.halcyon.raftstorage.engine.ingest.SstWriter;
import io.halcyon.raftstorage.engine.maintenance.Checkpoint;
import io.halcyon.raftstorage.engine.maintenance.CheckpointFiles;
import io.halcyon.raftstorage.engine.maintenance.ErasableRecords;
import io.halcyon.raftstorage.engine.maintenance.FilePurge;
import io.halcyon.raftstorage.engine.maintenance.GarbageCollector;
import io.halcyon.raftstorage.engine.maintenance.ScrubThrottle;
import io.halcyon.raftstorage.engine.maintenance.StoreHasher;
import io.halcyon.raftstorage.engine.maintenance.TableScrub;
import io.halcyon.raftstorage.engine.move.CopyBounds;
import io.halcyon.raftstorage.engine.move.RecordPage;
import io.halcyon.raftstorage.engine.move.TokenRecords;
import io.halcyon.raftstorage.engine.move.TokenWriteTracker;
import io.halcyon.raftstorage.engine.read.BatchScanResult;
import io.halcyon.raftstorage.engine.read.BatchScanner;
import io.halcyon.raftstorage.engine.read.BlockSampler;
import io.halcyon.raftstorage.engine.read.ExpiredKey;
import io.halcyon.raftstorage.engine.read.GcHorizon;
import io.halcyon.raftstorage.engine.read.KeyBlock;
import io.halcyon.raftstorage.engine.read.KeyState;
import io.halcyon.raftstorage.engine.read.PointReader;
import io.halcyon.raftstorage.engine.read.RangeScanner;
import io.halcyon.raftstorage.engine.read.RecordScanner;
import io.halcyon.raftstorage.engine.read.RowVisitor;
import io.halcyon.raftstorage.engine.read.ScanPage;
import io.halcyon.raftstorage.engine.read.ScanRange;
import io.halcyon.raftstorage.engine.read.StoredRecord;
import io.halcyon.raftstorage.engine.read.Version;
import io.halcyon.raftstorage.engine.read.WriteWatermarks;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.rocks.RangeSizes;
import io.halcyon.raftstorage.engine.rocks.ReadErrors;
import io.halcyon.raftstorage.engine.rocks.ReadScope;
import io.halcyon.raftstorage.engine.rocks.StoreGate;
import io.halcyon.raftstorage.engine.rocks.StoreProperties;
import io.halcyon.raftstorage.engine.write.StoreWriter;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.txn.record.SpanIndex;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The store of one shard replica: MVCC versions, intents, transaction records and request
/// outcomes.
///
/// **S1**: the position of the last applied entry is in the same batch as the entry's data, and all
/// column families are flushed atomically. The Raft log is the only write-ahead log. After a crash
/// the store is in exactly its state after some applied entry, and replay continues from there.
/// {@link SstIngester} has the one exception.
///
/// **Reads** see every entry for which {@link #apply} has returned, and may see the entry being
/// applied. The caller must check that it may read at a timestamp (C1). A read at a timestamp that
/// no write can reach any more is repeatable. A read below the GC horizon is refused.
///
/// **Threads**: one thread applies entries. Any thread may call the other methods concurrently.
/// Calls block in native code, except under {@link ReadScope#cacheOnly}. {@link #close} waits for
/// calls in progress.
///
/// **Failures**: every method throws {@link HalcyonException}: `Unavailable` when closed,
/// `Corrupted` when stored bytes are damaged or unreadable, and `Unavailable` for other I/O errors.
/// After `Corrupted` or a failed write, every call throws the same failure.
public final class ShardStore implements SstWriter, AutoCloseable {
  private final ShardId shard;
  private final StorageEnvironment environment;
  private final Database database;
  private final StoreGate gate;
  private final GcHorizon horizon;
  private final NewestRows rows;
  private final StoreWriter writer;
  private final WriteWatermarks watermarks;
  private final OutcomeFilter outcomes;
  private final AttemptFilter attempts;
  private final BatchDirectory batches;
  private final PointReader points;
  private final RangeScanner ranges;
  private final BatchScanner batchScanner;
  private final ChangeScanner changes;
  private final ExportScanner exports;
  private final RecordScanner records;
  private final TokenRecords byToken;
  private final GarbageCollector garbage;
  private final FilePurge filePurge;
  private final StoreSplits splits;

  /// Held while raising the GC horizon or dropping data.
  private final ReentrantLock garbageLock = new ReentrantLock();

  private ShardStore(ShardId shard, Database database, StorageEnvironment environment) {
    this.shard = shard;
    this.environment = environment;
    this.database = database;
    this.gate = database.gate();
    byte[] stored = database.get(ColumnFamily.META, MetaKeys.HORIZON);
    this.horizon = new GcHorizon(stored == null ? 0 : (long) Layout.LONG.get(stored, 0));
    this.rows = new NewestRows(database, environment.rows(), new CachedRuns(environment.scans()));
    this.outcomes = new OutcomeFilter(database);
    this.attempts = new AttemptFilter(database);
    this.batches = new BatchDirectory(database);
    this.writer =
        new StoreWriter(database, rows, outcomes, attempts, batches, environment.recentWrites());
    this.watermarks = writer.watermarks();
    this.points = new PointReader(database, rows, horizon, watermarks);
    this.ranges = new RangeScanner(database, rows, horizon, watermarks);
    this.batchScanner = new BatchScanner(database, rows, horizon, watermarks);
    this.changes = new ChangeScanner(database, horizon, watermarks);
    this.exports = new ExportScanner(database, horizon);
    this.records = new RecordScanner(database, points);
    this.byToken = new TokenRecords(database);
    this.garbage = new GarbageCollector(database, horizon);
    this.filePurge = new FilePurge(database, writer);
    this.splits = new StoreSplits(database, writer);
  }

  /// Opens or creates the store in `directory`.
  public static ShardStore open(ShardId shard, Path directory, StorageEnvironment environment) {
    Database database = Database.open(shard, directory, environment.rocks());
    try {
      return new ShardStore(shard, database, environment);
    } catch (RuntimeException | Error e) {
      database.close();
      throw e;
    }
  }

  /// Verifies the checksum of every block of a store that is not open, such as a received
  /// checkpoint. Returns the store's applied position.
  ///
  /// @throws HalcyonException with `Corrupted` if anything is missing or damaged
  public static AppliedPosition verify(
      ShardId shard, Path directory, StorageEnvironment environment) {
    return CheckpointFiles.position(shard, directory, environment.rocks(), true);
  }

  public ShardId shard() {
    return shard;
  }

  /// Applies the effects of a log entry atomically with its position.
  ///
  /// An entry at or below the applied index is ignored. An entry whose evaluated term differs from
  /// its term in the log is a no-op (S2). The entry is left rewound, and with the puts and
  /// deletions of the batches that it has resolved.
  ///
  /// Across entries, a key's timestamps may arrive in any order; a late write goes into history.
  /// Within one entry they must ascend strictly.
  ///
  /// @return whether the effects were applied
  public boolean apply(long term, long index, EntryReader entry) {
    return guarded(() -> writer.apply(term, index, entry));
  }

  /// Returns whether any key of a load has a current version.
  public boolean holdsAnyOf(byte[] pairs) {
    return guarded(() -> SstBuilder.supersedesAny(database, new SortedPairs(pairs)));
  }

  @Override
  public void writeSst(SortedPairs pairs, long timestamp, Path target) throws IOException {
    gate.enter();
    try {
      SstBuilder.write(database, pairs, timestamp, target);
    } finally {
      gate.leave();
    }
  }

  /// Returns the size of the files in which appended rows have bypassed the memtable since the
  /// store was opened.
  public long linkedBytes() {
    return writer.linkedBytes();
  }

  /// Merges some small files if the store has many. Returns whether to call again.
  public boolean compactSmallFiles() {
    return guarded(
        () -> SmallFileCompaction.step(database, environment.config().openFilesMax() / 2));
  }

  /// Advances the applied position over a log entry without effects. The next batch or flush writes
  /// the position.
  public void skip(long term, long index) {
    writer.skip(term, index);
  }

  public AppliedPosition applied() {
    return writer.applied().position();
  }

  public long appliedIndex() {
    return writer.applied().index();
  }

  public long appliedTerm() {
    return writer.applied().term();
  }

  /// Returns the last position that is known to be on disk: replay starts after it.
  public AppliedPosition durable() {
    return writer.durable();
  }

  public long durableIndex() {
    return writer.durable().index();
  }

  public long durableTerm() {
    return writer.durable().term();
  }

  /// Returns the greatest bound B of the applied entries (C1).
  public long bound() {
    return writer.applied().bound();
  }

  /// Returns the term of the entry that carried {@link #bound}.
  public long boundTerm() {
    return writer.applied().boundTerm();
  }

  /// Returns the greatest closed timestamp of the applied entries.
  public long closedTs() {
    return writer.applied().closedTs();
  }

  /// Returns the greatest timestamp of any version or deletion; reads at or above it never touch
  /// history.
  public long maxTimestamp() {
    return watermarks.maxTimestamp();
  }

  /// Returns an upper bound on the timestamps of all deletions.
  public long maxDeletion() {
    return watermarks.maxDeletion();
  }

  /// Returns the GC horizon, below which reads are refused.
  public long gcHorizon() {
    return horizon.get();
  }

  /// Returns the newest version of a key, even an expired one, or null if the key is absent.
  public @Nullable Version newest(byte[] key) {
    return newest(key, 0, key.length);
  }

  public @Nullable Version newest(byte[] buffer, int offset, int length) {
    gate.enter();
    try {
      return points.newest(buffer, offset, length);
    } finally {
      gate.leave();
    }
  }

  /// Returns the version that is visible at `readAt`, or null if the key was absent or had expired
  /// at the physical part of `readAt`.
  ///
  /// @throws HalcyonException with `OutOfRange` if `readAt` is below the GC horizon
  public @Nullable Version read(byte[] key, long readAt) {
    gate.enter();
    try {
      return points.read(key, readAt);
    } finally {
      gate.leave();
    }
  }

  /// Returns the version that a change superseded, even an expired one, or null if there was none.
  ///
  /// @param changedAt the change's timestamp
  /// @throws HalcyonException with `OutOfRange` if `changedAt` is at or below the GC horizon
  public @Nullable Version replaced(byte[] key, long changedAt) {
    gate.enter();
    try {
      return points.stored(key, changedAt - 1);
    } finally {
      gate.leave();
    }
  }

  /// Returns the state of a key at `readAt`, with the timestamp of the write that determines it.
  ///
  /// @param exactFrom a deletion at or above this timestamp is reported exactly, and an older one
  ///   as some timestamp below it. Costs an iterator for an absent key, unless the value is {@link
  ///   KeyState#NEVER_EXACT}
  /// @throws HalcyonException with `OutOfRange` if `readAt` is below the GC horizon
  public KeyState state(byte[] key, long readAt, long exactFrom) {
    gate.enter();
    try {
      return points.state(key, readAt, exactFrom);
    } finally {
      gate.leave();
    }
  }

  /// Returns the timestamp of the last version or deletion of `key` if it is above `ts`, else 0.
  /// The deletion of an absent key changes nothing and does not count.
  ///
  /// @throws HalcyonException with `OutOfRange` if `ts` is below the GC horizon
  public long lastWriteAfter(byte[] key, long ts) {
    return guarded(() -> {
      horizon.check(ts);
      boolean unwritten =
          key.length >= StoredKey.SQL_PREFIX_BYTES
              && key[0] == StoredKey.SQL
              && watermarks.lastWrite(key, Layout.successor(key)) <= ts;
      return unwritten ? 0 : points.lastWriteAfter(key, ts);
    });
  }

  /// Returns one page of a range in key order.
  ///
  /// @throws HalcyonException with `OutOfRange` if `readAt` is below the GC horizon
  public ScanPage scan(ScanRange range) {
    return guarded(() -> ranges.scan(range));
  }

  /// Returns how many iterators this store has opened.
  public long iteratorsOpened() {
    return database.iteratorsOpened();
  }

  /// Passes the rows of a range to the visitor in key order and in batches, some of them from the
  /// scan cache.
  ///
  /// @param examinedMax the page ends after about this many keys, including skipped ones
  /// @throws HalcyonException with `OutOfRange` if `readAt` is below the GC horizon
  public BatchScanResult scanBatches(
      byte[] start, byte[] end, long readAt, int examinedMax, RowVisitor visitor) {
    return guarded(() -> batchScanner.scan(start, end, readAt, examinedMax, visitor));
  }

  /// Passes a random sample of a range's newest keys to a consumer; see {@link BlockSampler}.
  public void sampleBlocks(
      byte[] start, byte[] end, int blocks, RandomGenerator random, Consumer<KeyBlock> consumer) {
    var _ =
        guarded(() -> {
          new BlockSampler(database, random).sample(start, end, blocks, consumer);
          return true;
        });
  }

  /// Returns every version and deletion of a range in `(afterTs, upToTs]`.
  ///
  /// Costs a scan of the range's newest versions, and of its history since `afterTs`.
  ///
  /// @param limit maximum changes, unless a single timestamp has more
  /// @throws HalcyonException with `OutOfRange` if `afterTs` is below the GC horizon
  public ChangePage changes(
      byte[] start, byte @Nullable [] end, long afterTs, long upToTs, int limit) {
    return guarded(() -> changes.changes(start, end, afterTs, upToTs, limit));
  }

  /// Returns the first changes of one timestamp in a range. Fails as [#changes] does.
  ///
  /// @param keysMax maximum keys examined in `newest` and in each bucket of history
  public ChangeSlice changesAt(byte[] start, byte @Nullable [] end, long timestamp, int keysMax) {
    return guarded(() -> changes.changesAt(start, end, timestamp, keysMax));
  }

  /// Returns one page of a backup of a range, in key order.
  ///
  /// An incremental export costs a scan of the range's newest versions, and of its history after
  /// the *since* timestamp.
  ///
  /// @throws HalcyonException with `OutOfRange` if the range's earlier timestamp is below the GC
  ///   horizon
  public ExportPage export(ExportRange range) {
    return guarded(() -> exports.export(range));
  }

  /// Returns one page of all versions and deletions between a range's timestamps, by key and then
  /// by timestamp; fails as {@link #export}.
  ///
  /// @param resumeTs of the previous page; 0 for the first
  public VersionPage exportVersions(ExportRange range, long resumeTs) {
    return guarded(() -> exports.versions(range, resumeTs, writer.recent()));
  }

  /// Returns whether any key in a range was written or deleted in `(afterTs, upToTs]`. The deletion
  /// of an absent key changes nothing and does not count.
  ///
  /// @param keysMax the page ends after about this many keys
  /// @param owns whether the shard serves a key; other keys do not count
  /// @throws HalcyonException with `OutOfRange` if `afterTs` is below the GC horizon
  public ChangeCheck changed(
      byte[] start,
      byte @Nullable [] end,
      long afterTs,
      long upToTs,
      int keysMax,
      Predicate<byte[]> owns) {
    return guarded(() -> changes.changed(start, end, afterTs, upToTs, keysMax, owns));
  }

  /// Runs `reads` on one snapshot of this store, unaffected by entries applied meanwhile. They must
  /// not read another store.
  public <T> T onSnapshot(Supplier<T> reads) {
    return guarded(() -> batches.onSnapshot(rows.sequence(), reads));
  }

  /// Returns the stored outcome of a request, or null.
  public byte @Nullable [] outcome(RequestId id) {
    byte[] key = Layout.outcomeKey(id);
    byte[] record =
        guarded(() -> outcomes.mayContain(key) ? database.get(ColumnFamily.OUTCOMES, key) : null);
    return record == null ? null : Arrays.copyOfRange(record, Long.BYTES, record.length);
  }

  /// Returns a named metadata record of the shard, or null.
  public byte @Nullable [] meta(byte[] name) {
    return record(ColumnFamily.META, MetaKeys.named(name));
  }

  public byte @Nullable [] intent(byte[] key) {
    return record(ColumnFamily.INTENTS, key);
  }

  /// Returns the first intents of a range in forward or reverse key order, until their size reaches
  /// `bytes`. A null `end` means no upper bound.
  public List<StoredRecord> intents(
      byte[] start, byte @Nullable [] end, boolean reverse, int bytes) {
    return guarded(() -> records.intents(start, end, reverse, bytes));
  }

  /// Returns the headers of the intent batches. Never blocks.
  public SpanIndex<StoredBatch> batches() {
    return batches.headers();
  }

  /// Returns the writes of a listed batch; null if they are not stored yet, or no longer.
  public @Nullable BatchWrites writesOf(StoredBatch batch) {
    gate.enter();
    try {
      return batches.writes(batch.name());
    } finally {
      gate.leave();
    }
  }

  public byte @Nullable [] txn(byte[] key) {
    return guarded(() -> attempts.mayContainTxn(key) ? database.get(ColumnFamily.TXNS, key) : null);
  }

  /// Returns the first transaction records of a range in key order. A null `end` means no upper
  /// bound.
  public List<StoredRecord> txns(byte[] start, byte @Nullable [] end, int limit) {
    return guarded(() -> records.scan(ColumnFamily.TXNS, start, end, limit));
  }

  /// Returns the record of `remembered` under `key` for a request created at `createdMillis`, or
  /// null. Also returns records before the deduplication horizon that have not been dropped yet.
  public byte @Nullable [] remembered(long createdMillis, byte[] key) {
    return guarded(() ->
        attempts.mayContainRemembered(createdMillis, key)
            ? database.get(ColumnFamily.REMEMBERED, Layout.rememberedKey(createdMillis, key))
            : null);
  }

  /// Returns the deduplication horizon, before which records of requests may have been dropped. It
  /// never decreases.
  public long forgottenBeforeMillis() {
    return writer.forgottenBeforeMillis();
  }

  /// Returns keys whose newest version expired at or before `nowMillis`, in order of expiry.
  ///
  /// @param owns whether the shard serves a key; other keys are skipped
  public List<ExpiredKey> expired(long nowMillis, int limit, Predicate<byte[]> owns) {
    return guarded(() -> records.expired(nowMillis, limit, owns));
  }

  /// Starts tracking every write to some tokens, and replaces any previous tracker. {@link
  /// #scanBatches} finds the records that were written earlier.
  public TokenWriteTracker startTracking(TokenSet tokens) {
    TokenWriteTracker tracker = new TokenWriteTracker(tokens);
    writer.startTracking(tracker);
    // Take the bounds after tracking has started, so that every record outside them is tracked.
    tracker.initialBounds(guarded(() -> CopyBounds.of(database, watermarks.maxTimestamp())));
    return tracker;
  }

  /// Stops the tracking that {@link #startTracking} started.
  public void stopTracking(TokenWriteTracker tracker) {
    writer.stopTracking(tracker);
  }

  /// Returns a page of the raw records of some tokens, as effects that write them to another store
  /// or remove them from this one.
  ///
  /// @param cursor where the previous page ended; empty for the first
  /// @param removing whether the effects remove the records
  public RecordPage records(TokenSet tokens, byte[] cursor, int limitBytes, boolean removing) {
    return guarded(() -> byToken.page(tokens, CopyBounds.NONE, cursor, limitBytes, removing));
  }

  /// Returns a page of the raw records of the tracked tokens. Omits most records written since
  /// tracking started.
  public RecordPage copyPage(TokenWriteTracker tracker, byte[] cursor, int limitBytes) {
    return guarded(
        () -> byToken.page(tracker.tokens(), tracker.initialBounds(), cursor, limitBytes, false));
  }

  /// Dequeues records from the tracker, and returns their current values.
  public RecordPage records(TokenWriteTracker tracker, int limitBytes) {
    return guarded(() -> byToken.touched(tracker, limitBytes));
  }

  /// Estimates the size of the versions that a GC horizon keeps by staying at `fromTs` instead of
  /// rising to `horizonTs`.
  public long historyBytes(long fromTs, long horizonTs) {
    return guarded(() -> garbage.historyBytes(fromTs, horizonTs));
  }

  /// Raises the GC horizon, below which reads are refused. The next flush makes it durable.
  public void raiseHorizon(long horizonTs) {
    garbageLock.lock();
    try {
      gate.enter();
      try {
        if (horizonTs > horizon.get()) {
          garbage.raise(horizonTs);
        }
      } finally {
        gate.leave();
      }
    } finally {
      garbageLock.unlock();
    }
  }

  /// Drops versions superseded before `horizonTs` and outcomes of requests created before
  /// `outcomesBeforeMillis`, in whole buckets of about 66 s. This is local to the replica, which
  /// from now on refuses reads below the horizon, even after a restart. May flush.
  ///
  /// Once the log has set a deduplication horizon ({@link #forgottenBeforeMillis}), that horizon
  /// decides which outcomes are dropped, and the argument is ignored. A new leader must find every
  /// outcome that its predecessor still had.
  public void collectGarbage(long horizonTs, long outcomesBeforeMillis) {
    garbageLock.lock();
    try {
      gate.enter();
      try {
        if (horizonTs > horizon.get()) {
          garbage.raise(horizonTs);
        }
        if (garbage.hasHistoryBelow(horizon.get())) {
          writer.flush();
          garbage.dropHistory(horizon.get());
        }
        long dedupHorizon = writer.forgottenBeforeMillis();
        garbage.dropOutcomes(dedupHorizon > 0 ? dedupHorizon : outcomesBeforeMillis);
        garbage.dropRemembered(dedupHorizon);
      } finally {
        gate.leave();
      }
    } finally {
      garbageLock.unlock();
    }
  }

  /// Writes all applied entries to disk and waits. Advances {@link #durable}.
  public void flush() {
    gate.enter();
    try {
      writer.flush();
    } finally {
      gate.leave();
    }
  }

  /// Verifies the checksum of every block on disk, at the throttle's rate. Blocks for a long time.
  ///
  /// @return false if the throttle stopped the scrub early
  public boolean scrub(ScrubThrottle throttle) {
    return TableScrub.run(database, throttle);
  }

  /// Starts hashing the entries applied so far. It only takes a snapshot, so the apply thread may
  /// call it between two entries.
  ///
  /// @param outcomesFromMillis called when the hash is complete; returns the time from which
  ///   outcomes are certainly still stored
  public StoreHasher hasher(LongSupplier outcomesFromMillis) {
    writer.noteHashed();
    return guarded(() ->
        new StoreHasher(
            database,
            writer.discarded().all(),
            () ->
                garbage.firstCompleteBuckets(
                    writer.forgottenBeforeMillis(), outcomesFromMillis.getAsLong())));
  }

  /// Flushes the store and creates a consistent, hard-linked copy in `target`, which must not
  /// exist. The copy contains at least the entries applied before the call.
  public Checkpoint checkpoint(Path target) {
    return guarded(() -> {
      writer.flush();
      return CheckpointFiles.create(database, environment.rocks(), target);
    });
  }

  public ErasableRecords erasable() {
    return new ErasableRecords(database, writer);
  }

  public FilePurge filePurge() {
    return filePurge;
  }

  public StoreSplits splits() {
    return splits;
  }

  public StoreStats stats() {
    return guarded(() ->
        new StoreStats(
            database.property(ColumnFamily.NEWEST, StoreProperties.KEYS),
            database.property(StoreProperties.LIVE_BYTES),
            database.property(StoreProperties.SST_BYTES),
            database.property(StoreProperties.MEMTABLE_BYTES),
            database.property(ColumnFamily.HISTORY, StoreProperties.SST_BYTES)
                + database.property(ColumnFamily.HISTORY, StoreProperties.MEMTABLE_BYTES),
            appliedIndex(),
            durableIndex(),
            horizon.get()));
  }

  /// Returns the approximate size of the newest versions of a range, in files and memtables.
  ///
  /// @param recordsMax bounds the work: how many records in memtables are measured; at least 1
  public long bytesOf(byte[] start, byte[] end, int recordsMax) {
    return guarded(() -> RangeSizes.bytesOf(database, start, end, recordsMax));
  }

  /// Returns the part of {@link #bytesOf} that is in files. It reads only their indexes.
  public long bytesInFiles(byte[] start, byte[] end) {
    return guarded(() -> RangeSizes.bytesInFiles(database, start, end));
  }

  /// Stops the store because a file of one of its checkpoints, which are hard links, is unreadable.
  public void fail(ReadErrors.UnreadableFileException unreadable) {
    gate.fail(unreadable.failure(shard));
  }

  /// Returns the fatal failure that stopped the store, or null.
  public @Nullable Failure failure() {
    return gate.failure();
  }

  /// Returns one of RocksDB's integer properties summed over the families; 0 when closed or failed.
  public long property(String name) {
    return measured(() -> database.property(name));
  }

  /// Returns the number of tables at a level; 0 when closed or failed.
  public long filesAtLevel(int level) {
    return measured(() -> database.filesAtLevel(level));
  }

  /// Returns how many records of ingested files were copied since the store was opened.
  public long copiedRecords() {
    return writer.copiedRecords();
  }

  private long measured(Supplier<Long> measure) {
    try {
      return guarded(measure);
    } catch (HalcyonException _) {
      // A gauge must not throw; the failure is reported where it happened.
      return 0;
    }
  }

  private byte @Nullable [] record(ColumnFamily family, byte[] key) {
    gate.enter();
    try {
      return database.get(family, key);
    } finally {
      gate.leave();
    }
  }

  private <T> T guarded(Supplier<T> call) {
    gate.enter();
    try {
      return call.get();
    } finally {
      gate.leave();
    }
  }

  /// Waits for calls in progress, flushes the remaining data, and frees the store. Idempotent.
  @Override
  public void close() {
    database.close();
    rows.invalidateAll();
    writer.recent().close();
  }
}
