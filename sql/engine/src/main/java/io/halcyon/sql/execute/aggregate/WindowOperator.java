package io.halcyon.sql.execute.aggregate;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.operator.KeyChangeDetector;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.memory.PagedSpool;
import io.halcyon.sql.memory.Pages;
import io.halcyon.sql.memory.Pages.Page;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.IntVector;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import io.halcyon.sql.window.WindowColumns;
import io.halcyon.sql.window.WindowFunctions;
import io.halcyon.sql.window.WindowPartition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Appends the values of window functions to rows that arrive in the window's order. A window
/// partition that ends within its batch is computed in place. A longer partition is buffered to its
/// end, on disk if necessary, and returned a page at a time. Owned by one thread.
final class WindowOperator implements BatchSource {
  private final BatchSource input;
  private final Layout layout;
  private final List<Call> calls;
  private final EvaluationContext context;
  private final KeyChangeDetector partitions;
  private final KeyChangeDetector peers;
  private final PagedSpool buffered;
  private final OperatorMemory memory;
  private @Nullable List<WindowFunctions> functions;
  private int group;
  private boolean ended;
  // The current batch with its peer group numbers, and the start positions of its unprocessed
  // partitions.
  private Batch rows = Batch.SINGLE_ROW;
  private int[] starts = {};
  // While the buffered partition is being returned: the state of its functions, and the next row.
  private List<WindowFunctions.Run> runs = List.of();
  private int nextRow;

  /// @param types the column types of the input rows
  /// @param kept the number of input columns that are returned, before the results of the calls
  /// @param partition the partition keys; like the order keys, they are plain columns
  record Layout(List<SqlType> types, int kept, List<SortKey> partition, List<SortKey> order) {}

  /// A window function call, and the columns that hold its inputs.
  record Call(BoundExpression.WindowCall bound, WindowColumns columns) {}

  /// @param input must return at most {@link Batch#ROWS} rows a batch
  /// @param calls at least one call
  WindowOperator(
      BatchSource input,
      Layout layout,
      List<Call> calls,
      EvaluationContext context,
      OperatorMemory memory) {
    this.input = input;
    this.layout = layout;
    this.calls = calls;
    this.context = context;
    this.partitions = new KeyChangeDetector(layout.partition());
    this.peers = new KeyChangeDetector(layout.order());
    List<SqlType> types = new ArrayList<>(layout.types());
    types.add(Types.INT4);
    this.buffered = new PagedSpool(types, memory.another());
    this.memory = memory;
  }

  @Override
  public @Nullable Batch next() {
    if (functions == null) {
      // Invalid frame offsets are rejected even if there are no rows.
      functions =
          Lists.map(
              calls, call -> WindowFunctions.of(call.bound(), call.columns(), context, memory));
    }
    while (true) {
      if (buffered.size() > 0 && (ended || starts.length > 0)) {
        return nextPage();
      }
      if (starts.length > 0) {
        Batch whole = wholePartitions();
        if (whole.size() > 0) {
          return whole;
        }
      } else if (ended) {
        memory.close();
        return null;
      } else {
        read();
      }
    }
  }

  /// Reads a batch, and appends the rows that continue the buffered partition to the buffer.
  private void read() {
    Batch next = input.next();
    if (next == null) {
      ended = true;
      return;
    }
    int[] groups = new int[next.size()];
    int[] found = new int[next.size()];
    int count = 0;
    for (int row = 0; row < groups.length; row++) {
      group += peers.advance(next, row) ? 1 : 0;
      if (partitions.advance(next, row)) {
        found[count++] = row;
        group = 0;
      }
      groups[row] = group;
    }
    Vector numbers = new IntVector(groups, groups.length, null);
    rows = Batches.beside(next, new Batch(groups.length, List.of(numbers)));
    starts = Arrays.copyOf(found, count);
    int end = count == 0 ? rows.size() : starts[0];
    if (end > 0) {
      buffered.add(rows.between(0, end));
    }
  }

  /// Returns the partitions that lie entirely within the batch, and starts to buffer its last
  /// partition.
  private Batch wholePartitions() {
    Page page = new Page(0, rows);
    Batch whole = rows.between(starts[0], starts[starts.length - 1]);
    List<VectorBuilder> results = results(whole);
    for (int i = 0; i + 1 < starts.length; i++) {
      int size = starts[i + 1] - starts[i];
      compute(begin(_ -> page, starts[i], size), 0, size, results);
    }
    buffered.add(rows.between(starts[starts.length - 1], rows.size()));
    starts = new int[0];
    return with(whole, results);
  }

  private Batch nextPage() {
    if (nextRow == 0) {
      runs = begin(buffered, 0, buffered.size());
    }
    Page page = buffered.at(nextRow);
    List<VectorBuilder> results = results(page.rows());
    compute(runs, nextRow, page.end(), results);
    nextRow = page.end();
    if (nextRow == buffered.size()) {
      clearBuffer();
    }
    return with(page.rows(), results);
  }

  private List<WindowFunctions.Run> begin(Pages pages, int start, int size) {
    WindowPartition partition = new WindowPartition(pages, start, size, layout.types().size());
    return Lists.map(Objects.requireNonNull(functions), function -> function.over(partition));
  }

  private static void compute(
      List<WindowFunctions.Run> runs, int from, int to, List<VectorBuilder> results) {
    for (int i = 0; i < runs.size(); i++) {
      runs.get(i).compute(from, to, results.get(i));
    }
  }

  private List<VectorBuilder> results(Batch of) {
    context.expressionMemory().beforeEvaluation(of);
    return Lists.map(
        calls, call -> new VectorBuilder(call.bound().type().physicalType(), of.size()));
  }

  private Batch with(Batch of, List<VectorBuilder> results) {
    List<Vector> all = new ArrayList<>(of.columns().subList(0, layout.kept()));
    results.forEach(result -> all.add(result.build()));
    return new Batch(of.size(), all);
  }

  private void clearBuffer() {
    runs = List.of();
    nextRow = 0;
    buffered.close();
  }

  @Override
  public void close() {
    ended = true;
    starts = new int[0];
    rows = Batch.SINGLE_ROW;
    input.close();
    clearBuffer();
    memory.close();
  }
}
