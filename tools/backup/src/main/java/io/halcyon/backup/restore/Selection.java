package io.halcyon.backup.restore;

import java.util.List;

/// The SQL objects to restore: everything, some tables, or one database.
///
/// @param tables names as in SQL
/// @param database empty for none
/// @param newName of the database or of the only table; empty to keep the name
/// @param ignorePlacement whether tablespaces lose their labels and leader zones
public record Selection(
    List<String> tables, String database, String newName, boolean ignorePlacement) {
  public static final Selection ALL = new Selection(List.of(), "", "");

  /// Everything, for a temporary cluster without labels.
  public static final Selection TRIAL = new Selection(List.of(), "", "", true);

  public Selection(List<String> tables, String database, String newName) {
    this(tables, database, newName, false);
  }

  public Selection {
    tables = List.copyOf(tables);
  }

  public boolean isAll() {
    return tables.isEmpty() && database.isEmpty();
  }
}
