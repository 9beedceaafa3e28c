package io.halcyon.sql.kernel;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.numeric.Failures;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Interval;
import java.util.function.DoubleUnaryOperator;

/// Arithmetic of intervals (PostgreSQL manual, 9.9), with months of 30 days and days of 24 hours.
public final class Intervals {
  private static final int DAYS_PER_MONTH = 30;
  private static final double SECONDS_PER_DAY = 86_400.0;

  private Intervals() {}

  static SqlError outOfRange() {
    return Failures.datetimeOutOfRange("interval");
  }

  /// A computation that throws `ArithmeticException` on overflow.
  private interface Exact {
    Interval compute();
  }

  private static Interval exact(Exact arithmetic) {
    try {
      return arithmetic.compute();
    } catch (ArithmeticException overflow) {
      throw outOfRange();
    }
  }

  public static Interval add(Interval a, Interval b) {
    return exact(() ->
        new Interval(
            Math.addExact(a.months(), b.months()),
            Math.addExact(a.days(), b.days()),
            Math.addExact(a.micros(), b.micros())));
  }

  public static Interval subtract(Interval a, Interval b) {
    return exact(() ->
        new Interval(
            Math.subtractExact(a.months(), b.months()),
            Math.subtractExact(a.days(), b.days()),
            Math.subtractExact(a.micros(), b.micros())));
  }

  static Interval negate(Interval a) {
    return exact(() ->
        new Interval(
            Math.negateExact(a.months()),
            Math.negateExact(a.days()),
            Math.negateExact(a.micros())));
  }

  /// Multiplies; fractions of months become days, fractions of days become time.
  public static Interval multiply(Interval span, double factor) {
    return scaled(span, field -> field * factor);
  }

  /// Divides likewise.
  public static Interval divide(Interval span, double divisor) {
    if (divisor == 0) {
      throw Failures.divisionByZero();
    }
    return scaled(span, field -> field / divisor);
  }

  private static Interval scaled(Interval span, DoubleUnaryOperator scaling) {
    double months = scaling.applyAsDouble(span.months());
    double days = scaling.applyAsDouble(span.days());
    // The carried fractions are rounded, so that a third of a month is exactly ten days.
    double spilledDays = toMillionths(months % 1 * DAYS_PER_MONTH);
    double spilledSeconds =
        toMillionths((days % 1 + spilledDays - (int) spilledDays) * SECONDS_PER_DAY);
    double micros =
        Math.rint(
            scaling.applyAsDouble((double) span.micros())
                + spilledSeconds % SECONDS_PER_DAY * Calendar.MICROS_PER_SECOND);
    if (!(micros >= -0x1p63 && micros < 0x1p63)) {
      throw outOfRange();
    }
    long wholeDays =
        (long) field(days) + (int) spilledDays + (int) (spilledSeconds / SECONDS_PER_DAY);
    return new Interval(field(months), field((double) wholeDays), (long) micros);
  }

  private static double toMillionths(double value) {
    return Math.rint(value * 1e6) / 1e6;
  }

  /// Returns the whole part of a number of months or days.
  private static int field(double value) {
    if (!(value >= Integer.MIN_VALUE && value <= Integer.MAX_VALUE)) {
      throw outOfRange();
    }
    return (int) value;
  }

  /// Converts each 24 hours to a day.
  static Interval justifyHours(Interval span) {
    DaysAndTime total = DaysAndTime.of(span.days(), span.micros());
    return new Interval(span.months(), field((double) total.days()), total.micros());
  }

  /// Converts each 30 days to a month.
  static Interval justifyDays(Interval span) {
    return inMonths(totalDays(span), span.micros());
  }

  /// Justifies both hours and days, and gives all parts the same sign.
  static Interval justify(Interval span) {
    DaysAndTime total = DaysAndTime.of(totalDays(span), span.micros());
    return inMonths(total.days(), total.micros());
  }

  private static long totalDays(Interval span) {
    return (long) span.months() * DAYS_PER_MONTH + span.days();
  }

  private static Interval inMonths(long days, long micros) {
    long months = days / DAYS_PER_MONTH;
    return new Interval(field((double) months), (int) (days % DAYS_PER_MONTH), micros);
  }

  /// Whole days and less than a day, both with the sign of their sum.
  private record DaysAndTime(long days, long micros) {
    static DaysAndTime of(long days, long micros) {
      long floor = days + Math.floorDiv(micros, Calendar.MICROS_PER_DAY);
      long rest = Math.floorMod(micros, Calendar.MICROS_PER_DAY);
      return floor < 0 && rest > 0
          ? new DaysAndTime(floor + 1, rest - Calendar.MICROS_PER_DAY)
          : new DaysAndTime(floor, rest);
    }
  }
}
