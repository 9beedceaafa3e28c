package io.halcyon.sql.restore;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.text.scalar.StringText;
import java.util.List;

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
