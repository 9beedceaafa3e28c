package io.halcyon.sql.engine.services;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.StoredRange;
import io.halcyon.sql.context.StorageInspection.Measured;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import io.halcyon.sql.storage.Storage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Estimates the sizes of tables and indexes. Rows are stored in the primary key index, which
/// counts as the table and has no size of its own. Thread-safe; blocks.
record RelationSizes(Storage storage, CatalogSnapshot catalog) {
  /// Returns the estimated size in bytes; null if the relation does not exist or is temporary.
  @Nullable Long of(long oid, Measured what) {
    Descriptor found = catalog.find((int) oid);
    if (found instanceof TableDescriptor table) {
      return of(
          table,
          table.indexes().stream()
              .filter(index -> what != (index.primary() ? Measured.INDEXES : Measured.ITSELF)));
    }
    if (found instanceof Relation || SystemTables.find(oid) != null) {
      return 0L;
    }
    TableDescriptor table = DdlDeparser.tableOfIndex(oid, catalog);
    if (table == null) {
      return null;
    }
    return of(
        table,
        table.indexes().stream()
            .filter(index -> index.id() == oid && !index.primary() && what != Measured.INDEXES));
  }

  /// Returns the estimated size in bytes of the stored tables among some objects, with their
  /// indexes.
  long ofAll(Collection<? extends Descriptor> objects) {
    List<byte[]> prefixes = new ArrayList<>();
    for (Descriptor object : objects) {
      if (object instanceof TableDescriptor table && !table.temporary()) {
        table.indexes().stream().flatMap(index -> prefixes(table, index)).forEach(prefixes::add);
      }
    }
    return storage.bytesOf(prefixes);
  }

  private @Nullable Long of(TableDescriptor table, Stream<IndexDescriptor> indexes) {
    if (table.temporary()) {
      return null;
    }
    List<byte[]> prefixes = indexes.flatMap(index -> prefixes(table, index)).toList();
    return storage.bytesOf(prefixes);
  }

  private static Stream<byte[]> prefixes(TableDescriptor table, IndexDescriptor index) {
    return StoredRange.of(table, index).stream().map(StoredRange::prefix);
  }
}
