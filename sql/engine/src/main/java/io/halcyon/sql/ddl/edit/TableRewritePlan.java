package io.halcyon.sql.ddl.edit;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.StorageLocation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableMove;
import io.halcyon.sql.catalog.TableReplication.Rebuild;
import io.halcyon.sql.ddl.expression.ImmutableExpressions;
import io.halcyon.sql.ddl.expression.StoredCollations;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.backfill.BackfillPlan;
import io.halcyon.sql.text.scalar.Calendar;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Collects the row changes that one statement's actions require of a table. The actions change
/// only the descriptor; the rows are processed afterwards, in a single pass.
public final class TableRewritePlan {
  private final TableLayout before;
  private final Map<Integer, BoundExpression> values = new HashMap<>();
  private final Set<Integer> converted = new HashSet<>();
  private boolean rewrites;
  private boolean changesRows;
  private StorageLocation target;

  /// @param before the table before the statement
  TableRewritePlan(TableLayout before) {
    this.before = before;
    this.target = before.table().location();
  }

  /// Returns the table as it was before the statement.
  public TableDescriptor before() {
    return before.table();
  }

  /// Sets the value that a column gets if the table is rewritten.
  ///
  /// @param value an expression over the old row
  /// @param equal whether the new value is logically equal to the old one
  public void setValue(int column, BoundExpression value, boolean equal) {
    values.put(column, value);
    if (!equal) {
      converted.add(column);
    }
  }

  /// Marks the table for a rewrite.
  public void markForRewrite() {
    rewrites = true;
    changesRows = true;
  }

  /// Marks the table for a rewrite that keeps the values and primary keys of its rows.
  public void markForRebuild() {
    rewrites = true;
  }

  /// Plans to move the rows and index entries to other shards.
  public void moveTo(StorageLocation location) {
    rewrites |= !location.equals(target);
    target = location;
  }

  /// Returns where the rows will be after the actions so far.
  public StorageLocation target() {
    return target;
  }

  /// Gives the table a new storage id if it is to be rewritten. Called after all actions.
  ///
  /// @param alone whether the statement is the only one of its transaction
  public void assignStorageId(CatalogEditor editor, boolean alone) {
    TableDescriptor table = editor.snapshot().table(before().id());
    rewrites |= table.hasKeyBlocks() != before().hasKeyBlocks();
    if (rewrites) {
      if (target.colocated() != table.colocated()) {
        long millis = editor.session().transactionMicros() / 1_000 + 1_000 * Calendar.EPOCH_SECONDS;
        table =
            table.withLastMove(
                new TableMove(TableMove.Cause.STATEMENT, "requested by a statement", millis));
      }
      editor.put(
          StoredCollations.refreshed(table)
              .stored(editor.newStorageId(table, target))
              .withReplication(table.replication().withRebuild(rebuild(editor, alone))));
    }
  }

  /// Returns null unless the new storage gets the rows of the committed one.
  private @Nullable Rebuild rebuild(CatalogEditor editor, boolean alone) {
    if (changesRows
        || !values.isEmpty()
        || !(editor.transaction().edit().base().find(before().id())
            instanceof TableDescriptor committed)) {
      return null;
    }
    Rebuild earlier = before().replication().rebuild();
    return before().storage() == committed.storage()
            || (earlier != null && earlier.from() == committed.storage())
        ? new Rebuild(committed.storage(), alone)
        : null;
  }

  /// @param catalog the catalog after the statement
  public BackfillPlan toBackfillPlan(CatalogSnapshot catalog) {
    if (!rewrites) {
      return new BackfillPlan(before, catalog, null);
    }
    values
        .keySet()
        .retainAll(
            catalog.table(before().id()).columns().stream().map(ColumnDescriptor::id).toList());
    boolean repeatable = values.values().stream().allMatch(ImmutableExpressions::isImmutable);
    return new BackfillPlan(
        before, catalog, new BackfillPlan.Rewrite(values, converted, repeatable, false));
  }
}
