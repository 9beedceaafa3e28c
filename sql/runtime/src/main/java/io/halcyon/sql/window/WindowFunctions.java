package io.halcyon.sql.window;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.memory.AllocationTracker;
import io.halcyon.sql.memory.OperatorMemory;
import io.halcyon.sql.value.VectorBuilder;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Computes a window function, or an aggregate over frames, for a partition (PostgreSQL manual,
/// section 9.22). No implementation keeps per-row state, so a partition may have any size.
public interface WindowFunctions {
  /// Starts the computation for a partition.
  Run over(WindowPartition partition);

  /// The computation over one partition.
  interface Run {
    /// Adds the function's value for each of the next rows, {@link Batch#ROWS} at most.
    ///
    /// @param from 0, or the last call's `to`
    void compute(int from, int to, VectorBuilder result);
  }

  /// Returns the implementation of a call.
  ///
  /// @param memory for states that grow with their rows
  /// @throws SqlError if the function is not implemented (0A000), or the frame's offsets are
  ///   invalid
  static WindowFunctions of(
      BoundExpression.WindowCall call,
      WindowColumns columns,
      EvaluationContext context,
      OperatorMemory memory) {
    if (call.function().kind() == Function.Kind.AGGREGATE) {
      return new FramedAggregate(
          call, columns, new Frames(call.window(), columns.key(), context), context, memory);
    }
    List<Integer> arguments = columns.arguments();
    return switch (call.function().name()) {
      case "row_number" -> _ -> byRow(row -> row + 1L);
      case "rank" -> partition -> byRow(Ranks.rank(partition));
      case "dense_rank" -> partition -> byRow(row -> partition.group(row) + 1L);
      case "percent_rank" -> partition -> byRow(Ranks.percent(partition));
      case "cume_dist" -> partition -> byRow(Ranks.cumulative(partition));
      case "ntile" -> partition -> byRow(Ranks.tiles(partition, arguments.getFirst()));
      case "lag" -> neighbours(arguments, -1, new AllocationTracker(context.expressionMemory()));
      case "lead" -> neighbours(arguments, 1, new AllocationTracker(context.expressionMemory()));
      case "first_value", "last_value", "nth_value" ->
          new FramedValue(
              call,
              arguments,
              new Frames(call.window(), columns.key(), context),
              new AllocationTracker(context.expressionMemory()));
      default -> throw SqlError.unsupported("window function " + call.function().signature());
    };
  }

  private static Run byRow(IntFunction<? extends @Nullable Object> value) {
    return (from, to, result) -> {
      for (int row = from; row < to; row++) {
        result.add(value.apply(row));
      }
    };
  }

  /// `lag` and `lead`.
  ///
  /// @param allocations accounts for the values, which may be read from disk and be far larger than
  ///   the current row's
  private static WindowFunctions neighbours(
      List<Integer> arguments, int direction, AllocationTracker allocations) {
    return partition ->
        (from, to, result) -> {
          for (int row = from; row < to; row++) {
            Object offset =
                arguments.size() > 1 ? partition.value(arguments.get(1), row) : (Integer) 1;
            if (offset == null) {
              result.add(null);
              continue;
            }
            long other = row + (long) direction * (Integer) offset;
            if (other >= 0 && other < partition.size()) {
              Object value = partition.value(arguments.getFirst(), (int) other);
              allocations.add(value);
              result.add(value);
            } else {
              result.add(arguments.size() > 2 ? partition.value(arguments.get(2), row) : null);
            }
          }
        };
  }
}
