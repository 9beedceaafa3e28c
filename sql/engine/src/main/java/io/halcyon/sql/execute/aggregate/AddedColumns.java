package io.halcyon.sql.execute.aggregate;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.RowOrder;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.execute.operator.SortSource;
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

/// Builds a pipeline that appends the values of expressions to rows as extra columns, before or
/// after a sort. Used while a query is opened.
final class AddedColumns {
  private final EvaluationContext context;
  private final int width;
  private final List<OutputColumn> columns;
  private final Map<Placed, Integer> keys = new HashMap<>();
  private BatchSource rows;

  private record Placed(BoundExpression value, int filter) {}

  /// @param width the number of leading columns that the expressions can reference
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
    return BatchSources.types(columns);
  }

  /// Returns whether an expression is a plain input column, which needs no evaluation.
  static boolean isColumn(BoundExpression value) {
    return value instanceof BoundExpression.Column column && column.levelsUp() == 0;
  }

  /// Returns the column that holds an expression's values: an input column, an existing key column
  /// or a new column.
  ///
  /// @param filter the boolean column that selects the rows to evaluate, or {@link Batch#NO_COLUMN}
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
        BatchSources.mapped(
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

  /// The same for a predicate. Returns {@link Batch#NO_COLUMN} if the predicate is null.
  int filter(@Nullable BoundExpression condition) {
    return condition == null ? Batch.NO_COLUMN : place(condition, Batch.NO_COLUMN);
  }

  /// Adds an expression as a column, and returns a sort key on that column.
  SortKey column(BoundExpression value, int filter) {
    int column = place(value, filter);
    return new SortKey(
        new BoundExpression.Column(value.at(), value.type(), value.modifier(), 0, column, "", ""),
        false,
        false);
  }

  /// Adds a sort key as a column. Equal expressions reuse that column afterwards.
  SortKey place(SortKey key, int filter) {
    SortKey placed = column(key.expression(), filter);
    keys.put(new Placed(key.expression(), filter), RowOrder.column(placed));
    return new SortKey(placed.expression(), key.descending(), key.nullsFirst());
  }

  /// Adds grouping expressions as columns, and returns sort keys on them.
  List<SortKey> grouping(List<BoundExpression> values) {
    return Lists.map(values, value -> place(new SortKey(value, false, false), Batch.NO_COLUMN));
  }

  /// Sorts the rows by group and then by `order`. Output batches have at most {@link Batch#ROWS}
  /// rows.
  void sort(List<SortKey> groups, List<SortKey> order, OperatorMemory memory) {
    List<SortKey> all = Stream.concat(groups.stream(), order.stream()).toList();
    if (!all.isEmpty()) {
      rows =
          new SortSource(rows, List.copyOf(columns), all, columns.size(), Long.MAX_VALUE, memory);
    }
    rows = BatchSources.sliced(rows);
  }
}
