package io.halcyon.sql.aggregate;

import io.halcyon.sql.aggregate.IntegerSum.Result;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.kernel.Intervals;
import io.halcyon.sql.kernel.MoneyFunctions;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.BitString;
import io.halcyon.sql.value.DenseVector;
import io.halcyon.sql.value.Interval;
import io.halcyon.sql.value.Order;
import io.halcyon.sql.value.Range;
import io.halcyon.sql.value.Ranges;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Looks up the implementations of aggregates. This is the entry point of the package.
public final class Aggregates {
  private static final Map<String, Moment> MOMENTS =
      Map.of(
          "var_pop", Moment.VARIANCE_POPULATION,
          "var_samp", Moment.VARIANCE_SAMPLE,
          "variance", Moment.VARIANCE_SAMPLE,
          "stddev_pop", Moment.DEVIATION_POPULATION,
          "stddev_samp", Moment.DEVIATION_SAMPLE,
          "stddev", Moment.DEVIATION_SAMPLE);

  private static final Map<String, Regression.Result> REGRESSIONS =
      Map.ofEntries(
          Map.entry("regr_count", Regression.Result.COUNT),
          Map.entry("regr_sxx", Regression.Result.SXX),
          Map.entry("regr_syy", Regression.Result.SYY),
          Map.entry("regr_sxy", Regression.Result.SXY),
          Map.entry("regr_avgx", Regression.Result.AVERAGE_X),
          Map.entry("regr_avgy", Regression.Result.AVERAGE_Y),
          Map.entry("regr_r2", Regression.Result.R2),
          Map.entry("regr_slope", Regression.Result.SLOPE),
          Map.entry("regr_intercept", Regression.Result.INTERCEPT),
          Map.entry("corr", Regression.Result.CORRELATION),
          Map.entry("covar_pop", Regression.Result.COVARIANCE_POPULATION),
          Map.entry("covar_samp", Regression.Result.COVARIANCE_SAMPLE));

  private static final Set<String> MERGING =
      Set.of("count", "min", "max", "bool_and", "bool_or", "every", "bit_and", "bit_or", "bit_xor");
  private static final Set<String> MERGING_IF_EXACT =
      Set.of(
          "sum", "avg", "var_pop", "var_samp", "variance", "stddev_pop", "stddev_samp", "stddev");

  private Aggregates() {}

  /// An aggregate call, ready for evaluation.
  ///
  /// @param types of the aggregated arguments
  /// @param directTypes of the direct arguments
  /// @param direct the values of the direct arguments
  /// @param order the `WITHIN GROUP` order of an ordered-set aggregate; null if there is none
  public record Call(
      Function function,
      List<SqlType> types,
      List<SqlType> directTypes,
      @Nullable Object[] direct,
      @Nullable Comparator<@Nullable Object[]> order,
      SqlType result,
      SessionContext session) {}

  /// Returns an empty accumulator.
  ///
  /// @throws SqlError if the aggregate is not implemented (0A000)
  public static Accumulator accumulator(Call call) {
    Function.Steps steps = call.function().steps();
    if (steps != null) {
      return new UserAggregate(call, steps);
    }
    String name = call.function().name();
    @Nullable Accumulator found = numeric(name, call);
    if (found == null) {
      found = folded(name, call);
    }
    if (found == null) {
      found = Collections.of(name, call);
    }
    if (found == null) {
      throw SqlError.unsupported("aggregate " + call.function().signature());
    }
    return found;
  }

  private static @Nullable Accumulator numeric(String name, Call call) {
    if (name.equals("count")) {
      return new Count();
    }
    @Nullable Moment moment = MOMENTS.get(name);
    String type = call.types().isEmpty() ? "" : call.types().getFirst().name();
    if (moment != null) {
      return type.startsWith("float") ? new FloatMoments(moment) : new NumericMoments(moment);
    }
    Regression.@Nullable Result regression = REGRESSIONS.get(name);
    if (regression != null) {
      return new Regression(regression);
    }
    return switch (name) {
      case "sum" -> sum(type);
      case "avg" -> average(type);
      default -> null;
    };
  }

