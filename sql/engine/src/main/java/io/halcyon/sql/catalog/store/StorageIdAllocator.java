package io.halcyon.sql.catalog.store;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.key.KeyDecoder;
import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.KeyType.Scalar;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.StorageLocation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.LockingAccess;
import io.halcyon.sql.storage.PrefixScan;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageWrites;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Allocates storage ids, and tracks those that no committed catalog references. A *shadow* id is
/// filled by a transaction before it commits the catalog that references the id. The keys of a
/// *dropped* id are deleted once no reader can see them. An id is never allocated twice, so
/// leftover keys waste space but do no harm.
///
/// Keys, next to the catalog: `table 1 | index 8 | number (4) | index (4)`, with `kind (1) |
/// timestamp (8)`; `table 1 | index 9`, with the next id (4); `table 1 | index 10 | number (4)` if
/// a shadow id was abandoned. Index 0 stands for all keys of an id. A placement group has its own
/// range of ids, with the next one under `table 1 | index 9 | group (4)`, and so has a colocation
/// group, under `table 1 | index 9 | its lowest id (4)`. Stateless.
public final class StorageIdAllocator {

  /// The first allocated storage id. Lower numbers are object ids.
  static final int FIRST = 1 << 30;

  /// How long a shadow id stays reserved after it was allocated or renewed.
  public static final long LIFETIME_MILLIS = 600_000;

  /// The placeholder timestamp of dropped keys, because the dropping transaction does not know its
  /// commit timestamp.
  private static final long UNDATED = Long.MAX_VALUE;

  /// No index of a pinned table has this number or a greater one.
  public static final int AUXILIARY_INDEX = 0xFFFE;

  private static final int PAGE = 500;
  private static final byte SHADOW = 1;
  private static final byte DROPPED = 2;

  private StorageIdAllocator() {}

  /// Keys that no committed catalog references.
  ///
  /// @param index 0 for all keys of the storage id
  /// @param shadow whether a transaction may still commit a catalog that references them
  /// @param at for a shadow id, the time of its allocation or renewal; for dropped keys, a
  ///   timestamp above which no reader uses them
  public record UnreferencedStorage(int storageId, int index, boolean shadow, long at) {
    /// Returns the prefix of the keys.
    public byte[] start() {
      byte[] prefix = new KeyEncoder().tablePrefix(storageId, index).toBytes();
      return index == 0 ? Arrays.copyOf(prefix, prefix.length - Short.BYTES) : prefix;
    }

    /// Returns the first key after them.
    public byte[] end() {
      return Objects.requireNonNull(StoredKey.prefixEnd(start()));
    }
  }

  /// Allocates a shadow id in a separate transaction, so the id is never reused, even if the
  /// caller's transaction aborts.
  public static int allocateShadow(Storage storage, StorageLocation location) {
    return allocateShadows(storage, location, 1).getFirst();
  }

  /// Allocates several shadow ids in a separate transaction.
  public static List<Integer> allocateShadows(
      Storage storage, StorageLocation location, int count) {
    if (count == 0) {
      return List.of();
    }
    return storage.transact(transaction -> allocateShadows(transaction, location, count));
  }

  /// Allocates a shadow id to replace each of some storage ids. The transaction must commit before
  /// they are used.
  ///
  /// @param locations those of the shadow ids, by the ids that they replace
  /// @return the shadow ids by the ids that they replace, whose order they keep within a location
  public static NavigableMap<Integer, Integer> allocateShadows(
      LockingAccess transaction, Map<Integer, StorageLocation> locations) {
    // All callers lock the counters in the same order.
    Map<StorageLocation, List<Integer>> byLocation =
        new TreeMap<>(
            Comparator.comparingInt(StorageLocation::group)
                .thenComparingInt(StorageLocation::colocationGroup));
    new TreeMap<>(locations)
        .forEach(
            (id, location) -> byLocation.computeIfAbsent(location, _ -> new ArrayList<>()).add(id));
    NavigableMap<Integer, Integer> shadows = new TreeMap<>();
    byLocation.forEach((location, ids) -> {
      Iterator<Integer> allocated = allocateShadows(transaction, location, ids.size()).iterator();
      ids.forEach(id -> shadows.put(id, allocated.next()));
    });
    return shadows;
  }

