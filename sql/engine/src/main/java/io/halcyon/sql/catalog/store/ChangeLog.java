package io.halcyon.sql.catalog.store;

import io.halcyon.core.key.KeyOrder;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageWrites;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Records which rows each version has changed, so that a cache can read only those. It is a ring
/// buffer of fixed size; a reader that finds a version missing reads everything instead.
///
/// Keys: `table 1 | index | slot (4)`, with `version (8) | row id (8) ...`.
public record ChangeLog(CatalogIndex index) {
  private static final int SLOTS = 4_096;

  /// A larger change is not logged, and a reader stops collecting beyond this many rows.
  private static final int ROWS_MAX = 65_536;

  private static final int PAGE = 128;

  public void append(StorageWrites transaction, long version, Collection<Long> rows) {
    if (rows.size() <= ROWS_MAX) {
      ByteBuffer entry = ByteBuffer.allocate(Long.BYTES * (1 + rows.size())).putLong(version);
      rows.forEach(entry::putLong);
      transaction.put(key(version), entry.array());
    }
  }

  /// Returns the rows changed after one version and up to another; null if the log does not cover
  /// that range.
  public @Nullable SortedSet<Long> between(StorageReads transaction, long after, long upTo) {
    if (upTo < after || upTo - after > SLOTS) {
      return null;
    }
    SortedSet<Long> rows = new TreeSet<>();
    for (long version = after; version < upTo; ) {
      List<byte[]> keys =
          LongStream.rangeClosed(version + 1, upTo).limit(PAGE).mapToObj(this::key).toList();
      for (byte[] value : transaction.peek(keys)) {
        version++;
        ByteBuffer entry = value == null ? null : ByteBuffer.wrap(value);
        if (entry == null || entry.getLong() != version || rows.size() > ROWS_MAX) {
          return null;
        }
        while (entry.hasRemaining()) {
          rows.add(entry.getLong());
        }
      }
    }
    return rows;
  }

  private byte[] key(long version) {
    return index
        .key()
        .appendInt4((int) (version % SLOTS), KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }
}
