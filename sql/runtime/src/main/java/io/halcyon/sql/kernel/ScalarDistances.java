package io.halcyon.sql.kernel;

import io.halcyon.sql.numeric.Failures;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Interval;

/// The operator `<->` of `btree_gist`: the absolute difference of two scalars.
final class ScalarDistances {
  private static final Interval ZERO = new Interval(0, 0, 0);

  /// PostgreSQL's distance from an infinite timestamp.
  private static final Interval LONGEST =
      new Interval(Integer.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE);

  private ScalarDistances() {}

  static void define(KernelTable table) {
    table.two("int2_dist", (Integer a, Integer b) -> IntegerFunctions.toShort(Math.abs(a - b)));
    table.two(
        "int4_dist", (Integer a, Integer b) -> IntegerFunctions.toInt(Math.abs((long) a - b)));
    table.two("int8_dist", (Long a, Long b) -> longs(a, b, "bigint"));
    table.two("cash_dist", (Long a, Long b) -> longs(a, b, "money"));
    table.two("float4_dist", (Double a, Double b) -> floats(a, b, (float) (a - b)));
    table.two("float8_dist", (Double a, Double b) -> floats(a, b, a - b));
    table.two("date_dist", (Integer a, Integer b) -> Math.abs(DateTimeFunctions.minus(a, b)));
    table.two("time_dist", (Long a, Long b) -> new Interval(0, 0, Math.abs(a - b)));
    table.two("interval_dist", (Interval a, Interval b) -> absolute(Intervals.subtract(a, b)));
    table.two(
        "ts_dist",
        (Long a, Long b) ->
            Calendar.isFinite(a) && Calendar.isFinite(b)
                ? absolute(Timestamps.subtract(a, b))
                : LONGEST);
  }

  private static long longs(long a, long b, String typeName) {
    long distance = Math.max(a, b) - Math.min(a, b);
    if (distance < 0) {
      throw Failures.outOfRange(typeName);
    }
    return distance;
  }

  private static double floats(double a, double b, double difference) {
    if (Double.isInfinite(difference) && Double.isFinite(a) && Double.isFinite(b)) {
      throw Failures.floatOverflow();
    }
    return Math.abs(difference);
  }

  private static Interval absolute(Interval span) {
    return span.compareTo(ZERO) < 0 ? Intervals.negate(span) : span;
  }
}
