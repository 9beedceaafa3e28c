package io.halcyon.sql.table.backfill;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.EntryWrites;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.storage.KeyLoad;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.scan.EntrySource;
import io.halcyon.sql.table.scan.RowDecoder;
import io.halcyon.sql.table.scan.RowSource;
import io.halcyon.sql.table.write.EntrySorter;
import io.halcyon.sql.table.write.TableWriter;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Bulk-loads indexes for existing rows, under storage ids that no committed catalog references
/// (docs/adr/0025). With the primary index among them, that rewrites the table.
///
/// The entries are sorted and written a run at a time. Duplicates within a run are adjacent, so
/// only later runs have to look their unique keys up. Owned by one thread.
public final class IndexLoad implements AutoCloseable {

  // The limits of one lookup.
  private static final int LOOKUP_KEYS_MAX = 1_000;
  private static final int LOOKUP_BYTES_MAX = 1 << 20;

  /// The indexes to load.
  ///
  /// @param numbers the numbers of indexes of `layout`, all of which are empty at first
  /// @param distinct those whose keys are known to be distinct
  public record Indexes(
      TableLayout layout, String schema, List<Integer> numbers, Set<Integer> distinct) {}

  private final Storage storage;
  private final KeyLoad target;
  private final EntrySorter sorter;
  private final TableLayout layout;
  private final List<Integer> numbers;
  private final Set<Integer> all;

  /// The key ranges of the indexes whose keys have to be checked.
  private final List<KeyRange> unique = new ArrayList<>();

  private final EvaluationContext context;
  private final TableWriter writer;
  private long addedBytes;

  /// @param target takes the sorted runs, and is closed with this load
  public IndexLoad(
      Storage storage,
      KeyLoad target,
      ProcessMemory memory,
      Indexes indexes,
      EvaluationContext context) {
    this.storage = storage;
    this.target = target;
    this.sorter = new EntrySorter(memory);
    this.layout = indexes.layout();
    this.numbers = List.copyOf(indexes.numbers());
    this.all = Set.copyOf(numbers);
    this.context = context;
    this.writer = new TableWriter(new SortedWrites(), layout, indexes.schema(), context);
    for (int number : numbers) {
      EntryLayout index = layout.indexNumbered(number).entries();
      if (index.index().unique()
          && !indexes.distinct().contains(number)
          && !writer.isRandomKey(index)) {
        unique.add(index.all());
      }
    }
  }

  TableWriter writer() {
    return writer;
  }

  /// Adds the entries of rows that have all of the table's columns to the run.
  public void add(Batch rows) {
    writer.fill(numbers, all, rows);
  }

  /// Adds a key that belongs to no index to the run.
  void put(byte[] key, byte[] value) {
    sorter.add(key, value);
  }

  /// Returns the size of the entries of all runs so far.
  public long bytes() {
    return addedBytes;
  }

  /// See {@link EntrySorter#isFull}.
  public boolean isFull() {
    return sorter.isFull();
  }

  /// See {@link EntrySorter#isOverfull}.
  boolean isOverfull() {
    return sorter.isOverfull();
  }

  /// Writes the run, and waits until it is stored.
  ///
  /// @param source the transaction that has read the run's rows
  /// @param earlier a snapshot with the entries of all earlier runs; null if there are none
  /// @param heartbeat called periodically; may throw
  /// @throws SqlError 23505 if two rows have the same key in a unique index
  public void writeRun(
      StorageTransaction source, @Nullable StorageTransaction earlier, Runnable heartbeat) {
    Run run = new Run(source, earlier);
    sorter.drain(run::add, heartbeat);
    run.writePending();
    target.finish();
  }

  /// Checks and writes the sorted entries of a run.
  private final class Run {
    private final ScanAccess source;
    private final @Nullable StorageTransaction earlier;
    private byte[] previous = {};

    // The entries that have not been looked up yet.
    private final List<byte[]> keys = new ArrayList<>();
    private final List<byte[]> values = new ArrayList<>();
    private int bytes;

    Run(ScanAccess source, @Nullable StorageTransaction earlier) {
      this.source = source;
      this.earlier = earlier;
    }

    void add(byte[] key, byte[] value) {
      boolean repeated = Arrays.equals(key, previous);
      previous = key;
      if (repeated) {
        // Other keys repeat only if a primary key does, which is reported.
        if (isUnique(key)) {
          writePending();
          throw duplicate(key, value, source);
        }
      } else if (earlier != null && isUnique(key)) {
        keys.add(key);
        values.add(value);
        bytes += key.length + value.length;
        if (keys.size() == LOOKUP_KEYS_MAX || bytes >= LOOKUP_BYTES_MAX) {
          writePending();
        }
      } else {
        writePending();
        target.put(key, value);
      }
    }

    void writePending() {
      if (earlier == null || keys.isEmpty()) {
        return;
      }
      List<byte @Nullable []> found = earlier.peek(keys);
      for (int i = 0; i < keys.size(); i++) {
        if (found.get(i) != null) {
          throw duplicate(keys.get(i), values.get(i), source);
        }
        target.put(keys.get(i), values.get(i));
      }
      keys.clear();
      values.clear();
      bytes = 0;
    }
  }

  private boolean isUnique(byte[] key) {
    return Lists.any(unique, range -> range.contains(key));
  }

  /// Returns the error for an entry whose key is taken. The message needs the entry's row, because
  /// a key does not keep the values of expressions and collated texts.
  private SqlError duplicate(byte[] key, byte[] value, ScanAccess source) {
    EntryLayout index = layout.indexNumbered(StoredKey.indexNumber(key)).entries();
    if (!all.contains(IndexDescriptor.PRIMARY)) {
      return duplicate(index, key, value, source);
    }
    // The rows of a rewritten table sort before the entries of its other indexes.
    target.finish();
    return storage.readSnapshot(loaded -> duplicate(index, key, value, loaded));
  }

  private SqlError duplicate(EntryLayout index, byte[] key, byte[] value, ScanAccess rows) {
    List<byte[]> rowKey = List.of(key);
    if (!index.index().primary()) {
      int width = layout.table().columns().size();
      var decoder = new RowDecoder(rows, layout.rows(), Set.of(), width, context);
      var entry = new EntrySource.Page(List.of(key), List.of(value), null);
      rowKey = layout.primaryKeys(decoder.keyColumns(index, entry));
    }
    List<Batch> found = new ArrayList<>();
    RowSource.forEach(rows, layout, KeyRange.points(rowKey), context, found::add);
    // The row's key cannot be recomputed if its collation is outdated.
    return found.isEmpty()
        ? TableWriter.notUnique(index.index().name())
        : writer.notUnique(index.index().number(), found.getFirst());
  }

  @Override
  public void close() {
    target.close();
    sorter.close();
  }

  /// Collects the entries of new rows in the sorter.
  private final class SortedWrites implements EntryWrites {
    @Override
    public void put(byte[] key, byte[] value) {
      addedBytes += key.length + value.length;
      sorter.add(key, value);
    }

    @Override
    public void delete(byte[] key) {
      throw new IllegalStateException("a bulk load deletes nothing");
    }

    @Override
    public List<byte @Nullable []> get(List<byte[]> keys) {
      throw new IllegalStateException("unique keys are checked after the sort");
    }

    @Override
    public List<byte @Nullable []> peek(List<byte[]> keys) {
      return storage.readSnapshot(transaction -> transaction.peek(keys));
    }
  }
}
