package io.halcyon.sql.execute;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.bind.BoundWindow;
import io.halcyon.sql.bind.SortKey;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.RowOrder;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.window.WindowColumns;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Computes window functions: for each partition and order that is asked for, sorts the rows and
/// goes through them a partition at a time. Rows come in the order of the last one. Serves one
/// query.
final class WindowSource {
  private final BoundQuery.Windows windows;
  private final EvaluationContext context;
  private final OperatorMemory memory;
  // The rows so far, and their columns: those of the input, then results and what these need.
  private BatchSource rows;
  private final List<OutputColumn> columns;

  private WindowSource(
      BoundQuery.Windows windows,
      BatchSource input,
      EvaluationContext context,
      OperatorMemory memory) {
    this.windows = windows;
    this.context = context;
    this.memory = memory;
    this.rows = input;
    this.columns = new ArrayList<>(windows.input().columns());
  }

  static BatchSource of(
      BoundQuery.Windows windows,
      BatchSource input,
      EvaluationContext context,
      OperatorMemory memory) {
    return new WindowSource(windows, input, context, memory).computed();
  }

  /// What rows are sorted by.
  private record Sorting(List<BoundExpression> partition, List<SortKey> order) {}

  private BatchSource computed() {
    Map<Sorting, List<Integer>> bySorting = new LinkedHashMap<>();
    for (int i = 0; i < windows.calls().size(); i++) {
      BoundWindow window = windows.calls().get(i).window();
      bySorting
          .computeIfAbsent(new Sorting(window.partition(), window.order()), _ -> new ArrayList<>())
          .add(i);
    }
    int width = columns.size();
    int[] places = IntStream.range(0, windows.columns().size()).toArray();
    bySorting.forEach((sorting, calls) -> {
      for (int i = 0; i < calls.size(); i++) {
        places[width + calls.get(i)] = columns.size() + i;
      }
      compute(sorting, calls);
    });
    return Sources.rearranged(rows, places);
  }

  /// Adds a column for each call.
  private void compute(Sorting sorting, List<Integer> calls) {
    int kept = columns.size();
    List<SortKey> partition =
        Lists.map(sorting.partition(), key -> placed(new SortKey(key, false, false)));
    List<SortKey> order = Lists.map(sorting.order(), this::placed);
    List<SortKey> keys = Stream.concat(partition.stream(), order.stream()).toList();
    if (!keys.isEmpty()) {
      rows =
          new SortSource(
              rows, List.copyOf(columns), keys, columns.size(), Long.MAX_VALUE, memory.another());
    }
    rows = Sources.sliced(rows);
    int key = order.isEmpty() ? WindowColumns.NONE : RowOrder.column(order.getFirst());
    List<Partitions.Call> placed = Lists.map(calls, i -> placed(windows.calls().get(i), key));
    rows =
        new Partitions(
            rows,
            new Partitions.Layout(HashJoin.types(columns), kept, partition, order),
            placed,
            context,
            memory.another());
    columns.subList(kept, columns.size()).clear();
    calls.forEach(i -> columns.add(windows.columns().get(windows.input().columns().size() + i)));
  }

  private Partitions.Call placed(BoundExpression.WindowCall call, int key) {
    BoundExpression condition = call.filter();
    int filter = condition == null ? WindowColumns.NONE : place(condition, WindowColumns.NONE);
    List<Integer> arguments = Lists.map(call.arguments(), each -> place(each, filter));
    return new Partitions.Call(call, new WindowColumns(arguments, filter, key));
  }

  private SortKey placed(SortKey key) {
    BoundExpression value = key.expression();
    int column = place(value, WindowColumns.NONE);
    return new SortKey(
        new BoundExpression.Column(value.at(), value.type(), value.modifier(), 0, column, "", ""),
        key.descending(),
        key.nullsFirst());
  }

  /// Returns the column that has an expression's values; adds one if need be.
  ///
  /// @param filter the column that says for which rows it is evaluated
  private int place(BoundExpression value, int filter) {
    if (value instanceof BoundExpression.Column column && column.levelsUp() == 0) {
      return column.index();
    }
    int width = windows.input().columns().size();
    CompiledExpression compiled = CompiledExpression.folded(value, width, context);
    rows =
        Sources.mapped(
            rows,
            batch -> {
              BooleanVector passes =
                  filter == WindowColumns.NONE ? null : (BooleanVector) batch.columns().get(filter);
              Batch input = new Batch(batch.size(), batch.columns().subList(0, width));
              Vector values = compiled.evaluate(input, passes, context);
              return Batches.beside(batch, new Batch(batch.size(), List.of(values)));
            });
    columns.add(new OutputColumn("", value.type(), value.modifier()));
    return columns.size() - 1;
  }

  /// Returns whether a condition is true for all rows of a partition or for none, in all windows.
  static boolean keepsPartitions(BoundQuery.Windows windows, BoundExpression condition) {
    return Conjuncts.movable(condition)
        && windows.calls().stream()
            .allMatch(call -> {
              BitSet others = Conjuncts.columns(condition);
              for (BoundExpression key : call.window().partition()) {
                if (key instanceof BoundExpression.Column column && column.levelsUp() == 0) {
                  others.clear(column.index());
                }
              }
              return others.isEmpty();
            });
  }
}
