package io.halcyon.sql.restore;

import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.lexer.QuotedName;
import java.util.List;

/// What a backup must export so that one database can be restored.
///
/// @param name the database's, quoted where SQL needs it
/// @param storageIds ascending
public record DatabaseStorage(String name, List<Integer> storageIds) {
  /// @param name as written in SQL
  /// @throws io.halcyon.sql.error.SqlError if there is no such database
  public static DatabaseStorage of(CatalogSnapshot catalog, String name) {
    DatabaseDescriptor database = catalog.requireDatabase(RestoreScope.parts(name, 1).getFirst());
    CatalogSnapshot own = catalog.in(database.id());
    List<Descriptor> objects =
        own.all().stream().filter(each -> own.databaseOf(each) == database.id()).toList();
    return new DatabaseStorage(
        QuotedName.of(database.name()), List.copyOf(Renumbering.storageIdsOf(objects)));
  }
}
