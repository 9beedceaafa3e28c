package io.halcyon.sql.aggregate;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.aggregate.Aggregates.Call;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.kernel.Intervals;
import io.halcyon.sql.text.scalar.FloatText;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Interval;
import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.SqlArray;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Ordered-set aggregates, those with `WITHIN GROUP` (PostgreSQL manual, 9.21).
///
/// They have no accumulator. They receive all rows of a group, which may be on disk. Stateless.
public final class OrderedSets {
  private OrderedSets() {}

  /// Returns whether an aggregate skips rows whose argument is NULL.
  public static boolean skipsNulls(Function function) {
    return function.name().equals("mode") || function.name().startsWith("percentile_");
  }

  /// Returns an aggregate's value.
  ///
  /// @param rows the arguments in `WITHIN GROUP` order, without the skipped rows
  /// @throws SqlError if the aggregate is not implemented (0A000), or a fraction is out of range
  ///   (22003)
  public static @Nullable Object of(Call call, List<@Nullable Object[]> rows) {
    String name = call.function().name();
    return switch (name) {
      case "percentile_cont" -> percentiles(call, rows, OrderedSets::continuous);
      case "percentile_disc" -> percentiles(call, rows, OrderedSets::discrete);
      case "mode" -> mode(rows, call);
      case "rank", "dense_rank", "percent_rank", "cume_dist" -> hypothetical(name, rows, call);
      default -> throw SqlError.unsupported("aggregate " + call.function().signature());
    };
  }

  /// Returns the value at a fraction of the sorted values.
  private interface Percentile {
    Object of(List<@Nullable Object[]> sorted, double share);
  }

  private static @Nullable Object percentiles(
      Call call, List<@Nullable Object[]> sorted, Percentile percentile) {
    @Nullable Object shares = call.direct()[0];
    if (shares instanceof SqlArray many) {
      for (@Nullable Object share : many.elements()) {
        requireShare(share);
      }
    } else {
      requireShare(shares);
    }
    if (sorted.isEmpty() || shares == null) {
      return null;
    }
    if (!(shares instanceof SqlArray many)) {
      return percentile.of(sorted, (Double) shares);
    }
    @Nullable Object[] values = new @Nullable Object[many.size()];
    for (int i = 0; i < values.length; i++) {
      @Nullable Object share = many.elements()[i];
      values[i] = share == null ? null : percentile.of(sorted, (Double) share);
    }
    SqlType element = Types.elementOf(call.result());
    return new SqlArray(element, many.lengths(), many.lowerBounds(), values);
  }

  private static void requireShare(@Nullable Object share) {
    if (share instanceof Double value && !(value >= 0 && value <= 1)) {
      String text = FloatText.writeGeneral(value);
      throw new SqlError(
          SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
          "percentile value " + text + " is not between 0 and 1");
    }
  }

  private static Object value(List<@Nullable Object[]> rows, int row) {
    return Objects.requireNonNull(rows.get(row)[0]);
  }

  private static Object continuous(List<@Nullable Object[]> sorted, double share) {
    double place = share * (sorted.size() - 1);
    int first = (int) Math.floor(place);
    int second = (int) Math.ceil(place);
    Object low = value(sorted, first);
    if (first == second) {
      return low;
    }
    double part = place - first;
    Object high = value(sorted, second);
    if (low instanceof Interval from) {
      Interval distance = Intervals.subtract((Interval) high, from);
      return Intervals.add(Intervals.multiply(distance, part), from);
    }
    double from = (Double) low;
    return from + part * ((Double) high - from);
  }

  private static Object discrete(List<@Nullable Object[]> sorted, double share) {
    int place = (int) Math.ceil(share * sorted.size());
    return value(sorted, Math.max(place, 1) - 1);
  }

  private static @Nullable Object mode(List<@Nullable Object[]> sorted, Call call) {
    Comparator<Object> order = Order.of(call.types().getFirst());
    @Nullable Object best = null;
    int bestCount = 0;
    int count = 0;
    for (int i = 0; i < sorted.size(); i++) {
      boolean same = i > 0 && order.compare(value(sorted, i - 1), value(sorted, i)) == 0;
      count = same ? count + 1 : 1;
      if (count > bestCount) {
        bestCount = count;
        best = value(sorted, i);
      }
    }
    return best;
  }

  /// Computes the rank that the direct arguments would have among the rows.
  private static Object hypothetical(String name, List<@Nullable Object[]> rows, Call call) {
    Comparator<@Nullable Object[]> order = Objects.requireNonNull(call.order());
    long before = 0;
    long distinctBefore = 0;
    long upTo = 0;
    @Nullable Object @Nullable [] previous = null;
    for (@Nullable Object[] row : rows) {
      int compared = order.compare(row, call.direct());
      if (compared < 0) {
        before++;
        distinctBefore += previous == null || order.compare(previous, row) != 0 ? 1 : 0;
      }
      upTo += compared <= 0 ? 1 : 0;
      previous = row;
    }
    return switch (name) {
      case "rank" -> before + 1;
      case "dense_rank" -> distinctBefore + 1;
      case "percent_rank" -> rows.isEmpty() ? 0.0 : (double) before / rows.size();
      default -> (double) (upTo + 1) / (rows.size() + 1);
    };
  }
}
