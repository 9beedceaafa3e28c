package io.halcyon.sql.catalog.store;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CatalogLoader;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Grant;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.store.SavedCatalog.Row;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/// Selects from the catalog in a backup the rows that a restore needs. Those of one database fit in
/// memory even if those of all do not. Used by one thread.
public final class SavedRows {
  /// What is counted for remembering that an object is left out.
  private static final int OMITTED_BYTES = 48;

  /// The rows of a catalog, which can be read several times.
  public interface Source {
    void forEach(Consumer<Row> each);
  }

  private final Source source;
  private final long bytesMax;
  private long bytes;

  /// @param bytesMax bounds the stored size of the selected rows
  public SavedRows(Source source, long bytesMax) {
    this.source = source;
    this.bytesMax = bytesMax;
  }

  /// @throws SqlError 54000 if they are too large
  public List<Row> all() {
    List<Row> rows = new ArrayList<>();
    source.forEach(row -> rows.add(counted(row)));
    return rows;
  }

  /// Returns the rows of some databases, and of the objects that all databases share.
  ///
  /// @param choice finds their ids in a catalog that has only the databases and schemas
  /// @throws SqlError 54000 if they are too large
  public List<Row> ofDatabases(Function<CatalogSnapshot, Set<Integer>> choice) {
    CatalogSnapshot schemas = databasesAndSchemas();
    Set<Integer> wanted = choice.apply(schemas);
    List<Row> rows = new ArrayList<>();
    Set<Integer> omitted = new HashSet<>();
    source.forEach(row -> {
      if (!row.isObjectOrGrant()) {
        rows.add(counted(row));
        return;
      }
      SavedCatalog.objectOf(row.value())
          .ifPresent(object -> {
            int database = schemas.databaseOf(object);
            if (database == CatalogSnapshot.CLUSTER || wanted.contains(database)) {
              rows.add(counted(row));
            } else {
              count(OMITTED_BYTES);
              omitted.add(object.id());
            }
          });
    });
    source.forEach(row -> {
      Grant grant = row.isObjectOrGrant() ? CatalogRows.grantOf(row.value()) : null;
      if (grant != null && !omitted.contains(grant.object())) {
        rows.add(counted(row));
      }
    });
    return rows;
  }

  private CatalogSnapshot databasesAndSchemas() {
    List<Descriptor> found = new ArrayList<>();
    source.forEach(row -> {
      if (row.isObjectOrGrant() && !CatalogLoader.isTable(row.value())) {
        SavedCatalog.objectOf(row.value())
            .filter(each -> each instanceof DatabaseDescriptor || each instanceof SchemaDescriptor)
            .ifPresent(each -> {
              count(row.value().length);
              found.add(each);
            });
      }
    });
    return new CatalogSnapshot(0, found);
  }

  private Row counted(Row row) {
    count(row.key().length + row.value().length);
    return row;
  }

  private void count(int more) {
    bytes += more;
    if (bytes > bytesMax) {
      throw new SqlError(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          ("the definitions to restore exceed %d bytes: increase the heap of all routers, or"
                  + " restore one database at a time")
              .formatted(bytesMax));
    }
  }
}
