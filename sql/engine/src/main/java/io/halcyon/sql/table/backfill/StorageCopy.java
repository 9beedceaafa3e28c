package io.halcyon.sql.table.backfill;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.OutOfLineValues;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.storage.KeyLoad;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads.ScanPage;
import io.halcyon.sql.storage.StorageReads.ScanRequest;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.table.write.EntrySorter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Copies all keys of a table to another storage id, byte for byte
/// (docs/internals/colocation.md#the-copy). It decodes no row, so it keeps row versions, calls no
/// user's function and can violate no constraint. Owned by one thread.
public final class StorageCopy implements ShadowBuilder {
  private static final int PAGE_KEYS = 5_000;
  private static final int KEYS_PER_TRANSACTION = 500;

  private final Storage storage;
  private final List<KeyRange> ranges;
  private final byte[] targetPrefix;
  private final KeyLoad load;
  private final EntrySorter sorter;
  private final ShadowWrites writes;

  /// @param target a shadow storage id
  /// @param load takes the runs, and is closed with this copy
  /// @param notAfter supplies the current upper limit for write timestamps
  /// @param heartbeat called periodically; may throw
  public StorageCopy(
      Storage storage,
      TableDescriptor table,
      int target,
      KeyLoad load,
      ProcessMemory memory,
      LongSupplier notAfter,
      Runnable heartbeat) {
    this.storage = storage;
    this.ranges = rangesOf(table);
    this.targetPrefix = StorageIdAllocator.prefix(target);
    this.load = load;
    this.sorter = new EntrySorter(memory);
    this.writes =
        new ShadowWrites(storage, List.of(target), KEYS_PER_TRANSACTION, notAfter, heartbeat);
  }

  /// Returns the ranges of a table's rows, index entries and out-of-line values, in key order.
  public static List<KeyRange> rangesOf(TableDescriptor table) {
    List<KeyRange> ranges = new ArrayList<>(List.of(OutOfLineValues.all(table)));
    for (IndexDescriptor index : table.indexes()) {
      int storageId = index.storage() == 0 ? table.storage() : index.storage();
      ranges.add(KeyRange.of(new KeyEncoder().tablePrefix(storageId, index.number()).toBytes()));
    }
    ranges.sort(Comparator.comparing(KeyRange::start, Arrays::compareUnsigned));
    return ranges;
  }

  /// Copies a table that no other transaction can write.
  ///
  /// @param progress called periodically; may throw
  public void copyAll(Runnable progress) {
    for (byte[] next = source().start(); next != null; ) {
      StorageTransaction snapshot = storage.begin(TransactionMode.READ_ONLY_SNAPSHOT);
      try {
        next = readRun(snapshot, next, PAGE_KEYS, this::isFull, _ -> progress.run());
        writeRun(snapshot, progress);
      } finally {
        snapshot.rollback();
      }
    }
  }

  @Override
  public KeyRange source() {
    return new KeyRange(ranges.getFirst().start(), ranges.getLast().toBefore(), null);
  }

  @Override
  public List<KeyRange> watchedRanges() {
    return ranges;
  }

  @Override
  public byte @Nullable [] readRun(
      StorageTransaction snapshot,
      byte[] from,
      int pageRows,
      BooleanSupplier enough,
      IntConsumer onRead) {
    int limit = Math.min(pageRows, PAGE_KEYS);
    for (KeyRange range : ranges) {
      byte[] start = Arrays.compareUnsigned(from, range.start()) > 0 ? from : range.start();
      while (Arrays.compareUnsigned(start, range.toBefore()) < 0) {
        ScanPage page = snapshot.scan(new ScanRequest(start, range.toBefore(), null, limit, false));
        for (int i = 0; i < page.keys().size(); i++) {
          sorter.add(moved(page.keys().get(i)), page.values().get(i));
        }
        onRead.accept(page.keys().size());
        start = page.more() ? range.behind(page.keys().getLast(), false).start() : range.toBefore();
        if (!page.keys().isEmpty() && enough.getAsBoolean()) {
          return start;
        }
      }
    }
    return null;
  }

  private byte[] moved(byte[] key) {
    byte[] moved = key.clone();
    System.arraycopy(targetPrefix, 0, moved, 0, targetPrefix.length);
    return moved;
  }

  @Override
  public boolean hasEntries() {
    return true;
  }

  @Override
  public boolean isFull() {
    return sorter.isFull();
  }

  @Override
  public boolean isOverfull() {
    return sorter.isOverfull();
  }

  @Override
  public void writeRun(StorageTransaction snapshot, Runnable progress) {
    sorter.drain(load::put, progress);
    load.finish();
  }

  @Override
  public void catchUp(
      KeyRange loadedRange, List<byte[]> changed, StorageTransaction before, long to) {
    List<byte[]> loaded =
        Lists.filter(
            changed,
            key -> loadedRange.contains(key) && Lists.any(ranges, range -> range.contains(key)));
    writes.copy(loaded, to, this::moved);
  }

  @Override
  public boolean isRepeatable() {
    return true;
  }

  @Override
  public void repeatRun(long before) {
    writes.awaitLoads();
  }

  /// Nothing has to be undone. The earlier builder has only copied keys that changed after the
  /// checkpoint, and the next rounds copy those again.
  @Override
  public void rollBack(long to, LongSupplier now) {
    writes.awaitLoads();
  }

  @Override
  public void close() {
    load.close();
    sorter.close();
  }
}
