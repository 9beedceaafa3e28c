package io.halcyon.sql.window;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The ranking window functions. Each must be called for the rows in order.
final class Ranks {
  private Ranks() {}

  static IntFunction<Long> rank(WindowPartition partition) {
    WindowPartition.GroupStarts starts = partition.groupStarts();
    return row -> starts.of(partition.group(row)) + 1L;
  }

  static IntFunction<Double> percent(WindowPartition partition) {
    IntFunction<Long> rank = rank(partition);
    double others = partition.size() - 1.0;
    return row -> others == 0 ? 0.0 : (rank.apply(row) - 1) / others;
  }

  static IntFunction<Double> cumulative(WindowPartition partition) {
    WindowPartition.GroupStarts starts = partition.groupStarts();
    return row -> (double) starts.of(partition.group(row) + 1L) / partition.size();
  }

  /// `ntile`. Buckets are as equal as possible, and the first ones get one extra row. The first
  /// non-NULL argument gives the bucket count, and earlier rows get NULL. Bucket sizes are computed
  /// for the whole partition.
  static IntFunction<@Nullable Integer> tiles(WindowPartition partition, int counts) {
    for (int first = 0; first < partition.size(); first++) {
      if (partition.value(counts, first) instanceof Integer parts) {
        return tiles(partition.size(), first, parts);
      }
    }
    return _ -> null;
  }

  private static IntFunction<@Nullable Integer> tiles(int rows, int first, int parts) {
    if (parts <= 0) {
      throw new SqlError(
          SqlState.INVALID_ARGUMENT_FOR_NTILE, "argument of ntile must be greater than zero");
    }
    int size = rows / parts;
    int larger = rows % parts;
    int inLarger = larger * (size + 1);
    return row -> {
      int i = row - first;
      if (i < 0) {
        return null;
      }
      return i < inLarger ? i / (size + 1) + 1 : larger + (i - inLarger) / size + 1;
    };
  }
}
