package io.halcyon.sql.restore;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.store.SavedCatalog;
import io.halcyon.sql.catalog.store.SavedRows;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.text.scalar.StringText;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The scope of a restore: everything, some tables, or one database. Names are written as in SQL.
///
/// @param database empty for none
/// @param newName the new name of the database or of the only table; empty to keep the name
public record RestoreScope(List<String> tables, String database, String newName) {
  public RestoreScope {
    tables = List.copyOf(tables);
    if (database.isEmpty() ? !newName.isEmpty() && tables.size() != 1 : !tables.isEmpty()) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "name either a database or tables, and only one with a new name");
    }
  }

  boolean isAll() {
    return tables.isEmpty() && database.isEmpty();
  }

  /// Reads the part of a backup's catalog that this restore needs.
  public SavedCatalog read(SavedRows rows) {
    return SavedCatalog.read(isAll() ? rows.all() : rows.ofDatabases(this::databasesIn));
  }

  private Set<Integer> databasesIn(CatalogSnapshot backup) {
    return (database.isEmpty()
            ? tables.stream().map(name -> backup.databaseNamedIn(QuotedName.parts(name)))
            : Stream.ofNullable(backup.database(parts(database, 1).getFirst())))
        .map(DatabaseDescriptor::id)
        .collect(Collectors.toSet());
  }

  /// Splits a qualified name into its parts.
  ///
  /// @throws SqlError 22023 if it has too many parts, or a part is empty or too long
  static List<String> parts(String name, int partsMax) {
    List<String> parts = QuotedName.parts(name);
    if (parts.size() > partsMax
        || Lists.any(
            parts,
            part -> part.isEmpty() || part.contains("\0") || !StringText.name(part).equals(part))) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "invalid name \"%s\": write %s, of 1 to 63 bytes"
              .formatted(name, partsMax == 1 ? "one identifier" : "TABLE or SCHEMA.TABLE"));
    }
    return parts;
  }
}
