package io.halcyon.sql.engine.catalog;

import io.halcyon.core.memory.MemoryReservation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.storage.StorageReads.ScanPage;
import io.halcyon.sql.storage.StorageReads.ScanRequest;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The stored keys and values of one version of a cached table: rows, index entries and out-of-line
/// values. Its memory is reserved until the cache and all transactions have released it.
/// Thread-safe.
public final class CachedRows {
  private final TableDescriptor table;
  private final byte[][] keys;
  private final byte[][] values;
  private final MemoryReservation reservation;
  private final AtomicInteger holders = new AtomicInteger(1);

  /// @param keys in unsigned order
  CachedRows(
      TableDescriptor table,
      List<byte[]> keys,
      List<byte[]> values,
      MemoryReservation reservation) {
    this.table = table;
    this.keys = keys.toArray(byte[][]::new);
    this.values = values.toArray(byte[][]::new);
    this.reservation = reservation;
  }

  public TableDescriptor table() {
    return table;
  }

  /// Returns a key's value; null if it is absent.
  public byte @Nullable [] get(byte[] key) {
    int at = search(key);
    return at < 0 ? null : values[at];
  }

  public ScanPage scan(ScanRequest request) {
    int from = ceiling(request.start());
    int to = Math.max(from, ceiling(request.end()));
    int count = Math.min(to - from, request.limit());
    int first = request.reverse() ? to - count : from;
    List<byte[]> pageKeys = Arrays.asList(Arrays.copyOfRange(keys, first, first + count));
    List<byte[]> pageValues = Arrays.asList(Arrays.copyOfRange(values, first, first + count));
    return request.reverse()
        ? new ScanPage(pageKeys.reversed(), pageValues.reversed(), count < to - from)
        : new ScanPage(pageKeys, pageValues, count < to - from);
  }

  private int ceiling(byte[] key) {
    int at = search(key);
    return at < 0 ? -at - 1 : at;
  }

  private int search(byte[] key) {
    return Arrays.binarySearch(keys, key, Arrays::compareUnsigned);
  }

  /// Adds a holder; returns false if the last one has left.
  boolean retain() {
    return holders.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
  }

  public void release() {
    if (holders.decrementAndGet() == 0) {
      reservation.releaseAll();
    }
  }
}
