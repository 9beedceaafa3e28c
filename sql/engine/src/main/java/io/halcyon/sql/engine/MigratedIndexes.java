package io.halcyon.sql.engine;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.InvalidIndexes;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogEdit;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.engine.catalog.CatalogCache;
import io.halcyon.sql.engine.schemachange.IndexRebuilds;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Invalidates the indexes of migrated data, once for the cluster and before any session reads them
/// (docs/internals/catalog-and-ddl.md#indexes-of-earlier-releases).
///
/// The same commit writes the key `table 1 | index 42`, with the cluster version that the data had
/// (4) and the first catalog version whose indexes can be trusted (8). Thread-safe.
final class MigratedIndexes {
  /// The commit fails if another router's is faster.
  private static final int ATTEMPTS_MAX = 3;

  private final Storage storage;
  private final CatalogCache catalogs;
  private final Consumer<Consumer<StorageTransaction>> changeCatalog;
  private final IndexRebuilds rebuilds;

  /// The cluster version that the key is known to hold; 0 for none.
  private volatile int invalidatedFor;

  private record Done(int migratedFrom, long catalogVersion) {}

  /// @param changeCatalog runs and commits a transaction that changes the catalog
  MigratedIndexes(
      Storage storage,
      CatalogCache catalogs,
      Consumer<Consumer<StorageTransaction>> changeCatalog,
      IndexRebuilds rebuilds) {
    this.storage = storage;
    this.catalogs = catalogs;
    this.changeCatalog = changeCatalog;
    this.rebuilds = rebuilds;
  }

  /// Returns when the indexes have been invalidated, by whichever router. Blocks only until then.
  ///
  /// @param migratedFrom the cluster version that the data had; 0 if it was not migrated
  /// @throws HalcyonException if that is not known to have happened
  void invalidate(int migratedFrom) {
    if (migratedFrom > invalidatedFor) {
      invalidateUnlessDone(migratedFrom);
    }
  }

  private synchronized void invalidateUnlessDone(int migratedFrom) {
    for (int attempts = 1; migratedFrom > invalidatedFor; attempts++) {
      try {
        if (storage.readSnapshot(MigratedIndexes::stored).migratedFrom() < migratedFrom) {
          changeCatalog.accept(transaction -> write(transaction, migratedFrom));
        }
        catalogs.onMigrated(storage.readSnapshot(MigratedIndexes::stored).catalogVersion());
        rebuilds.expect();
        invalidatedFor = migratedFrom;
      } catch (HalcyonException e) {
        if (attempts == ATTEMPTS_MAX || !(e.failure() instanceof Failure.MustRestart)) {
          throw e;
        }
      }
    }
  }

  private void write(StorageTransaction transaction, int migratedFrom) {
    if (stored(transaction).migratedFrom() >= migratedFrom) {
      return;
    }
    CatalogSnapshot catalog = CatalogStore.load(transaction);
    List<Descriptor> changed = new ArrayList<>();
    for (Descriptor object : catalog.whole().all()) {
      if (object instanceof TableDescriptor table) {
        TableDescriptor invalidated = InvalidIndexes.invalidated(table);
        if (!invalidated.equals(table)) {
          changed.add(invalidated.next());
        }
      }
    }
    if (!changed.isEmpty()) {
      CatalogEdit edit = new CatalogEdit(catalog);
      edit.replace(changed, List.of());
      edit.write(transaction, storage.clusterVersion(), _ -> false);
    }
    long version = catalog.version() + (changed.isEmpty() ? 0 : 1);
    transaction.put(
        key(),
        ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
            .putInt(migratedFrom)
            .putLong(version)
            .array());
  }

  private static Done stored(StorageReads transaction) {
    byte[] value = transaction.getValidated(key());
    if (value == null) {
      return new Done(0, 0);
    }
    ByteBuffer in = ByteBuffer.wrap(value);
    return new Done(in.getInt(), in.getLong());
  }

  private static byte[] key() {
    return CatalogIndex.MIGRATION.key().distributedBy(0, 0).toBytes();
  }
}
