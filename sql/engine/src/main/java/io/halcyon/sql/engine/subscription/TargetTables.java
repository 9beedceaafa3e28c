package io.halcyon.sql.engine.subscription;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.error.SqlError;

/// Finds the local table for a published one, which has the same qualified name. Stateless.
public final class TargetTables {
  private TargetTables() {}

  /// @throws SqlError 42P01 if there is no such relation; 42809 if it is not a table
  public static TableDescriptor require(CatalogSnapshot catalog, String schema, String name) {
    SchemaDescriptor place = catalog.schema(schema);
    Relation found = place == null ? null : catalog.relation(place.id(), name);
    if (found == null) {
      throw new SqlError(
          SqlState.UNDEFINED_TABLE, "relation \"%s.%s\" does not exist".formatted(schema, name));
    }
    if (found instanceof TableDescriptor table
        && table.materialized() == null
        && !table.temporary()) {
      return table;
    }
    throw new SqlError(
        SqlState.WRONG_OBJECT_TYPE,
        "cannot use relation \"%s.%s\" as logical replication target".formatted(schema, name));
  }
}
