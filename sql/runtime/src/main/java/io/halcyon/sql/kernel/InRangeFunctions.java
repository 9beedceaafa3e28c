package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.numeric.NumericArithmetic;
import io.halcyon.sql.value.Interval;
import io.halcyon.sql.value.Numeric;
import io.halcyon.sql.value.TimeWithZone;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The `in_range` functions, which define window frames in `RANGE` mode. Each compares a value with
/// a base value plus or minus an offset.
final class InRangeFunctions {
  private InRangeFunctions() {}

  /// Whether `val` is on the wanted side of `base - offset` or `base + offset`.
  private interface InRange<V, O> {
    boolean of(V val, V base, O offset, boolean sub, boolean less, SessionContext session);
  }

  static void define(KernelTable table) {
    for (String pair :
        List.of("8_int8", "4_int8", "4_int4", "4_int2", "2_int8", "2_int4", "2_int2")) {
      InRangeFunctions.<Number, Number>define(
          table,
          "in_range_int" + pair,
          (val, base, offset, sub, less, _) ->
              integers(val.longValue(), base.longValue(), offset.longValue(), sub, less));
    }
    for (String name : List.of("in_range_float8_float8", "in_range_float4_float8")) {
      InRangeFunctions.<Double, Double>define(
          table, name, (val, base, offset, sub, less, _) -> floats(val, base, offset, sub, less));
    }
    InRangeFunctions.<Numeric, Numeric>define(
        table,
        "in_range_numeric_numeric",
        (val, base, offset, sub, less, _) -> numerics(val, base, offset, sub, less));
    times(table);
  }

  private static <V, O> void define(KernelTable table, String name, InRange<V, O> function) {
    table.any(
        name,
        (a, session) -> {
          @SuppressWarnings("unchecked")
          V val = (V) given(a[0]);
          @SuppressWarnings("unchecked")
          V base = (V) given(a[1]);
          @SuppressWarnings("unchecked")
          O offset = (O) given(a[2]);
          return function.of(
              val, base, offset, (Boolean) given(a[3]), (Boolean) given(a[4]), session);
        });
  }

  private static Object given(@Nullable Object argument) {
    return Objects.requireNonNull(argument);
  }

  private static SqlError invalidOffset() {
    return new SqlError(
        SqlState.INVALID_PRECEDING_OR_FOLLOWING_SIZE,
        "invalid preceding or following size in window function");
  }

  private static boolean integers(long val, long base, long offset, boolean sub, boolean less) {
    if (offset < 0) {
      throw invalidOffset();
    }
    long moved = sub ? base - offset : base + offset;
    boolean overflow = sub ? moved > base : moved < base;
    if (overflow) {
      return sub != less;
    }
    return less ? val <= moved : val >= moved;
  }

  private static boolean floats(double val, double base, double offset, boolean sub, boolean less) {
    if (Double.isNaN(offset) || offset < 0) {
      throw invalidOffset();
    }
    double bound = sub ? base - offset : base + offset;
    if (Double.isNaN(bound) && !Double.isNaN(base) && !Double.isNaN(val)) {
      // An infinite step back from infinity covers every number.
      return true;
    }
    // NaN sorts last, and -0 equals 0.
    return side(Double.compare(val + 0.0, (Double.isNaN(bound) ? base : bound) + 0.0), less);
  }

  private static boolean numerics(
      Numeric val, Numeric base, Numeric offset, boolean sub, boolean less) {
    if (offset.isNan() || offset.signum() < 0) {
      throw invalidOffset();
    }
    Numeric bound = NumericArithmetic.addUnchecked(base, sub ? offset.negate() : offset);
    if (bound.isNan() && !base.isNan() && !val.isNan()) {
      return true;
    }
    return side(val.compareTo(bound.isNan() ? base : bound), less);
  }

  private static void times(KernelTable table) {
    InRangeFunctions.<Integer, Interval>define(
        table,
        "in_range_date_interval",
        (val, base, offset, sub, less, _) ->
            side(
                Long.compare(
                    Timestamps.ofDate(val),
                    Timestamps.add(Timestamps.ofDate(base), span(offset, sub))),
                less));
    InRangeFunctions.<Long, Interval>define(
        table,
        "in_range_timestamp_interval",
        (val, base, offset, sub, less, _) ->
            side(Long.compare(val, Timestamps.add(base, span(offset, sub))), less));
    InRangeFunctions.<Long, Interval>define(
        table,
        "in_range_timestamptz_interval",
        (val, base, offset, sub, less, session) ->
            side(
                Long.compare(val, Timestamps.addZoned(base, span(offset, sub), session.zone())),
                less));
    InRangeFunctions.<Interval, Interval>define(
        table,
        "in_range_interval_interval",
        (val, base, offset, sub, less, _) ->
            side(val.compareTo(Intervals.add(base, span(offset, sub))), less));
    InRangeFunctions.<Long, Interval>define(
        table,
        "in_range_time_interval",
        (val, base, offset, sub, less, _) -> time(val, base, offset, sub, less));
    InRangeFunctions.<TimeWithZone, Interval>define(
        table,
        "in_range_timetz_interval",
        (val, base, offset, sub, less, _) -> {
          requireTime(offset);
          long moved = sub ? base.micros() - offset.micros() : base.micros() + offset.micros();
          return side(val.compareTo(new TimeWithZone(moved, base.zoneSeconds())), less);
        });
  }

  /// Only the time part of the offset counts, and the sum does not wrap at midnight.
  private static boolean time(long val, long base, Interval offset, boolean sub, boolean less) {
    requireTime(offset);
    return integers(val, base, offset.micros(), sub, less);
  }

  private static void requireTime(Interval offset) {
    if (offset.micros() < 0) {
      throw invalidOffset();
    }
  }

  private static Interval span(Interval offset, boolean sub) {
    if (offset.compareTo(Interval.ZERO) < 0) {
      throw invalidOffset();
    }
    return sub ? Intervals.negate(offset) : offset;
  }

  private static boolean side(int compared, boolean less) {
    return less ? compared <= 0 : compared >= 0;
  }
}
