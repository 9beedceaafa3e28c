package io.halcyon.sql.table.backfill;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.encoding.OutOfLineValues;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.storage.KeyLoad;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageReads.RangePart;
import io.halcyon.sql.storage.StorageReads.RangesRequest;
import io.halcyon.sql.storage.StorageReads.ScanPage;
import io.halcyon.sql.storage.StorageReads.ScanRequest;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionMode;
import io.halcyon.sql.table.write.EntrySorter;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Copies all keys of tables to other storage ids, byte for byte
/// (docs/internals/colocation.md#the-copy). It decodes no row, so it keeps row versions, calls no
/// user's function and can violate no constraint. Owned by one thread.
public final class StorageCopy implements ShadowBuilder {
  private static final int PAGE_KEYS = 5_000;
  private static final int KEYS_PER_TRANSACTION = 500;
  private static final Comparator<KeyRange> BY_START =
      Comparator.comparing(KeyRange::start, Arrays::compareUnsigned);

  /// The most ranges in one read. Those after a long one are read in vain.
  private static final int RANGES_PER_PAGE = 256;

  private final Storage storage;
  private final List<KeyRange> ranges;
  private final IntUnaryOperator targets;
  private final KeyLoad load;
  private final EntrySorter sorter;
  private final ShadowWrites writes;
  private long keysRead;
  private long bytesRead;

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
    this(storage, List.of(table), _ -> target, load, memory, notAfter, heartbeat);
  }

  /// @param tables at least one
  /// @param targets returns the shadow storage id for each of their storage ids
  public StorageCopy(
      Storage storage,
      List<TableDescriptor> tables,
      IntUnaryOperator targets,
      KeyLoad load,
      ProcessMemory memory,
      LongSupplier notAfter,
      Runnable heartbeat) {
    this.storage = storage;
    this.ranges =
        tables.stream().flatMap(table -> rangesOf(table).stream()).sorted(BY_START).toList();
    this.targets = targets;
    this.load = load;
    this.sorter = new EntrySorter(memory);
    List<Integer> shadowIds =
        ranges.stream().map(range -> targetOf(range.start())).distinct().toList();
    this.writes = new ShadowWrites(storage, shadowIds, KEYS_PER_TRANSACTION, notAfter, heartbeat);
  }

  /// Returns the ranges of a table's rows, index entries and out-of-line values, in key order.
  public static List<KeyRange> rangesOf(TableDescriptor table) {
    List<KeyRange> ranges = new ArrayList<>(List.of(OutOfLineValues.all(table)));
    for (IndexDescriptor index : table.indexes()) {
      int storageId = index.storage() == 0 ? table.storage() : index.storage();
      ranges.add(KeyRange.of(new KeyEncoder().tablePrefix(storageId, index.number()).toBytes()));
    }
    ranges.sort(BY_START);
    return ranges;
  }

  /// Returns when the loads into some shadow storage ids that are in flight have ended.
  ///
  /// @param heartbeat called periodically; may throw
  public static void awaitLoads(Storage storage, List<Integer> shadowIds, Runnable heartbeat) {
    new ShadowWrites(storage, shadowIds, KEYS_PER_TRANSACTION, () -> 0, heartbeat).awaitLoads();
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
    Deque<KeyRange> left = new ArrayDeque<>();
    for (KeyRange range : ranges) {
      if (Arrays.compareUnsigned(from, range.toBefore()) < 0) {
        left.add(range.contains(from) ? range.between(from, range.toBefore()) : range);
      }
    }
    boolean inLongRange = false;
    while (!left.isEmpty()) {
      List<RangePart> parts =
          inLongRange ? readFirst(snapshot, left, limit) : readSeveral(snapshot, left, limit);
      int keys = 0;
      for (RangePart part : parts) {
        left.removeFirst();
        for (int i = 0; i < part.keys().size(); i++) {
          sorter.add(moved(part.keys().get(i)), part.values().get(i));
          bytesRead += part.keys().get(i).length + part.values().get(i).length;
        }
        keys += part.keys().size();
        KeyRange rest = part.rest();
        inLongRange = rest != null;
        if (rest != null) {
          left.addFirst(rest);
          break;
        }
      }
      keysRead += keys;
      onRead.accept(keys);
      if (keys > 0 && !left.isEmpty() && enough.getAsBoolean()) {
        return left.getFirst().start();
      }
    }
    return null;
  }

  /// Returns the number of keys that all runs have read.
  public long keysRead() {
    return keysRead;
  }

  /// Returns the size of the keys and values that all runs have read.
  public long bytesRead() {
    return bytesRead;
  }

  private static List<RangePart> readSeveral(
      StorageReads snapshot, Deque<KeyRange> left, int limit) {
    List<KeyRange> next = left.stream().limit(RANGES_PER_PAGE).toList();
    return snapshot.scanAll(new RangesRequest(next, limit, Integer.MAX_VALUE, false));
  }

  private static List<RangePart> readFirst(StorageReads snapshot, Deque<KeyRange> left, int limit) {
    KeyRange range = left.getFirst();
    ScanPage page =
        snapshot.scan(new ScanRequest(range.start(), range.toBefore(), null, limit, false));
    return List.of(
        new RangePart(
            page.keys(),
            page.values(),
            page.more() ? range.behind(page.keys().getLast(), false) : null));
  }

  private byte[] moved(byte[] key) {
    return ByteBuffer.wrap(key.clone()).putInt(1, targetOf(key)).array();
  }

  /// Returns the shadow storage id to which a source key is copied.
  public int targetOf(byte[] key) {
    // The storage id follows the keyspace byte.
    return targets.applyAsInt(ByteBuffer.wrap(key).getInt(1));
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
