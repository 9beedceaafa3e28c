package io.halcyon.sql.catalog.store;

import io.halcyon.core.key.KeyDecoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.KeyType;
import io.halcyon.sql.storage.PrefixScan;
import io.halcyon.sql.storage.StorageTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// How leases of the catalog, fences against them, and the gates of tables are stored: beside the
/// catalog, on its shard.
///
/// Keys: `table 1 | index 4 | holder (8)`, with the timestamp until which the holder may go by the
/// version that it read when it wrote this; `table 1 | index 5 | change (8)`, with the timestamp
/// until which nobody may take a lease. What has passed means nothing. `table 1 | index 6 | table
/// (4)` is locked, never written: by changes of the table's schema, and by those who use it; the
/// negated id stands for its writers. Stateless.
public final class LeaseStore {

  private LeaseStore() {}

  /// A lease or a fence.
  ///
  /// @param until the last timestamp for which it holds
  public record Held(byte[] key, long until) {}

  /// Returns all leases, those that have passed too.
  public static List<Held> leases(StorageTransaction transaction) {
    return all(transaction, CatalogIndex.LEASES);
  }

  /// Returns all fences, those that have passed too.
  public static List<Held> fences(StorageTransaction transaction) {
    return all(transaction, CatalogIndex.FENCES);
  }

  public static void putLease(StorageTransaction transaction, long holder, long until) {
    transaction.put(key(CatalogIndex.LEASES, holder), value(until));
  }

  public static void removeLease(StorageTransaction transaction, long holder) {
    transaction.delete(key(CatalogIndex.LEASES, holder));
  }

  public static void putFence(StorageTransaction transaction, long change, long until) {
    transaction.put(key(CatalogIndex.FENCES, change), value(until));
  }

  public static void removeFence(StorageTransaction transaction, long change) {
    transaction.delete(key(CatalogIndex.FENCES, change));
  }

  /// Returns what stands for a table when it is locked as a whole.
  public static byte[] gate(int table) {
    return CatalogIndex.GATES
        .key()
        .appendInt4(table, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }

  /// Returns the number of the gate that has a key; 0 if it is another key.
  public static int gateOf(byte[] key) {
    byte[] prefix = CatalogIndex.GATES.key().toBytes();
    if (Arrays.mismatch(prefix, key) != prefix.length || key.length != gate(0).length) {
      return 0;
    }
    KeyDecoder columns = new KeyDecoder(key, prefix.length, key.length - prefix.length);
    return (Integer)
        Objects.requireNonNull(columns.next(KeyType.Scalar.INT4, KeyOrder.ASC_NULLS_LAST));
  }

  private static List<Held> all(StorageTransaction transaction, CatalogIndex index) {
    List<Held> all = new ArrayList<>();
    PrefixScan.forEach(
        transaction,
        index.key().toBytes(),
        (key, value) -> all.add(new Held(key, ByteBuffer.wrap(value).getLong())));
    return all;
  }

  private static byte[] key(CatalogIndex index, long id) {
    return index.key().appendInt8(id, KeyOrder.ASC_NULLS_LAST).distributedBy(0, 0).toBytes();
  }

  private static byte[] value(long until) {
    return ByteBuffer.allocate(Long.BYTES).putLong(until).array();
  }
}
