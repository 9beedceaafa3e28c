package io.halcyon.sql.table;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;

/// Computes stored generated columns, in the writer's session. Stateless.
public final class GeneratedColumns {
  private GeneratedColumns() {}

  /// Returns new rows with their generated columns.
  public static Batch fill(TableLayout layout, Batch rows, EvaluationContext context) {
    return fill(layout, rows, _ -> true, context);
  }

  /// Returns rows with some of their generated columns computed.
  ///
  /// @param wanted selects them by ordinal
  public static Batch fill(
      TableLayout layout, Batch rows, IntPredicate wanted, EvaluationContext context) {
    TableDescriptor table = layout.table();
    List<Vector> columns = null;
    for (int i = 0; i < table.columns().size(); i++) {
      BoundExpression value = layout.defaults().get(i);
      if (isGenerated(table, i) && value != null && wanted.test(i)) {
        if (columns == null) {
          columns = new ArrayList<>(rows.columns());
        }
        columns.set(
            i,
            layout.evaluate(
                CompiledExpression.of(value, rows.columns().size(), context), rows, context));
      }
    }
    return columns == null ? rows : new Batch(rows.size(), columns);
  }

  /// Returns updated rows with their generated columns.
  ///
  /// @param assigned the ordinals of the columns that the statement assigns
  public static Batch update(
      TableLayout layout,
      Batch before,
      Batch after,
      Set<Integer> assigned,
      EvaluationContext context) {
    TableDescriptor table = layout.table();
    Batch rows = after;
    Set<Integer> computed = withComputed(layout, assigned);
    for (int i = 0; i < table.columns().size(); i++) {
      BoundExpression value = layout.defaults().get(i);
      if (isGenerated(table, i) && value != null) {
        List<Vector> columns = new ArrayList<>(rows.columns());
        columns.set(
            i,
            !computed.contains(i)
                ? before.columns().get(i)
                : layout.evaluate(
                    CompiledExpression.of(value, columns.size(), context), after, context));
        rows = new Batch(rows.size(), columns);
      }
    }
    return rows;
  }

  /// Returns the ordinals of the assigned columns, and of the generated ones that an update
  /// computes. As in PostgreSQL, a column keeps its value unless the statement assigns it or one
  /// that it reads, or a trigger may have.
  public static Set<Integer> withComputed(TableLayout layout, Set<Integer> assigned) {
    TableDescriptor table = layout.table();
    Set<Integer> all = new HashSet<>(assigned);
    for (int i = 0; i < table.columns().size(); i++) {
      BoundExpression value = layout.defaults().get(i);
      if (isGenerated(table, i) && value != null) {
        Set<Integer> causes = new HashSet<>();
        BoundTrees.addColumns(value, causes);
        if (!Collections.disjoint(causes, assigned) || hasBeforeUpdateTrigger(table)) {
          all.add(i);
        }
      }
    }
    return all;
  }

  private static boolean isGenerated(TableDescriptor table, int ordinal) {
    return table.columns().get(ordinal).generated() == ColumnDescriptor.Generated.STORED;
  }

  private static boolean hasBeforeUpdateTrigger(TableDescriptor table) {
    return Lists.any(
        table.triggers(),
        each ->
            each.before()
                && each.eachRow()
                && each.events().contains(TriggerDescriptor.Event.UPDATE));
  }
}
