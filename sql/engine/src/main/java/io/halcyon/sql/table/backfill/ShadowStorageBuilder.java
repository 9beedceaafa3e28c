package io.halcyon.sql.table.backfill;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ByteSource;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryWrites;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.OutOfLineValues;
import io.halcyon.sql.fragment.Fragment;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.storage.KeyLoad;
import io.halcyon.sql.storage.KeyWatch;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.storage.ShardScan;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.table.write.DirectWrites;
import io.halcyon.sql.table.write.TableWriter;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds the shadow table or shadow indexes of a {@link BackfillPlan}, under storage ids that no
/// committed catalog references. It bulk-loads the entries, and then applies the row changes of
/// concurrent transactions to them (docs/adr/0050).
///
/// A changed row's old entries are found by recomputing them from its old version. If that could
/// give other values (`nextval()`, a hidden key), a *ledger* maps `ledger's storage id | the rest
/// of the row's key` to the keys of the row's entries. Owned by one thread.
public final class ShadowStorageBuilder implements ShadowBuilder {
  /// The number of keys that one transaction processes.
  private static final int KEYS_PER_TRANSACTION = 500;

  /// The same with an inverted index, where a row may have thousands of entries.
  private static final int INVERTED_KEYS_PER_TRANSACTION = 32;

  private final Storage storage;
  private final BackfillRowProcessor processor;
  private final List<Integer> storageIds;
  private final ShadowWrites shadow;
  private final Runnable heartbeat;
  private final IndexLoad load;
  private final List<Integer> built;
  private final Set<Integer> distinct;
  private final boolean hasLedger;

  /// Whether the deletion of an entry may still be an unresolved intent, which a bulk load would
  /// ignore.
  private boolean hasUnresolvedDeletes;

  /// Whether no run has been written yet.
  private boolean isEmpty = true;

  /// The timestamp before the interrupted run that this builder repeats; 0 if there is none.
  private long beforeInterruptedRun;

  private record Entry(Bytes key, Bytes value) {}

  /// @param storageIds the storage ids, as many as the backfill needs
  /// @param load takes the sorted runs, and is closed with this builder
  /// @param notAfter supplies the current upper limit for write timestamps
  /// @param heartbeat called periodically; may throw
  public ShadowStorageBuilder(
      Storage storage,
      BackfillRowProcessor processor,
      List<Integer> storageIds,
      KeyLoad load,
      ProcessMemory memory,
      LongSupplier notAfter,
      Runnable heartbeat) {
    BackfillPlan backfill = processor.backfill();
    this.storage = storage;
    this.processor = processor;
    this.storageIds = List.copyOf(storageIds);
    this.heartbeat = heartbeat;
    this.built = backfill.indexesToBuild();
    this.distinct = backfill.knownDistinctIndexes();
    this.load =
        new IndexLoad(
            storage,
            load,
            memory,
            new IndexLoad.Indexes(processor.target(), backfill.schema(), built, distinct),
            processor.context());
    boolean inverted =
        Lists.any(built, number -> processor.target().indexNumbered(number).index().inverted());
    int keysPerTransaction = inverted ? INVERTED_KEYS_PER_TRANSACTION : KEYS_PER_TRANSACTION;
    this.shadow =
        new ShadowWrites(storage, this.storageIds, keysPerTransaction, notAfter, heartbeat);
    BackfillPlan.Rewrite rewrite = backfill.rewrite();
    this.hasLedger = rewrite != null && !rewrite.repeatable();
  }

  @Override
  public KeyRange source() {
    return processor.rows();
  }

  @Override
  public List<KeyRange> watchedRanges() {
    return processor.watchedRanges();
  }

  @Override
  public boolean hasEntries() {
    return !built.isEmpty();
  }

  @Override
  public byte @Nullable [] readRun(
      StorageTransaction snapshot,
      byte[] from,
      int pageRows,
      BooleanSupplier enough,
      IntConsumer onRead) {
    try (BackfillRowProcessor.Pass pass = processor.beginPass(() -> snapshot)) {
      return new SourceScan(processor, pageRows)
          .read(
              snapshot,
              from,
              enough,
              onRead,
              rows -> {
                Batch converted = pass.convertAndCheck(rows);
                load.add(converted);
                writeLedger(rows, converted, load::put);
              });
    }
  }

  @Override
  public boolean isFull() {
    return load.isFull();
  }

