package io.halcyon.raftstorage.engine;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.raftstorage.engine.batch.BatchDirectory;
import io.halcyon.raftstorage.engine.batch.BatchWrites;
import io.halcyon.raftstorage.engine.batch.StoredBatch;
import io.halcyon.raftstorage.engine.cache.AttemptFilter;
import io.halcyon.raftstorage.engine.cache.CachedRuns;
import io.halcyon.raftstorage.engine.cache.NewestRows;
import io.halcyon.raftstorage.engine.cache.OutcomeFilter;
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
import io.halcyon.raftstorage.engine.read.BatchScanResult;
import io.halcyon.raftstorage.engine.read.BatchScanner;
import io.halcyon.raftstorage.engine.read.BlockSampler;
import io.halcyon.raftstorage.engine.read.ExpiredKey;
import io.halcyon.raftstorage.engine.read.GcHorizon;
import io.halcyon.raftstorage.engine.read.KeyBlock;
import io.halcyon.raftstorage.engine.read.KeyState;
import io.halcyon.raftstorage.engine.read.PointReader;
import io.halcyon.raftstorage.engine.read.RangeDivider;
import io.halcyon.raftstorage.engine.read.RangeDivision;
import io.halcyon.raftstorage.engine.read.RangeScanner;
import io.halcyon.raftstorage.engine.read.RecordScanner;
import io.halcyon.raftstorage.engine.read.RowVisitor;
import io.halcyon.raftstorage.engine.read.ScanPage;
import io.halcyon.raftstorage.engine.read.ScanRange;
import io.halcyon.raftstorage.engine.read.StoredRecord;
import io.halcyon.raftstorage.engine.read.Version;
import io.halcyon.raftstorage.engine.read.WriteWatermarks;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.rocks.ReadErrors;
import io.halcyon.raftstorage.engine.rocks.ReadScope;
import io.halcyon.raftstorage.engine.rocks.StoreGate;
import io.halcyon.raftstorage.engine.write.StoreWriter;
import io.halcyon.raftstorage.entry.EntryReader;
import io.halcyon.txn.record.SpanIndex;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The store of one shard replica: MVCC versions, intents, transaction records and request
/// outcomes. It applies entries and serves reads. Other uses have an object each: {@link #history},
/// {@link #gc}, {@link #moves}, {@link #splits} and {@link #measurements}.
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
  private final RecordScanner records;
  private final GarbageCollector garbage;
  private final FilePurge filePurge;
  private final StoreSplits splits;
  private final StoreMoves moves;
  private final StoreHistory history;
  private final StoreGc gc;
  private final StoreMeasurements measurements;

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
    this.batches = new BatchDirectory(database, environment.batchCaches());
    this.writer =
        new StoreWriter(database, rows, outcomes, attempts, batches, environment.recentWrites());
    this.watermarks = writer.watermarks();
    this.points = new PointReader(database, rows, horizon, watermarks);
    this.ranges = new RangeScanner(database, rows, horizon, watermarks);
    this.batchScanner = new BatchScanner(database, rows, horizon, watermarks);
    this.records = new RecordScanner(database, points);
    this.garbage = new GarbageCollector(database, horizon);
    this.filePurge = new FilePurge(database, writer);
    this.splits = new StoreSplits(database, writer);
    this.moves = new StoreMoves(database, writer);
    this.history = new StoreHistory(database, writer, horizon);
    this.gc = new StoreGc(database, writer, horizon, garbage);
    this.measurements = new StoreMeasurements(database, writer, horizon);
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
    return gate.call(() -> writer.apply(term, index, entry));
  }

  /// Returns whether any key of a load has a current version.
  public boolean holdsAnyOf(byte[] pairs) {
    return gate.call(() -> SstBuilder.supersedesAny(database, new SortedPairs(pairs)));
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

  /// Merges some small files if the store has many. Returns whether to call again.
  public boolean compactSmallFiles() {
    return gate.call(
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
    return gate.call(() -> {
      horizon.check(ts);
      boolean unwritten =
          watermarks.maxTimestamp() <= ts
              || (key.length >= StoredKey.SQL_PREFIX_BYTES
                  && key[0] == StoredKey.SQL
                  && watermarks.lastWrite(key, Layout.successor(key)) <= ts);
      return unwritten ? 0 : points.lastWriteAfter(key, ts);
    });
  }

  /// Returns the timestamp of the key's first deletion above `ts`, or 0 if there is none.
  ///
  /// @throws HalcyonException with `OutOfRange` if `ts` is below the GC horizon
  public long firstDeletionAfter(byte[] key, long ts) {
    return gate.call(() -> points.firstDeletionAfter(key, ts));
  }

  /// Returns one page of a range in key order.
  ///
  /// @throws HalcyonException with `OutOfRange` if `readAt` is below the GC horizon
  public ScanPage scan(ScanRange range) {
    return gate.call(() -> ranges.scan(range));
  }

  /// Passes the rows of a range to the visitor in key order and in batches, some of them from the
  /// scan cache.
  ///
  /// @param examinedMax the page ends after about this many keys, including skipped ones
  /// @throws HalcyonException with `OutOfRange` if `readAt` is below the GC horizon
  public BatchScanResult scanBatches(
      byte[] start, byte[] end, long readAt, int examinedMax, RowVisitor visitor) {
    return gate.call(() -> batchScanner.scan(start, end, readAt, examinedMax, visitor));
  }

  /// Divides a range for {@link #scanBatches}; see {@link RangeDivider#divide}.
  public @Nullable RangeDivision divide(
      byte[] start, byte[] end, int threads, int keysMin, BooleanSupplier isWanted) {
    RangeDivider divider = new RangeDivider(database, rows.cachedRuns(), isWanted);
    return gate.call(() -> divider.divide(start, end, threads, keysMin));
  }

  /// Passes a random sample of a range's newest keys to a consumer; see {@link BlockSampler}.
  public void sampleBlocks(
      byte[] start, byte[] end, int blocks, RandomGenerator random, Consumer<KeyBlock> consumer) {
    var _ =
        gate.call(() -> {
          new BlockSampler(database, random).sample(start, end, blocks, consumer);
          return true;
        });
  }

  /// Runs `reads` on one snapshot of this store, unaffected by entries applied meanwhile. They must
  /// not read another store.
  public <T> T onSnapshot(Supplier<T> reads) {
    return gate.call(() -> batches.onSnapshot(rows.sequence(), reads));
  }

  /// Returns the stored outcome of a request, or null.
  public byte @Nullable [] outcome(RequestId id) {
    byte[] key = Layout.outcomeKey(id);
    byte[] record =
        gate.call(() -> outcomes.mayContain(key) ? database.get(ColumnFamily.OUTCOMES, key) : null);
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
    return gate.call(() -> records.intents(start, end, reverse, bytes));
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
    return gate.call(
        () -> attempts.mayContainTxn(key) ? database.get(ColumnFamily.TXNS, key) : null);
  }

  /// Returns the first transaction records of a range in key order. A null `end` means no upper
  /// bound.
  public List<StoredRecord> txns(byte[] start, byte @Nullable [] end, int limit) {
    return gate.call(() -> records.scan(ColumnFamily.TXNS, start, end, limit));
  }

  /// Returns the record of `remembered` under `key` for a request created at `createdMillis`, or
  /// null. Also returns records before the deduplication horizon that have not been dropped yet.
  public byte @Nullable [] remembered(long createdMillis, byte[] key) {
    return gate.call(() ->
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
    return gate.call(() -> records.expired(nowMillis, limit, owns));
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
    return gate.call(() ->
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
    return gate.call(() -> {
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

  public StoreMoves moves() {
    return moves;
  }

  public StoreHistory history() {
    return history;
  }

  public StoreGc gc() {
    return gc;
  }

  public StoreMeasurements measurements() {
    return measurements;
  }

  /// Stops the store because a file of one of its checkpoints, which are hard links, is unreadable.
  public void fail(ReadErrors.UnreadableFileException unreadable) {
    gate.fail(unreadable.failure(shard));
  }

  /// Returns the fatal failure that stopped the store, or null.
  public @Nullable Failure failure() {
    return gate.failure();
  }

  private byte @Nullable [] record(ColumnFamily family, byte[] key) {
    gate.enter();
    try {
      return database.get(family, key);
    } finally {
      gate.leave();
    }
  }

  /// Waits for calls in progress, flushes the remaining data, and frees the store. Idempotent.
  @Override
  public void close() {
    database.close();
    rows.invalidateAll();
    batches.clearCache();
    writer.recent().close();
  }
}
