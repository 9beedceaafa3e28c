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
/// Keys: `table 1 | index 4 | holder (8)` is a lease, and `table 1 | index 5 | change (8)` a fence.
/// Both hold `until (8) | timed milliseconds (8) | classes (8)`; see {@link ExpiringEntry}. The
/// value ends early if the rest is 0 and all classes, which is how earlier releases stored them.
/// Expired entries have no effect. `table 1 | index 6 | table (4)` is the metadata lock, which DDL
/// on the table and the table's users lock but never write. The negated table id is the writers'
/// lock. Stateless.
public final class LeaseStore {

  private LeaseStore() {}

  /// A lease or a fence.
  ///
  /// @param until the last timestamp at which it is valid
  /// @param timedMillis for how long after its request the holder of a lease reads cached tables
  ///   without a timestamp; 0 if it reads none
  /// @param classes those that the holder may use, or that no holder may begin to use
  public record ExpiringEntry(byte[] key, long until, long timedMillis, DatabaseClasses classes) {}

  /// The leases or the fences of a snapshot, including expired ones, and its catalog version.
  public record VersionedEntries(long version, List<ExpiringEntry> entries) {}

  /// Returns all leases, including expired ones.
  public static List<ExpiringEntry> leases(StorageReads transaction) {
    return all(transaction, CatalogIndex.LEASES);
  }

  /// Like {@link #leases}, and reads the catalog version in the same request. A change of the
  /// catalog therefore commits above the transaction's snapshot.
  public static List<ExpiringEntry> leasesReadingVersion(StorageReads transaction) {
    return withVersion(transaction, CatalogIndex.LEASES).entries();
  }

  /// Returns all fences, including expired ones.
  public static List<ExpiringEntry> fences(StorageReads transaction) {
    return all(transaction, CatalogIndex.FENCES);
  }

  /// Like {@link #fences}, and reads the catalog version in the same request.
  public static VersionedEntries fencesWithVersion(StorageReads transaction) {
    return withVersion(transaction, CatalogIndex.FENCES);
  }

  private static VersionedEntries withVersion(StorageReads transaction, CatalogIndex index) {
    List<KeyRange> ranges =
        Lists.map(
            List.of(CatalogIndex.VERSION, index), each -> PrefixScan.range(each.key().toBytes()));
    List<RangePart> parts =
        transaction.scanAll(new RangesRequest(ranges, PrefixScan.PAGE, PrefixScan.PAGE + 1, false));
    if (Lists.any(parts, part -> part.rest() != null || part.keys().size() >= PrefixScan.PAGE)) {
      return new VersionedEntries(CatalogStore.version(transaction), all(transaction, index));
    }
    List<byte[]> version = parts.getFirst().values();
    RangePart entries = parts.getLast();
    return new VersionedEntries(
        version.isEmpty() ? 0 : ByteBuffer.wrap(version.getFirst()).getLong(),
        IntStream.range(0, entries.keys().size())
            .mapToObj(i -> parse(entries.keys().get(i), entries.values().get(i)))
            .toList());
  }

  /// @param timedMillis see {@link ExpiringEntry}
  public static void putLease(
      StorageWrites transaction,
      long holder,
      long until,
      long timedMillis,
      DatabaseClasses classes) {
    transaction.put(key(CatalogIndex.LEASES, holder), value(until, timedMillis, classes));
  }

  public static void removeLease(StorageWrites transaction, long holder) {
    transaction.delete(key(CatalogIndex.LEASES, holder));
  }

  /// Reads a fence with validation. A write whose outcome was unknown can then not replace a later
  /// one, which may last longer or have more classes.
  public static void validateFence(StorageReads transaction, long change) {
    var _ = transaction.getValidated(key(CatalogIndex.FENCES, change));
  }

  public static void putFence(
      StorageWrites transaction, long change, long until, DatabaseClasses classes) {
    transaction.put(key(CatalogIndex.FENCES, change), value(until, 0, classes));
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
    return new ExpiringEntry(
        key,
        fields.getLong(),
        fields.hasRemaining() ? fields.getLong() : 0,
        fields.hasRemaining() ? new DatabaseClasses(fields.getLong()) : DatabaseClasses.ALL);
  }

  private static byte[] key(CatalogIndex index, long id) {
    return index.key().appendInt8(id, KeyOrder.ASC_NULLS_LAST).distributedBy(0, 0).toBytes();
  }

  private static byte[] value(long until, long timedMillis, DatabaseClasses classes) {
    ByteBuffer all = ByteBuffer.allocate(3 * Long.BYTES);
    all.putLong(until).putLong(timedMillis).putLong(classes.mask());
    int fields = !classes.equals(DatabaseClasses.ALL) ? 3 : timedMillis != 0 ? 2 : 1;
    return Arrays.copyOf(all.array(), fields * Long.BYTES);
  }
}