  @Override
  public boolean isOverfull() {
    return load.isOverfull();
  }

  @Override
  public void writeRun(StorageTransaction snapshot, Runnable progress) {
    awaitDeletesResolved();
    StorageTransaction earlier =
        beforeInterruptedRun != 0
            ? storage.beginAt(beforeInterruptedRun)
            : storage.begin(TransactionMode.READ_ONLY_SNAPSHOT);
    try {
      earlier.markBulk();
      load.writeRun(snapshot, isEmpty ? null : earlier, progress);
    } finally {
      earlier.rollback();
    }
    isEmpty = false;
    beforeInterruptedRun = 0;
  }

  /// Waits until earlier deletions are resolved. Only in a unique index can a new row reuse a
  /// deleted key.
  private void awaitDeletesResolved() {
    for (int number : hasUnresolvedDeletes ? built : List.<Integer>of()) {
      EntryLayout index = processor.target().indexNumbered(number).entries();
      boolean knownDistinct = index.index().primary() && distinct.contains(number);
      if (index.index().unique() && !knownDistinct) {
        awaitIntentsResolved(index, index.all());
        if (index.index().primary()) {
          awaitIntentsResolved(index, OutOfLineValues.all(index.table()));
        }
      }
    }
    hasUnresolvedDeletes = false;
  }

  /// A shard evaluates the first page of a fragment only when its whole range has no intents.
  private void awaitIntentsResolved(EntryLayout index, KeyRange range) {
    byte[] counting =
        new Fragment(index.table(), index.index().number(), List.of(), List.of(), null, null, 1)
            .toBytes();
    var _ =
        storage.readSnapshot(snapshot -> {
          try (ShardScan scan =
              snapshot.scanAtShards(range.start(), range.toBefore(), null, counting)) {
            return scan.truncate() == null;
          }
        });
  }

  private void writeLedger(Batch rows, Batch converted, BiConsumer<byte[], byte[]> writes) {
    if (hasLedger) {
      entries(rows, converted)
          .forEach((row, entries) -> {
            ByteSink keys = new ByteSink();
            for (Entry entry : entries) {
              keys.unsigned(entry.key().array().length);
              keys.bytes(entry.key().array());
            }
            writes.accept(ledgerKey(row.array()), keys.toBytes());
          });
    }
  }

  private byte[] ledgerKey(byte[] row) {
    byte[] prefix = StorageIdAllocator.prefix(storageIds.getLast());
    byte[] key = row.clone();
    System.arraycopy(prefix, 0, key, 0, prefix.length);
    return key;
  }

  /// Returns the new entries of each row, by the row's old primary key.
  private Map<Bytes, List<Entry>> entries(Batch rows, Batch converted) {
    List<List<Entry>> byRow =
        Stream.<List<Entry>>generate(ArrayList::new).limit(rows.size()).toList();
    for (int number : built) {
      EntryLayout index = processor.target().indexNumbered(number).entries();
      load.writer()
          .forEachKey(
              number,
              converted,
              (key, row) -> addEntries(index, key, converted.row(row), byRow.get(row)));
    }
    Map<Bytes, List<Entry>> entries = new LinkedHashMap<>();
    for (int row = 0; row < rows.size(); row++) {
      entries.put(new Bytes(processor.key(rows, row)), byRow.get(row));
    }
    return entries;
  }

  /// The pieces of out-of-line values are identified by their keys, so they are listed without
  /// their bytes.
  private static void addEntries(
      EntryLayout index, byte[] key, @Nullable Object[] row, List<Entry> to) {
    OutOfLineValues.Split stored = index.outOfLine().split(key, index.value(row, null));
    to.add(new Entry(new Bytes(key), new Bytes(stored.row())));
    for (OutOfLineValues.Pointer value : stored.outOfLine().keySet()) {
      for (byte[] piece : index.outOfLine().keys(value)) {
        to.add(new Entry(new Bytes(piece), new Bytes(EntryLayout.NO_VALUE)));
      }
    }
  }

