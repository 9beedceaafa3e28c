package io.halcyon.sql.catalog.store;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.catalog.CatalogLoader;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.LockingAccess;
import io.halcyon.sql.storage.PrefixScan;
import io.halcyon.sql.storage.RowLocks;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Stores the catalog as the rows of a dedicated table on one shard. The rows are read and written
/// in ordinary transactions, so DDL commits atomically with the transaction's DML.
///
/// Keys: `table 1 | index 1 | id` holds an object as JSON (see {@link CatalogRows}). `table 1 |
/// index 2` holds the version (8 bytes), which every change locks and writes at commit, so that
/// changes are serialized. The version is followed by the ids that the last change wrote or removed
/// (4 bytes each), unless they are many or grants have changed. `table 1 | index 3` holds the next
/// id (4 bytes). For the other keys see {@link CatalogIndex}. Stateless.
public final class CatalogStore {

  static final ChangeLog LOG = new ChangeLog(CatalogIndex.CATALOG_LOG);

  private static final int PAGE = 500;

  private CatalogStore() {}

  /// Reads the version that a transaction sees; 0 before the first change. The transaction commits
  /// only if the version is unchanged.
  public static long version(StorageReads transaction) {
    return version(transaction.getValidated(versionKey()));
  }

  /// As {@link #version}, but the commit does not validate the read.
  public static long peekVersion(StorageReads transaction) {
    return version(transaction.peek(List.of(versionKey())).getFirst());
  }

  /// Locks the version key, which serializes DDL commits, and returns the latest version.
  public static long lockVersion(RowLocks transaction) {
    return version(locked(transaction, versionKey()));
  }

  private static long version(byte @Nullable [] value) {
    return value == null ? 0 : ByteBuffer.wrap(value).getLong();
  }

  /// Reads the whole catalog as a transaction sees it.
  public static CatalogSnapshot load(StorageReads transaction) {
    long version = version(transaction);
    CatalogRows rows = new CatalogRows(null);
    CatalogLoader loader = new CatalogLoader();
    PrefixScan.forEach(
        transaction,
        CatalogIndex.OBJECTS.key().toBytes(),
        (_, value) -> {
          if (!loader.addIfTable(value)) {
            rows.add(value);
          }
        });
    CatalogSnapshot catalog = loader.load(version, rows.objects());
    if (!catalog.references().unbound().isEmpty()) {
      PrefixScan.forEach(
          transaction,
          CatalogIndex.REFERENCES.key().toBytes(),
          (_, value) -> ReferenceRows.addTo(catalog, value));
    }
    return catalog;
  }

  /// Returns the catalog as a transaction sees it, with the same validated read as {@link
  /// #version}. Only the rows that differ from a known version are read, if the change log still
  /// lists them.
  ///
  /// @param known the complete catalog of any committed version, older or newer
  public static CatalogSnapshot load(
      Storage storage, StorageReads transaction, CatalogSnapshot known) {
    CatalogSnapshot refreshed = refreshed(storage, transaction, known);
    return refreshed == null ? load(transaction) : refreshed;
  }

  /// Like {@link #load(Storage, StorageReads, CatalogSnapshot)}, but returns null instead of
  /// reading the whole catalog.
  public static @Nullable CatalogSnapshot refreshed(
      Storage storage, StorageReads transaction, CatalogSnapshot known) {
    byte[] value = transaction.getValidated(versionKey());
    long version = version(value);
    if (version == known.version()) {
      return known;
    }
    SortedSet<Long> changed;
    if (version == known.version() + 1 && value != null && value.length > Long.BYTES) {
      changed = new TreeSet<>();
      for (int at = Long.BYTES; at < value.length; at += Integer.BYTES) {
        changed.add(CatalogRows.rowId(ByteBuffer.wrap(value).getInt(at), 0));
      }
    } else if (known.version() == 0) {
      changed = null;
    } else if (version > known.version()) {
      changed = LOG.between(transaction, known.version(), version);
    } else {
      changed =
          storage.<@Nullable SortedSet<Long>>readSnapshot(
              now -> LOG.between(now, version, known.version()));
    }
    return changed == null ? null : refresh(transaction, known, version, changed);
  }

