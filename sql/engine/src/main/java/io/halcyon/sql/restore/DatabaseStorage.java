package io.halcyon.sql.restore;

import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.TablespaceDescriptor;
import io.halcyon.sql.lexer.QuotedName;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// What a backup must export so that one database can be restored.
///
/// @param name the database's, quoted where SQL needs it
/// @param storageIds ascending
/// @param objectIds those of the database, its objects and the tablespaces that it uses
public record DatabaseStorage(String name, List<Integer> storageIds, Set<Integer> objectIds) {
  /// @param name as written in SQL
  /// @throws io.halcyon.sql.error.SqlError if there is no such database
  public static DatabaseStorage of(CatalogSnapshot catalog, String name) {
    DatabaseDescriptor database = catalog.requireDatabase(RestoreScope.parts(name, 1).getFirst());
    CatalogSnapshot own = catalog.in(database.id());
    List<Descriptor> objects =
        own.all().stream().filter(each -> own.databaseOf(each) == database.id()).toList();
    List<Integer> storageIds = List.copyOf(Renumbering.storageIdsOf(objects));
    Set<Integer> groups = Set.copyOf(Lists.map(storageIds, StoredKey::groupOf));
    Set<Integer> ids = new TreeSet<>(Lists.map(objects, Descriptor::id));
    ids.add(database.id());
    for (TablespaceDescriptor tablespace : catalog.tablespaces().all()) {
      if (tablespace.id() == database.tablespace() || groups.contains(tablespace.group())) {
        ids.add(tablespace.id());
      }
    }
    return new DatabaseStorage(QuotedName.of(database.name()), storageIds, ids);
  }
}
