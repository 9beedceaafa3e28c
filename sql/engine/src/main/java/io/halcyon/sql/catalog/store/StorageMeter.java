package io.halcyon.sql.catalog.store;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.storage.Storage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Measures the bytes that databases and roles store. Thread-safe.
public final class StorageMeter {
  private final Storage storage;

  StorageMeter(Storage storage) {
    this.storage = storage;
  }

  /// Returns the sizes of all databases and owners. Blocks.
  public StoredBytes totals(CatalogSnapshot catalog) {
    CatalogSnapshot whole = catalog.whole();
    Map<Integer, Long> byDatabase = new HashMap<>();
    Map<Integer, Long> byOwner = new HashMap<>();
    for (Descriptor object : whole.all()) {
      if (object instanceof TableDescriptor table && !table.temporary()) {
        List<byte[]> prefixes = new ArrayList<>();
        for (IndexDescriptor index : table.indexes()) {
          int number = index.storage() == 0 ? table.storage() : index.storage();
          prefixes.add(new KeyEncoder().tablePrefix(number, index.number()).toBytes());
        }
        long bytes = storage.bytesOf(prefixes);
        byDatabase.merge(whole.databaseOf(table), bytes, Long::sum);
        byOwner.merge(whole.owner(table.id()).id(), bytes, Long::sum);
      }
    }
    return new StoredBytes(byDatabase, byOwner);
  }
}