  private static CatalogSnapshot refresh(
      StorageReads transaction, CatalogSnapshot known, long version, SortedSet<Long> changed) {
    // The first database's descriptor determines whether its schema `public` exists without being
    // stored.
    if (changed.contains(CatalogRows.rowId(DatabaseDescriptor.FIRST_ID, 0))) {
      changed.add(CatalogRows.rowId(SchemaDescriptor.PUBLIC.id(), 0));
    }
    CatalogRows rows = new CatalogRows(known);
    List<byte[]> references = new ArrayList<>();
    List<Long> all = List.copyOf(changed);
    for (int from = 0; from < all.size(); from += PAGE) {
      List<Long> page = all.subList(from, Math.min(all.size(), from + PAGE));
      List<byte[]> keys = new ArrayList<>(Lists.map(page, CatalogRows::key));
      for (long row : page) {
        if (!CatalogRows.isGrant(row)) {
          keys.add(ReferenceRows.key(CatalogRows.objectId(row)));
        }
      }
      List<byte @Nullable []> values = transaction.peek(keys);
      for (byte[] value : values.subList(page.size(), values.size())) {
        if (value != null) {
          references.add(value);
        }
      }
      for (int i = 0; i < page.size(); i++) {
        byte[] value = values.get(i);
        if (value != null) {
          rows.add(value);
        } else if (CatalogRows.isGrant(page.get(i))) {
          rows.addAbsentGrant(page.get(i));
        }
      }
    }
    List<Integer> ids = all.stream().map(CatalogRows::objectId).distinct().toList();
    CatalogSnapshot catalog = known.at(version, rows.objects(), ids);
    references.forEach(value -> ReferenceRows.addTo(catalog, value));
    return catalog;
  }

  /// Allocates ids for new objects. Other allocators wait until the transaction has ended.
  ///
  /// @return the first id
  /// @throws SqlError 54000 if the ids are exhausted; higher numbers are reserved for allocated
  ///   storage ids
  public static int allocateIds(LockingAccess transaction, int count) {
    int first = allocate(transaction, CatalogIndex.NEXT_ID, CatalogSnapshot.FIRST_USER_ID, count);
    if (StorageIdAllocator.isShadow(first + count - 1)) {
      throw new SqlError(SqlState.PROGRAM_LIMIT_EXCEEDED, "object IDs are exhausted")
          .withHint("Move the database to a new cluster with pg_dump.");
    }
    return first;
  }

  /// Allocates consecutive numbers from a counter, and returns the first.
  static int allocate(LockingAccess transaction, CatalogIndex counter, int start, int count) {
    return allocate(transaction, single(counter), start, count);
  }

  static int allocate(LockingAccess transaction, byte[] counter, int start, int count) {
    byte[] value = locked(transaction, counter);
    int first = value == null ? start : ByteBuffer.wrap(value).getInt();
    byte[] next = ByteBuffer.allocate(Integer.BYTES).putInt(Math.addExact(first, count)).array();
    transaction.put(counter, next);
    return first;
  }

  static byte @Nullable [] locked(RowLocks transaction, byte[] key) {
    return transaction.lock(List.of(key), LockStrength.UPDATE, LockWait.WAIT).values().getFirst();
  }

  /// Returns the key that every catalog change writes, and that nothing else writes.
  public static byte[] versionKey() {
    return single(CatalogIndex.VERSION);
  }

  private static byte[] single(CatalogIndex index) {
    return index.key().distributedBy(0, 0).toBytes();
  }

  /// Returns the key under which an object is stored.
  public static byte[] objectKey(int id) {
    return CatalogRows.key(CatalogRows.rowId(id, 0));
  }
}