  @Override
  public void catchUp(
      KeyRange loadedRange, List<byte[]> changed, StorageTransaction before, long to) {
    if (changed.isEmpty()) {
      return;
    }
    StorageTransaction after = storage.beginAt(to);
    try {
      shadow.inChunks(changed, part -> processor.requireNoOrphans(part, before, after));
      // All deletions come first, because a unique value may have moved from one row to another.
      List<byte[]> toInsert = new ArrayList<>();
      shadow.inChunks(
          changed.stream().filter(loadedRange::contains).toList(),
          part ->
              toInsert.addAll(hasLedger ? removeByLedger(part) : removeStale(part, before, after)));
      shadow.inChunks(
          toInsert, part -> shadow.runWithRetries(transaction -> add(part, after, transaction)));
    } finally {
      after.rollback();
    }
  }

  private void add(List<byte[]> keys, StorageTransaction snapshot, ReadsAndWrites to) {
    EntryWrites writes = new DirectWrites(to);
    TableWriter writer =
        new TableWriter(
            writes, processor.target(), processor.backfill().schema(), processor.context());
    processor.read(
        snapshot,
        KeyRange.points(keys),
        rows -> {
          Batch converted = processor.convertAndCheck(rows, () -> snapshot);
          writer.fill(built, distinct, converted);
          writeLedger(rows, converted, writes::put);
        });
  }

  /// Deletes the entries of the rows whose entries have changed, and returns the rows that need new
  /// entries.
  private List<byte[]> removeStale(List<byte[]> rows, ScanAccess before, StorageTransaction after) {
    Map<Bytes, List<Entry>> old = new HashMap<>();
    Map<Bytes, List<Entry>> current = new HashMap<>();
    if (!built.isEmpty()) {
      processor.read(
          before,
          KeyRange.points(rows),
          oldVersion -> old.putAll(entries(oldVersion, processor.convert(oldVersion))));
    }
    processor.read(
        after,
        KeyRange.points(rows),
        newVersion ->
            current.putAll(
                entries(newVersion, processor.convertAndCheck(newVersion, () -> after))));
    List<byte[]> stale = new ArrayList<>();
    List<byte[]> toInsert = new ArrayList<>();
    for (byte[] row : rows) {
      List<Entry> oldVersion = old.getOrDefault(new Bytes(row), List.of());
      List<Entry> newVersion = current.getOrDefault(new Bytes(row), List.of());
      if (!oldVersion.equals(newVersion)) {
        oldVersion.forEach(entry -> stale.add(entry.key().array()));
        if (!newVersion.isEmpty()) {
          toInsert.add(row);
        }
      }
    }
    remove(stale);
    return toInsert;
  }

  /// Deletes the entries that the ledger lists for the rows, and returns all the rows.
  private List<byte[]> removeByLedger(List<byte[]> rows) {
    List<byte[]> lines = rows.stream().map(this::ledgerKey).toList();
    List<byte @Nullable []> found = storage.readSnapshot(transaction -> transaction.get(lines));
    List<byte[]> stale = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      byte[] line = found.get(i);
      if (line != null) {
        stale.add(lines.get(i));
        for (ByteSource keys = new ByteSource(line); keys.remaining() > 0; ) {
          stale.add(keys.slice(Math.toIntExact(keys.unsigned())).rest());
        }
      }
    }
    remove(stale);
    return rows;
  }

  private void remove(List<byte[]> keys) {
    if (!keys.isEmpty()) {
      hasUnresolvedDeletes = true;
      shadow.runWithRetries(transaction -> keys.forEach(transaction::delete));
    }
  }

  @Override
  public boolean isRepeatable() {
    return !hasLedger;
  }

  @Override
  public void repeatRun(long before) {
    takeOver();
    hasUnresolvedDeletes = true;
    beforeInterruptedRun = before;
  }

  private void takeOver() {
    isEmpty = false;
    shadow.awaitLoads();
  }

  /// No undo log is needed, because the shards' MVCC history shows what was written.
  @Override
  public void rollBack(long to, LongSupplier now) {
    takeOver();
    List<byte[]> prefixes = Lists.map(storageIds, StorageIdAllocator::prefix);
    if (prefixes.isEmpty()) {
      return;
    }
    try (KeyWatch written = storage.watch(prefixes, to)) {
      long at = to;
      for (long until = now.getAsLong(); at < until; ) {
        KeyWatch.Round round = written.next(until, heartbeat);
        shadow.copy(round.keys(), to, key -> key);
        at = round.upTo();
      }
      // Waits until the intents of the restoring transactions are resolved.
      for (long until = now.getAsLong(); at < until; ) {
        at = written.next(until, heartbeat).upTo();
      }
    }
  }

  @Override
  public void close() {
    load.close();
  }
}
