package io.halcyon.sql.execute.aggregate;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundWindow;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.RowOrder;
import io.halcyon.sql.execute.operator.BatchSources;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.window.WindowColumns;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Computes window functions. For each distinct pair of partitioning and order, it sorts the rows
/// and processes them one partition at a time. Rows are returned in the order of the last sort.
/// Serves one query.
public final class WindowSource {
  private final BoundQuery.Windows windows;
  private final EvaluationContext context;
  private final OperatorMemory memory;
  // The pipeline so far, and its columns: the input columns, then the results.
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

  public static BatchSource of(
      BoundQuery.Windows windows,
      BatchSource input,
      EvaluationContext context,
      OperatorMemory memory) {
    return new WindowSource(windows, input, context, memory).computed();
  }

  /// The partitioning and order of a window.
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
    return BatchSources.rearranged(rows, places);
  }

  /// Adds a column for each call.
  private void compute(Sorting sorting, List<Integer> calls) {
    int width = windows.input().columns().size();
    AddedColumns added = new AddedColumns(rows, columns, width, context);
    List<SortKey> partition = added.grouping(sorting.partition());
    List<SortKey> order = Lists.map(sorting.order(), key -> added.place(key, Batch.NO_COLUMN));
    added.sort(partition, order, memory.another());
    int key = order.isEmpty() ? Batch.NO_COLUMN : RowOrder.column(order.getFirst());
    List<WindowOperator.Call> placed =
        Lists.map(calls, i -> placed(windows.calls().get(i), key, added));
    rows =
        new WindowOperator(
            added.rows(),
            new WindowOperator.Layout(added.types(), columns.size(), partition, order),
            placed,
            context,
            memory.another());
    calls.forEach(i -> columns.add(windows.columns().get(width + i)));
  }

  private static WindowOperator.Call placed(
      BoundExpression.WindowCall call, int key, AddedColumns added) {
    int filter = added.filter(call.filter());
    List<Integer> arguments = Lists.map(call.arguments(), each -> added.place(each, filter));
    return new WindowOperator.Call(call, new WindowColumns(arguments, filter, key));
  }
}
