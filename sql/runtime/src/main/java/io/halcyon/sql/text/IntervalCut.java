package io.halcyon.sql.text;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.numeric.Failures;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.type.IntervalFields;
import io.halcyon.sql.value.Interval;

/// Applies a type modifier to intervals (PostgreSQL manual, 8.5).
public final class IntervalCut {
  private static final long[] SCALES = {1_000_000, 100_000, 10_000, 1000, 100, 10, 1};

  private IntervalCut() {}

  /// Truncates the fields finer than the last one, and rounds seconds.
  public static Interval to(Interval interval, int modifier) {
    if (modifier < 0) {
      return interval;
    }
    int months = interval.months();
    int days = interval.days();
    long micros = interval.micros();
    int precision = IntervalFields.precision(modifier);
    return switch (lastField(IntervalFields.range(modifier))) {
      case YEAR -> new Interval(months - months % 12, 0, 0);
      case MONTH -> new Interval(months, 0, 0);
      case DAY -> new Interval(months, days, 0);
      case HOUR -> new Interval(months, days, micros - micros % Calendar.MICROS_PER_HOUR);
      case MINUTE -> new Interval(months, days, micros - micros % Calendar.MICROS_PER_MINUTE);
      default ->
          precision == IntervalFields.FULL_PRECISION
              ? interval
              : new Interval(months, days, rounded(micros, precision));
    };
  }

  /// Returns the finest field of a type's range of fields.
  static IntervalUnits lastField(int range) {
    if ((range & IntervalFields.SECOND) != 0) {
      return IntervalUnits.SECOND;
    }
    if ((range & IntervalFields.MINUTE) != 0) {
      return IntervalUnits.MINUTE;
    }
    if ((range & IntervalFields.HOUR) != 0) {
      return IntervalUnits.HOUR;
    }
    if ((range & IntervalFields.DAY) != 0) {
      return IntervalUnits.DAY;
    }
    return (range & IntervalFields.MONTH) != 0 ? IntervalUnits.MONTH : IntervalUnits.YEAR;
  }

  /// Rounds microseconds to digits of seconds, halves away from zero.
  public static long rounded(long micros, int digits) {
    if (digits < 0 || digits > 6) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "interval(" + digits + ") precision must be between 0 and 6");
    }
    long scale = SCALES[digits];
    long half = scale / 2;
    try {
      return Math.addExact(micros, micros >= 0 ? half : -half) / scale * scale;
    } catch (ArithmeticException overflow) {
      throw Failures.datetimeOutOfRange("interval");
    }
  }
}