  private static List<Integer> allocateShadows(
      LockingAccess transaction, StorageLocation location, int count) {
    int first = allocate(transaction, location, count);
    List<Integer> shadows = IntStream.range(first, first + count).boxed().toList();
    shadows.forEach(
        shadow -> transaction.put(key(shadow, 0), value(SHADOW, transaction.readTimestamp())));
    return shadows;
  }

  /// Allocates an id for a sequence's position, in a separate transaction. The position is written
  /// outside the transaction that creates the sequence, and survives its rollback.
  public static int allocateForSequence(Storage storage, DatabaseDescriptor database) {
    StorageLocation location = StorageLocation.colocatedWith(database);
    return storage.transact(transaction -> allocate(transaction, location, 1));
  }

  /// Allocates an id for a pinned table, in a separate transaction. An object id cannot be used,
  /// because it encodes no placement group.
  public static int allocatePinned(Storage storage, int group) {
    return storage.transact(transaction -> allocateSpread(transaction, group, 1));
  }

  /// Allocates consecutive ids, and returns the first. A colocation group whose ids are used up
  /// passes the request to the next one, and the last of them to the spread ids. That costs only
  /// speed, because every key is routed by its own id.
  static int allocate(LockingAccess transaction, StorageLocation location, int count) {
    for (int step = 0; location.colocated() && step < ColocationGroups.COUNT; step++) {
      int lowest =
          StoredKey.firstColocatedStorageId(
              (location.colocationGroup() + step) % ColocationGroups.COUNT);
      byte[] key = counterKey(lowest);
      byte[] value = CatalogStore.locked(transaction, key);
      int serial = value == null ? 1 : ByteBuffer.wrap(value).getInt();
      if (serial + count <= StoredKey.COLOCATION_GROUP_STORAGE_IDS) {
        transaction.put(key, ByteBuffer.allocate(Integer.BYTES).putInt(serial + count).array());
        return lowest + serial;
      }
    }
    return allocateSpread(transaction, location.group(), count);
  }

  /// @param range a placement group, or the lowest id of a colocation group
  static byte[] counterKey(int range) {
    KeyEncoder counter = CatalogIndex.NEXT_NUMBER.key();
    return (range == 0 ? counter : counter.appendInt4(range, KeyOrder.ASC_NULLS_LAST))
        .distributedBy(0, 0)
        .toBytes();
  }

  /// The first id of a group is reserved for {@link CatalogIndex#keyIn}.
  private static int allocateSpread(LockingAccess transaction, int group, int count) {
    byte[] key = counterKey(group);
    int first =
        group == 0
            ? CatalogStore.allocate(transaction, key, FIRST, count)
            : StoredKey.firstStorageId(group) + CatalogStore.allocate(transaction, key, 1, count);
    if (!StorageLocation.of(first + count).equals(StorageLocation.inGroup(group))) {
      throw new SqlError(
              SqlState.PROGRAM_LIMIT_EXCEEDED, "the tablespace's storage IDs are exhausted")
          .withHint("Move the table to a new tablespace.");
    }
    return first;
  }

  /// Starts a key that is stored and deleted with a pinned storage id's rows, but belongs to no
  /// index.
  public static KeyEncoder auxiliaryKey(int storageId) {
    return new KeyEncoder().tablePrefix(storageId, AUXILIARY_INDEX);
  }

  /// Renews a shadow id for a full lifetime.
  ///
  /// @return false if it is no longer a shadow id, because it was abandoned or published
  public static boolean renew(ReadsAndWrites transaction, int shadow) {
    byte[] key = key(shadow, 0);
    byte[] state = transaction.getValidated(key);
    if (state == null || state[0] != SHADOW) {
      return false;
    }
    transaction.put(key, value(SHADOW, transaction.readTimestamp()));
    return true;
  }