  private static @Nullable Accumulator sum(String type) {
    return switch (type) {
      case "int2", "int4" -> new IntegerSum(Result.BIGINT);
      case "int8" -> new IntegerSum(Result.NUMERIC);
      case "numeric" -> new NumericSum(false);
      case "float4" -> new FloatSum(true);
      case "float8" -> new FloatSum(false);
      case "money" -> new Fold((left, right) -> MoneyFunctions.add((Long) left, (Long) right));
      case "vector" ->
          new Fold((left, right) -> ((DenseVector) left).combine((DenseVector) right, Double::sum));
      case "interval" ->
          new Fold((left, right) -> Intervals.add((Interval) left, (Interval) right));
      default -> null;
    };
  }

  private static @Nullable Accumulator average(String type) {
    return switch (type) {
      case "int2", "int4", "int8" -> new IntegerSum(Result.AVERAGE);
      case "numeric" -> new NumericSum(true);
      case "float4", "float8" -> new FloatMoments(Moment.AVERAGE);
      case "interval" -> new IntervalAverage();
      case "vector" -> new VectorAverage();
      default -> null;
    };
  }

  private static @Nullable Accumulator folded(String name, Call call) {
    return switch (name) {
      case "min" -> extreme(call.types().getFirst(), false);
      case "max" -> extreme(call.types().getFirst(), true);
      case "bool_and", "every" -> new Fold((left, right) -> (Boolean) left && (Boolean) right);
      case "bool_or" -> new Fold((left, right) -> (Boolean) left || (Boolean) right);
      case "range_intersect_agg" -> new Fold(Aggregates::common);
      case "bit_and" -> new Fold((left, right) -> bits(left, right, '&'));
      case "bit_or" -> new Fold((left, right) -> bits(left, right, '|'));
      case "bit_xor" -> new Fold((left, right) -> bits(left, right, '^'));
      default -> null;
    };
  }

  private static @Nullable Accumulator extreme(SqlType type, boolean greatest) {
    if (!Order.exists(type)) {
      return null;
    }
    Comparator<Object> order = Order.of(type);
    return new Fold((left, right) -> {
      int compared = order.compare(left, right);
      // On a tie, both min and max keep the earlier value.
      boolean keep = greatest ? compared >= 0 : compared <= 0;
      return keep ? left : right;
    });
  }

  private static Object common(Object left, Object right) {
    return left instanceof Range range
        ? range.commonWith((Range) right)
        : ((Ranges) left).intersection((Ranges) right);
  }

  private static Object bits(Object left, Object right, char operation) {
    if (left instanceof Integer a && right instanceof Integer b) {
      return (int) combined(a, b, operation);
    }
    if (left instanceof Long a && right instanceof Long b) {
      return combined(a, b, operation);
    }
    String a = ((BitString) left).digits();
    String b = ((BitString) right).digits();
    return new BitString(io.halcyon.sql.kernel.Bits.combined(a, b, operation));
  }

  private static long combined(long a, long b, char operation) {
    return switch (operation) {
      case '&' -> a & b;
      case '|' -> a | b;
      default -> a ^ b;
    };
  }

  /// Returns whether merging partial states gives exactly the same result for any partitioning of
  /// the rows. Sums of floats do not.
  public static boolean merges(Function function, List<SqlType> arguments) {
    String name = function.builtInName();
    return MERGING.contains(name)
        || (MERGING_IF_EXACT.contains(name)
            && arguments.getFirst().physicalType() != PhysicalType.DOUBLE
            && !arguments.getFirst().equals(Types.VECTOR)
            && !arguments.getFirst().equals(Types.INTERVAL));
  }

  /// Returns whether an aggregate's state may retain all input rows.
  public static boolean collects(Function function) {
    return function.isOfUsers() || Collections.NAMES.contains(function.name());
  }
}
