package io.halcyon.sql.catalog;

import io.halcyon.core.key.KeyOrder;
import io.halcyon.sql.storage.StorageTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// How advisory locks are stored: beside the catalog, on its shard, so that they outlast any
/// leader.
///
/// Keys: `table 1 | index 12 | space (4) | number (8)`, with who has the lock: `holder (8) |
/// exclusive (1) | until (8)` for each. Who holds beyond its timestamp holds no more. Stateless.
public final class AdvisoryLockStore {
  private static final int HOLDER_BYTES = 2 * Long.BYTES + 1;

  private AdvisoryLockStore() {}

  /// Who has a lock.
  ///
  /// @param until the last timestamp for which it does
  public record Holder(long id, boolean exclusive, long until) {}

  /// Returns the space of the locks of a database: each has two of its own.
  ///
  /// @param kind 0 or 1
  public static int space(int database, int kind) {
    return database == DatabaseDescriptor.FIRST_ID ? kind : 2 * database + kind;
  }

  /// Returns who has a lock at the transaction's snapshot. If that changes before the commit, the
  /// transaction loses.
  public static List<Holder> holders(StorageTransaction transaction, int space, long number) {
    byte[] value = transaction.getValidated(key(space, number));
    List<Holder> holders = new ArrayList<>();
    ByteBuffer buffer = ByteBuffer.wrap(value == null ? new byte[0] : value);
    while (buffer.remaining() >= HOLDER_BYTES) {
      Holder holder = new Holder(buffer.getLong(), buffer.get() != 0, buffer.getLong());
      if (holder.until() >= transaction.readTimestamp()) {
        holders.add(holder);
      }
    }
    return holders;
  }

  public static void write(
      StorageTransaction transaction, int space, long number, List<Holder> holders) {
    if (holders.isEmpty()) {
      transaction.delete(key(space, number));
      return;
    }
    ByteBuffer buffer = ByteBuffer.allocate(HOLDER_BYTES * holders.size());
    for (Holder holder : holders) {
      buffer.putLong(holder.id()).put((byte) (holder.exclusive() ? 1 : 0)).putLong(holder.until());
    }
    transaction.put(key(space, number), buffer.array());
  }

  private static byte[] key(int space, long number) {
    return CatalogIndex.ADVISORY_LOCKS
        .key()
        .appendInt4(space, KeyOrder.ASC_NULLS_LAST)
        .appendInt8(number, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }
}