  /// As {@link #renew} for many ids, with batched reads. The transaction must be serializable.
  public static boolean renewAll(ReadsAndWrites transaction, Collection<Integer> shadows) {
    List<byte[]> keys = shadows.stream().map(shadow -> key(shadow, 0)).toList();
    for (int from = 0; from < keys.size(); from += PAGE) {
      for (byte[] state : transaction.get(keys.subList(from, Math.min(keys.size(), from + PAGE)))) {
        if (state == null || state[0] != SHADOW) {
          return false;
        }
      }
    }
    keys.forEach(key -> transaction.put(key, value(SHADOW, transaction.readTimestamp())));
    return true;
  }

  /// As {@link #publish} for many ids. The transaction must be serializable and must have begun
  /// after they were allocated.
  ///
  /// @return false if one of them is no longer a shadow id
  public static boolean publishAll(ReadsAndWrites transaction, Collection<Integer> shadows) {
    boolean renewed = renewAll(transaction, shadows);
    if (renewed) {
      shadows.forEach(shadow -> transaction.delete(key(shadow, 0)));
    }
    return renewed;
  }

  /// Returns the prefix of all keys that are stored under a storage id.
  public static byte[] prefix(int storageId) {
    return new UnreferencedStorage(storageId, 0, false, 0).start();
  }

  /// Returns whether a number is in the range from which shadow ids are allocated.
  public static boolean isShadow(int storageId) {
    return storageId >= FIRST;
  }

  /// Records that the transaction's catalog references a shadow id. If the id has been abandoned,
  /// the transaction fails, now or at commit.
  public static void publish(ReadsAndWrites transaction, int storageId) {
    requireKept(transaction, storageId);
    transaction.delete(key(storageId, 0));
  }

  /// Makes the transaction fail, now or at commit, if a shadow id has been abandoned.
  public static void requireKept(StorageReads transaction, int storageId) {
    // Checks the abandonment marker, because the shadow id's own record may be newer than the
    // transaction's snapshot.
    if (isAbandoned(transaction, storageId)) {
      throw SchemaConflicts.changedMeanwhile();
    }
  }

  /// Records that the transaction's catalog no longer references the keys of a table and its
  /// indexes.
  public static void drop(StorageWrites transaction, TableDescriptor table) {

    put(transaction, table.storage(), 0);
    for (IndexDescriptor index : table.indexes()) {
      if (index.storage() != 0) {
        put(transaction, index.storage(), 0);
      }
    }
  }

  /// Records that the transaction's catalog no longer references the keys of an index.
  public static void drop(StorageWrites transaction, TableDescriptor table, IndexDescriptor index) {

    if (index.storage() != 0) {
      put(transaction, index.storage(), 0);
    } else {
      put(transaction, table.storage(), index.number());
    }
  }

  /// The keys of {@link CatalogIndex#keyIn} are dropped with their tablespace.
  static void dropGroup(StorageWrites transaction, int group) {
    put(transaction, StoredKey.firstStorageId(group), 0);
  }

  /// Cancels the pending drop when a new tablespace reuses the number of a group whose shards were
  /// deleted.
  static void reuseGroup(StorageWrites transaction, int group) {
    transaction.delete(key(StoredKey.firstStorageId(group), 0));
  }

  private static void put(StorageWrites transaction, int storageId, int index) {
    transaction.put(key(storageId, index), value(DROPPED, UNDATED));
  }

  /// Returns dropped keys with a real timestamp for garbage collection to wait for. If they have
  /// none yet, `seen` is stored as that timestamp.
  ///
  /// @param seen the timestamp of a snapshot in which the keys were already dropped
  public static UnreferencedStorage withDropTimestamp(
      Storage storage, UnreferencedStorage dropped, long seen) {
    if (dropped.at() != UNDATED) {
      return dropped;
    }
    byte[] key = key(dropped.storageId(), dropped.index());
    storage.update(transaction -> {
      if (Arrays.equals(transaction.getValidated(key), value(DROPPED, UNDATED))) {
        transaction.put(key, value(DROPPED, seen));
      }
    });
    return new UnreferencedStorage(dropped.storageId(), dropped.index(), false, seen);
  }

