package io.halcyon.sql.window;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.memory.AllocationTracker;
import java.util.List;

/// `first_value`, `last_value` and `nth_value`.
///
/// @param allocations accounts for the values, which may be read from disk and be far larger than
///   the current row's
record FramedValue(
    BoundExpression.WindowCall call,
    List<Integer> arguments,
    Frames frames,
    AllocationTracker allocations)
    implements WindowFunctions {
  @Override
  public Run over(WindowPartition partition) {
    Frames.Walk walk = frames.of(partition);
    return (from, to, result) -> {
      walk.moveTo(from, to);
      for (int row = from; row < to; row++) {
        int at = chosen(partition, walk.frame(row), row);
        Object value = at < 0 ? null : partition.value(arguments.getFirst(), at);
        allocations.add(value);
        result.add(value);
      }
    };
  }

  private int chosen(WindowPartition partition, Excluded frame, int row) {
    return switch (call.function().name()) {
      case "first_value" -> frame.at(0);
      case "last_value" -> frame.size() == 0 ? -1 : frame.at(frame.size() - 1);
      default -> {
        Object nth = partition.value(arguments.get(1), row);
        if (nth == null) {
          yield -1;
        }
        int place = (Integer) nth;
        if (place <= 0) {
          throw new SqlError(
              SqlState.INVALID_ARGUMENT_FOR_NTH_VALUE,
              "argument of nth_value must be greater than zero");
        }
        yield frame.at(place - 1L);
      }
    };
  }
}
