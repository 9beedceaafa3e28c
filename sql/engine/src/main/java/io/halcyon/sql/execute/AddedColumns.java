package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.RowOrder;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Rows to which the values of expressions are added as columns, before they are sorted and after.
/// Used while a query is opened.
final class AddedColumns {
  private final EvaluationContext context;
  private final int width;
  private final List<OutputColumn> columns;
  private final Map<Placed, Integer> keys = new HashMap<>();
  private BatchSource rows;

  private record Placed(BoundExpression value, int filter) {}

  /// @param width how many of the first columns expressions look at
  AddedColumns(BatchSource rows, List<OutputColumn> columns, int width, EvaluationContext context) {
    this.rows = rows;
    this.columns = new ArrayList<>(columns);
    this.width = width;
    this.context = context;
  }

  BatchSource rows() {
    return rows;
  }

  List<OutputColumn> columns() {
    return List.copyOf(columns);
  }

  List<SqlType> types() {
    return HashJoin.types(columns);
  }

  /// Returns whether an expression's values are there without being computed.
  static boolean isColumn(BoundExpression value) {
    return value instanceof BoundExpression.Column column && column.levelsUp() == 0;
  }

  /// Returns the column that has an expression's values: its own, a key's, or a new one.
  ///
  /// @param filter the column that says for which rows it is evaluated, or {@link Batch#NO_COLUMN}
  int place(BoundExpression value, int filter) {
    if (isColumn(value)) {
      return ((BoundExpression.Column) value).index();
    }
    Integer known = keys.get(new Placed(value, filter));
    if (known != null) {
      return known;
    }
    CompiledExpression compiled = CompiledExpression.folded(value, width, context);
    rows =
        Sources.mapped(
            rows,
            batch -> {
              BooleanVector passes =
                  filter == Batch.NO_COLUMN ? null : (BooleanVector) batch.columns().get(filter);
              Batch input = new Batch(batch.size(), batch.columns().subList(0, width));
              Vector values = compiled.evaluate(input, passes, context);
              return Batches.beside(batch, new Batch(batch.size(), List.of(values)));
            });
    columns.add(new OutputColumn("", value.type(), value.modifier()));
    return columns.size() - 1;
  }

  /// The same for a condition; {@link Batch#NO_COLUMN} if there is none.
  int filter(@Nullable BoundExpression condition) {
    return condition == null ? Batch.NO_COLUMN : place(condition, Batch.NO_COLUMN);
  }

  /// Returns an expression as a key that is a column.
  SortKey column(BoundExpression value, int filter) {
    int column = place(value, filter);
    return new SortKey(
        new BoundExpression.Column(value.at(), value.type(), value.modifier(), 0, column, "", ""),
        false,
        false);
  }

  /// Returns a key as a column, which is then that of equal expressions, too.
  SortKey place(SortKey key, int filter) {
    SortKey placed = column(key.expression(), filter);
    keys.put(new Placed(key.expression(), filter), RowOrder.column(placed));
    return new SortKey(placed.expression(), key.descending(), key.nullsFirst());
  }

  /// Returns what rows are grouped by as keys that are columns.
  List<SortKey> grouping(List<BoundExpression> values) {
    return Lists.map(values, value -> place(new SortKey(value, false, false), Batch.NO_COLUMN));
  }

  /// Sorts the rows by their groups and within these; they come {@link Batch#ROWS} at a time.
  void sort(List<SortKey> groups, List<SortKey> order, OperatorMemory memory) {
    List<SortKey> all = Stream.concat(groups.stream(), order.stream()).toList();
    if (!all.isEmpty()) {
      rows =
          new SortSource(rows, List.copyOf(columns), all, columns.size(), Long.MAX_VALUE, memory);
    }
    rows = Sources.sliced(rows);
  }
}
