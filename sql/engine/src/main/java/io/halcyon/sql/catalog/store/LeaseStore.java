package io.halcyon.sql.catalog.store;

import io.halcyon.core.key.KeyDecoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.KeyType;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.storage.PrefixScan;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageReads.RangePart;
import io.halcyon.sql.storage.StorageReads.RangesRequest;
import io.halcyon.sql.storage.StorageWrites;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/// Stores catalog leases, fences against them, and the keys of table metadata locks next to the
/// catalog, on its shard.
///
/// Keys: `table 1 | index 4 | holder (8)` holds the timestamp until which the holder may use the
/// catalog version that it read when it wrote the lease, and then its length in milliseconds if
/// that catalog has cached tables. `table 1 | index 5 | change (8)` holds the timestamp until which
/// no lease may be taken. Expired entries have no effect. `table 1 | index 6 | table (4)` is the
/// metadata lock, which DDL on the table and the table's users lock but never write. The negated
/// table id is the writers' lock. Stateless.
public final class LeaseStore {

  private LeaseStore() {}

  /// A lease or a fence.
  ///
  /// @param until the last timestamp at which it is valid
  /// @param timedMillis for how long after its request the holder of a lease reads cached tables
  ///   without a timestamp; 0 if it reads none
  public record ExpiringEntry(byte[] key, long until, long timedMillis) {}

  /// Returns all leases, including expired ones.
  public static List<ExpiringEntry> leases(StorageReads transaction) {
    return all(transaction, CatalogIndex.LEASES);
  }

  /// Like {@link #leases}, and reads the catalog version in the same request. A change of the
  /// catalog therefore commits above the transaction's snapshot.
  public static List<ExpiringEntry> leasesReadingVersion(StorageReads transaction) {
    List<KeyRange> ranges =
        Lists.map(
            List.of(CatalogIndex.VERSION, CatalogIndex.LEASES),
            index -> PrefixScan.range(index.key().toBytes()));
    List<RangePart> parts =
        transaction.scanAll(new RangesRequest(ranges, PrefixScan.PAGE, PrefixScan.PAGE + 1, false));
    if (Lists.any(parts, part -> part.rest() != null || part.keys().size() >= PrefixScan.PAGE)) {
      var _ = CatalogStore.version(transaction);
      return leases(transaction);
    }
    RangePart leases = parts.getLast();
    return IntStream.range(0, leases.keys().size())
        .mapToObj(i -> parse(leases.keys().get(i), leases.values().get(i)))
        .toList();
  }

  /// Returns all fences, including expired ones.
  public static List<ExpiringEntry> fences(StorageReads transaction) {
    return all(transaction, CatalogIndex.FENCES);
  }

  /// @param timedMillis see {@link ExpiringEntry}
  public static void putLease(
      StorageWrites transaction, long holder, long until, long timedMillis) {
    transaction.put(
        key(CatalogIndex.LEASES, holder),
        timedMillis == 0
            ? value(until)
            : ByteBuffer.allocate(2 * Long.BYTES).putLong(until).putLong(timedMillis).array());
  }

  public static void removeLease(StorageWrites transaction, long holder) {
    transaction.delete(key(CatalogIndex.LEASES, holder));
  }

  public static void putFence(StorageWrites transaction, long change, long until) {
    transaction.put(key(CatalogIndex.FENCES, change), value(until));
  }

  /// Only its owner writes a fence, so the deletion needs no conflict check.
  public static void removeFence(StorageWrites transaction, long change) {
    transaction.putDerived(key(CatalogIndex.FENCES, change), null);
  }

  /// Returns the key of a table's metadata lock.
  public static byte[] metadataLockKey(int table) {
    return CatalogIndex.GATES
        .key()
        .appendInt4(table, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }

  /// Returns whether a key is that of any lock on the catalog's objects.
  public static boolean isLockKey(byte[] key) {
    byte[] prefix = CatalogIndex.GATES.key().toBytes();
    return Arrays.mismatch(prefix, key) == prefix.length;
  }

  /// Returns the number in a metadata lock's key; 0 for any other key.
  public static int metadataLockOf(byte[] key) {
    byte[] prefix = CatalogIndex.GATES.key().toBytes();
    if (!isLockKey(key) || key.length != metadataLockKey(0).length) {
      return 0;
    }
    KeyDecoder columns = new KeyDecoder(key, prefix.length, key.length - prefix.length);
    return (Integer)
        Objects.requireNonNull(columns.next(KeyType.Scalar.INT4, KeyOrder.ASC_NULLS_LAST));
  }

  private static List<ExpiringEntry> all(StorageReads transaction, CatalogIndex index) {
    List<ExpiringEntry> all = new ArrayList<>();
    PrefixScan.forEach(
        transaction, index.key().toBytes(), (key, value) -> all.add(parse(key, value)));
    return all;
  }

  private static ExpiringEntry parse(byte[] key, byte[] value) {
    ByteBuffer fields = ByteBuffer.wrap(value);
    return new ExpiringEntry(key, fields.getLong(), fields.hasRemaining() ? fields.getLong() : 0);
  }

  private static byte[] key(CatalogIndex index, long id) {
    return index.key().appendInt8(id, KeyOrder.ASC_NULLS_LAST).distributedBy(0, 0).toBytes();
  }

  private static byte[] value(long until) {
    return ByteBuffer.allocate(Long.BYTES).putLong(until).array();
  }
}
