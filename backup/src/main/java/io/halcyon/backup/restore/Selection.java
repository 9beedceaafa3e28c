package io.halcyon.backup.restore;

import java.util.List;

/// The SQL objects to restore: everything, some tables, or one database.
///
/// @param tables names as in SQL
/// @param database empty for none
/// @param newName of the database or of the only table; empty to keep the name
public record Selection(List<String> tables, String database, String newName) {
  public static final Selection ALL = new Selection(List.of(), "", "");

  public Selection {
    tables = List.copyOf(tables);
  }

  public boolean isAll() {
    return tables.isEmpty() && database.isEmpty();
  }
}