  /// Returns whether any unreferenced storage may exist. This is cheaper than a transaction.
  public static boolean mayHaveUnreferenced(Storage storage) {
    return storage.mayHave(CatalogIndex.UNUSED.key().toBytes());
  }

  /// Returns all unreferenced storage.
  public static List<UnreferencedStorage> listUnreferenced(StorageReads transaction) {
    List<UnreferencedStorage> all = new ArrayList<>();
    PrefixScan.forEach(
        transaction,
        CatalogIndex.UNUSED.key().toBytes(),
        (key, value) -> all.add(parse(key, value)));
    // Older versions stored advisory locks here too. Read as dropped keys, those entries would
    // point at the catalog itself.
    all.removeIf(unused -> unused.storageId() < CatalogSnapshot.FIRST_USER_ID);
    return all;
  }

  /// Abandons a shadow id, unless its transaction has committed. That transaction can no longer
  /// commit afterwards.
  ///
  /// @return whether the id's keys may be deleted
  public static boolean abandon(ReadsAndWrites transaction, UnreferencedStorage shadow) {
    byte[] key = key(shadow.storageId(), shadow.index());
    if (transaction.getValidated(key) == null) {
      return false;
    }
    transaction.put(key, value(DROPPED, 0));
    markAbandoned(transaction, shadow.storageId());
    return true;
  }

  /// Abandons a shadow id that is no longer needed, so that an erasure need not wait for it to
  /// expire.
  public static void abandon(Storage storage, int shadow) {
    var _ =
        storage.transact(
            transaction -> abandon(transaction, new UnreferencedStorage(shadow, 0, true, 0)));
  }

  /// As {@link #abandon(Storage, int)} for many ids.
  public static void abandonAll(Storage storage, Collection<Integer> shadows) {
    shadows.stream()
        .map(shadow -> new UnreferencedStorage(shadow, 0, true, 0))
        .gather(Gatherers.windowFixed(PAGE))
        .forEach(some ->
            storage.update(transaction -> some.forEach(each -> abandon(transaction, each))));
  }

  static void markAbandoned(StorageWrites transaction, int shadow) {
    transaction.put(abandonedKey(shadow), new byte[] {DROPPED});
  }

  /// The commit validates this read.
  static boolean isAbandoned(StorageReads transaction, int shadow) {
    return transaction.getValidated(abandonedKey(shadow)) != null;
  }

  /// Records that the keys have been deleted.
  public static void recordRemoved(StorageWrites transaction, UnreferencedStorage unused) {
    transaction.delete(key(unused.storageId(), unused.index()));
  }

  private static UnreferencedStorage parse(byte[] key, byte @Nullable [] value) {
    ByteBuffer state = ByteBuffer.wrap(Objects.requireNonNull(value));
    KeyDecoder columns = new KeyDecoder(key);
    var _ = columns.tablePrefix(CatalogIndex.UNUSED.number());
    int storageId =
        (Integer) Objects.requireNonNull(columns.next(Scalar.INT4, KeyOrder.ASC_NULLS_LAST));
    int index =
        (Integer) Objects.requireNonNull(columns.next(Scalar.INT4, KeyOrder.ASC_NULLS_LAST));
    return new UnreferencedStorage(storageId, index, state.get() == SHADOW, state.getLong());
  }

  private static byte[] value(byte kind, long timestamp) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(kind).putLong(timestamp).array();
  }

  private static byte[] abandonedKey(int storageId) {
    return CatalogIndex.GIVEN_UP
        .key()
        .appendInt4(storageId, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }

  private static byte[] key(int storageId, int index) {
    return CatalogIndex.UNUSED
        .key()
        .appendInt4(storageId, KeyOrder.ASC_NULLS_LAST)
        .appendInt4(index, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }
}
