package io.halcyon.sql.ddl.publication;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Persistence;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.error.SqlError;

/// Marks tables as `UNLOGGED`. Such a table is as durable as any other, but no publication has it.
public record UnloggedTables(CatalogEditor editor) {
  /// Returns a new table with its declared persistence.
  public TableDescriptor declared(TableDescriptor table, Persistence persistence) {
    return persistence == Persistence.UNLOGGED ? marked(table, true) : table;
  }

  /// Executes `SET LOGGED` or `SET UNLOGGED`. As in PostgreSQL 15, they leave a partitioned table
  /// and its partitions as they are.
  public void set(TableDescriptor table, boolean unlogged) {
    if (table.replication().unlogged() == unlogged) {
      return;
    }
    if (unlogged && !table.replication().memberships().isEmpty()) {
      throw new SqlError(
              SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
              "cannot change table \"%s\" to unlogged because it is part of a publication"
                  .formatted(table.name()))
          .withDetail("Unlogged relations cannot be replicated.");
    }
    if (!table.partitioned()) {
      editor.put(marked(table, unlogged));
    }
  }

  private TableDescriptor marked(TableDescriptor table, boolean unlogged) {
    if (table.temporary() || table.materialized() != null) {
      return table;
    }
    return table.withReplication(table.replication().withUnlogged(unlogged));
  }
}
