package io.halcyon.sql.catalog.store;

import io.halcyon.core.key.KeyOrder;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.StorageReads;
import java.nio.ByteBuffer;

/// The oldest snapshot from which some kind of copy may still be stored, because older ones may
/// contain data that an erasure has removed.
///
/// Keys: `table 1 | index 21 | number (4)`, with the timestamp (8).
public enum ErasureFloor {
  STATISTICS(1),
  DATABASE_COPIES(2);

  private final int number;

  ErasureFloor(int number) {
    this.number = number;
  }

  /// Refuses snapshots before a timestamp from now on.
  public void raise(ReadsAndWrites transaction, long timestamp) {
    long floor = Math.max(timestamp, read(transaction));
    transaction.put(key(), ByteBuffer.allocate(Long.BYTES).putLong(floor).array());
  }

  /// Returns whether data from a snapshot may be stored. The commit validates the answer.
  public boolean allows(StorageReads transaction, long snapshot) {
    return snapshot >= read(transaction);
  }

  private long read(StorageReads transaction) {
    byte[] value = transaction.getValidated(key());
    return value == null ? 0 : ByteBuffer.wrap(value).getLong();
  }

  private byte[] key() {
    return CatalogIndex.STATISTICS_VERSION
        .key()
        .appendInt4(number, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }
}
