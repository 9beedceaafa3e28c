package io.halcyon.sql.monitor;

import java.util.List;

/// Identifies the counters of a database, a table, an index, or a table's selective sequential
/// scans.
///
/// @param object id of a table or an index; 0 for the database
/// @param columns ids of the columns that the scans filtered on; empty for the object itself
public record ObjectKey(int database, int object, List<Integer> columns) {
  public ObjectKey {
    columns = List.copyOf(columns);
  }

  public ObjectKey(int database, int object) {
    this(database, object, List.of());
  }
}
