package io.halcyon.sql.schema;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.table.RowWork;
import io.halcyon.sql.table.TableLayout;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Gathers what the actions of one statement want of a table's rows. They change its descriptor
/// alone; the rows are gone through once, afterwards.
final class RowPlan {
  private final TableLayout before;
  private final Map<Integer, BoundExpression> values = new HashMap<>();
  private final Set<Integer> converted = new HashSet<>();
  private boolean rewrites;
  private int group;

  /// @param before the table as the statement has found it
  RowPlan(TableLayout before) {
    this.before = before;
    this.group = before.table().group();
  }

  /// Returns the table as the statement has found it.
  TableDescriptor before() {
    return before.table();
  }

  /// Says what a column gets if rows are written anew.
  ///
  /// @param value over the row as it was
  /// @param equal whether it stands for the same as the column's old value
  void value(int column, BoundExpression value, boolean equal) {
    values.put(column, value);
    if (!equal) {
      converted.add(column);
    }
  }

  /// Rows are to be written anew.
  void rewrite() {
    rewrites = true;
  }

  /// Rows and index entries are to be in a placement group.
  void moveTo(int target) {
    rewrites |= target != group;
    group = target;
  }

  /// All actions are done: gives the table new keys if it needs them.
  void settle(Schema schema) {
    if (rewrites) {
      TableDescriptor table = schema.snapshot().table(before().id());
      schema.put(StoredCollations.refreshed(table).stored(schema.newNumber(table, group)));
    }
  }

  /// @param catalog as the statement has left it
  RowWork work(CatalogSnapshot catalog) {
    if (!rewrites) {
      return new RowWork(before, catalog, null);
    }
    values
        .keySet()
        .retainAll(
            catalog.table(before().id()).columns().stream().map(ColumnDescriptor::id).toList());
    boolean repeatable = values.values().stream().allMatch(Immutable::is);
    return new RowWork(before, catalog, new RowWork.Rewrite(values, converted, repeatable));
  }
}
