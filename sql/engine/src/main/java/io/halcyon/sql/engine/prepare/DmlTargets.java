package io.halcyon.sql.engine.prepare;

import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundDml.Target;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.RowChecks;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.table.TableLayout;
import java.util.List;

/// Builds the binder's description of a DML target table. Stateless.
public final class DmlTargets {
  private DmlTargets() {}

  static Target of(RelationDescriptor relation, EngineTransaction transaction) {
    TableLayout layout = transaction.layout(relation.id());
    List<Target.Kind> kinds = layout.table().columns().stream().map(DmlTargets::kind).toList();
    return new Target(
        relation, relation.withStoredValues(), layout.defaults(), kinds, RowChecks.NONE, List.of());
  }

  private static Target.Kind kind(ColumnDescriptor column) {
    return switch (column.generated()) {
      case NO -> Target.Kind.PLAIN;
      case IDENTITY_BY_DEFAULT -> Target.Kind.IDENTITY_BY_DEFAULT;
      case STORED -> Target.Kind.GENERATED;
      case IDENTITY_ALWAYS -> Target.Kind.IDENTITY_ALWAYS;
    };
  }

  /// Returns the functions of the table that may run between the rows of a DML operation.
  public static List<Integer> betweenRows(CatalogSnapshot catalog, BoundDml dml) {
    return catalog.find((int) dml.target().relation().id()) instanceof TableDescriptor table
        ? catalog.routines().betweenRows(table)
        : List.of();
  }
}
