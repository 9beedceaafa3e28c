package io.halcyon.sql.table.backfill;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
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
import java.util.function.Consumer;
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
public final class ShadowStorageBuilder implements AutoCloseable {
  /// The number of keys that one transaction processes.
  private static final int KEYS_PER_TRANSACTION = 500;

  /// The same with an inverted index, where a row may have thousands of entries.
  private static final int INVERTED_KEYS_PER_TRANSACTION = 32;

  /// No other transaction writes these keys, so only a leader change forces a retry.
  private static final int ATTEMPTS_MAX = 5;

  private final Storage storage;
  private final BackfillRowProcessor processor;
  private final List<Integer> storageIds;
  private final LongSupplier notAfter;
  private final Runnable heartbeat;
  private final IndexLoad load;
  private final List<Integer> built;
  private final Set<Integer> distinct;
  private final boolean hasLedger;
  private final int keysPerTransaction;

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
    this.notAfter = notAfter;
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
    this.keysPerTransaction = inverted ? INVERTED_KEYS_PER_TRANSACTION : KEYS_PER_TRANSACTION;
    BackfillPlan.Rewrite rewrite = backfill.rewrite();
    this.hasLedger = rewrite != null && !rewrite.repeatable();
  }

  /// Returns whether the backfill writes entries, rather than only validating rows.
  public boolean hasEntries() {
    return !built.isEmpty();
  }

  /// Validates source rows that no earlier run had, and adds their entries to the run.
  ///
  /// @throws io.halcyon.sql.error.SqlError if a row violates a constraint
  public void add(Batch rows, StorageTransaction snapshot) {
    Batch converted = processor.convertAndCheck(rows, snapshot);
    load.add(converted);
    writeLedger(rows, converted, load::put);
  }

  /// Returns whether the run should end.
  public boolean isFull() {
    return load.isFull();
  }

  /// Returns whether the run must end.
  public boolean isOverfull() {
    return load.isOverfull();
  }

  /// Writes the run, and waits until it is stored.
  ///
  /// @param snapshot the snapshot of the run's rows, which the earlier runs must have caught up to
  /// @param progress called periodically; may throw
  /// @throws io.halcyon.sql.error.SqlError if two rows have the same key in a unique index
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

  /// Advances the entries from the rows of one snapshot to the rows at a later timestamp.
  ///
  /// @param loadedRange the range of rows that has been loaded
  /// @param changed the keys of all watched rows that changed in between; may contain other keys
  /// @throws io.halcyon.sql.error.SqlError if a row violates a constraint
  public void catchUp(
      KeyRange loadedRange, List<byte[]> changed, StorageTransaction before, long to) {
    if (changed.isEmpty()) {
      return;
    }
    StorageTransaction after = storage.beginAt(to);
    try {
      inChunks(changed, part -> processor.requireNoOrphans(part, before, after));
      // All deletions come first, because a unique value may have moved from one row to another.
      List<byte[]> toInsert = new ArrayList<>();
      inChunks(
          changed.stream().filter(loadedRange::contains).toList(),
          part ->
              toInsert.addAll(hasLedger ? removeByLedger(part) : removeStale(part, before, after)));
      inChunks(toInsert, part -> runWithRetries(transaction -> add(part, after, transaction)));
    } finally {
      after.rollback();
    }
  }

  private void add(List<byte[]> keys, StorageTransaction snapshot, StorageTransaction to) {
    EntryWrites writes = new DirectWrites(to);
    TableWriter writer =
        new TableWriter(
            writes, processor.target(), processor.backfill().schema(), processor.context());
    processor.read(
        snapshot,
        KeyRange.points(keys),
        rows -> {
          Batch converted = processor.convertAndCheck(rows, snapshot);
          writer.fill(built, distinct, converted);
          writeLedger(rows, converted, writes::put);
        });
  }

  /// Deletes the entries of the rows whose entries have changed, and returns the rows that need new
  /// entries.
  private List<byte[]> removeStale(
      List<byte[]> rows, StorageTransaction before, StorageTransaction after) {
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
            current.putAll(entries(newVersion, processor.convertAndCheck(newVersion, after))));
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
      runWithRetries(transaction -> keys.forEach(transaction::delete));
    }
  }

  /// Returns whether a row always gives the same entries, so that a run can be repeated.
  public boolean isRepeatable() {
    return !hasLedger;
  }

  /// Continues the work of an earlier builder that can no longer write, and that wrote only a part
  /// of one run after a timestamp. The next run must have all rows of that one, from the same
  /// snapshot. It then overwrites those entries, which is much faster than deleting them.
  public void repeatRun(long before) {
    takeOver();
    hasUnresolvedDeletes = true;
    beforeInterruptedRun = before;
  }

  /// Returns the key prefixes of the shadow storage, once the earlier builder's loads have ended.
  private List<byte[]> takeOver() {
    isEmpty = false;
    List<byte[]> prefixes = storageIds.stream().map(StorageIdAllocator::prefix).toList();
    for (byte[] prefix : prefixes) {
      // A read waits for in-flight bulk loads, which a watch would not report.
      KeyRange all = KeyRange.of(prefix);
      var _ =
          storage.readSnapshot(look ->
              look.scan(
                  new StorageTransaction.ScanRequest(all.start(), all.toBefore(), null, 1, false)));
    }
    return prefixes;
  }

  /// Restores the shadow storage to its state at a timestamp. The earlier writer must no longer be
  /// able to write. No undo log is needed, because the shards' MVCC history shows what was written.
  ///
  /// @param now supplies a timestamp above all acknowledged writes
  /// @throws io.halcyon.core.failure.HalcyonException with `OutOfRange` if that history is no
  ///   longer available
  public void rollBack(long to, LongSupplier now) {
    List<byte[]> prefixes = takeOver();
    if (prefixes.isEmpty()) {
      return;
    }
    try (KeyWatch written = storage.watch(prefixes, to)) {
      long at = to;
      for (long until = now.getAsLong(); at < until; ) {
        KeyWatch.Round round = written.next(until, heartbeat);
        inChunks(round.keys(), keys -> restore(keys, to));
        at = round.upTo();
      }
      // Waits until the intents of the restoring transactions are resolved.
      for (long until = now.getAsLong(); at < until; ) {
        at = written.next(until, heartbeat).upTo();
      }
    }
  }

  private void restore(List<byte[]> keys, long to) {
    List<byte @Nullable []> values = storage.readSnapshotAt(to, snapshot -> snapshot.get(keys));
    runWithRetries(transaction -> {
      for (int i = 0; i < keys.size(); i++) {
        transaction.putDerived(keys.get(i), values.get(i));
      }
    });
  }

  private void inChunks(List<byte[]> keys, Consumer<List<byte[]>> task) {
    for (int from = 0; from < keys.size(); from += keysPerTransaction) {
      heartbeat.run();
      splittingIfTooLarge(
          keys.subList(from, Math.min(keys.size(), from + keysPerTransaction)), task);
    }
  }

  /// Splits the keys in half and retries if wide rows make a transaction too large.
  private static void splittingIfTooLarge(List<byte[]> keys, Consumer<List<byte[]>> task) {
    try {
      task.accept(keys);
    } catch (HalcyonException e) {
      boolean tooLarge =
          e.failure() instanceof Failure.TxnTooLarge || e.failure() instanceof Failure.Overloaded;
      if (!tooLarge || keys.size() == 1) {
        throw e;
      }
      splittingIfTooLarge(keys.subList(0, keys.size() / 2), task);
      splittingIfTooLarge(keys.subList(keys.size() / 2, keys.size()), task);
    }
  }

  private void runWithRetries(Consumer<StorageTransaction> work) {
    for (int tries = 1; ; tries++) {
      StorageTransaction transaction = storage.begin(TransactionMode.DEFAULT);
      try {
        transaction.markBulk();
        work.accept(transaction);
        transaction.commit(notAfter.getAsLong());
        return;
      } catch (HalcyonException e) {
        if (tries == ATTEMPTS_MAX || !(e.failure() instanceof Failure.MustRestart)) {
          throw e;
        }
      } finally {
        transaction.rollback();
      }
    }
  }

  @Override
  public void close() {
    load.close();
  }
}
