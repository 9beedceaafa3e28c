package io.halcyon.sql.text;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.numeric.Failures;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Interval;

/// Adds up quantities of units; `ArithmeticException` if a field overflows. A fraction of a year is
/// rounded to months, and any other spills into days and time, with months of 30 days (PostgreSQL
/// manual, 8.5.4). Not thread-safe.
final class IntervalSum {
  private int years;
  private int months;
  private int days;
  private long micros;

  private static Interval length(IntervalUnits unit) {
    return switch (unit) {
      case MICROSECOND -> new Interval(0, 0, 1);
      case MILLISECOND -> new Interval(0, 0, 1000);
      case SECOND -> new Interval(0, 0, Calendar.MICROS_PER_SECOND);
      case MINUTE -> new Interval(0, 0, Calendar.MICROS_PER_MINUTE);
      case HOUR -> new Interval(0, 0, Calendar.MICROS_PER_HOUR);
      case DAY -> new Interval(0, 1, 0);
      case WEEK -> new Interval(0, 7, 0);
      case MONTH -> new Interval(1, 0, 0);
      case QUARTER -> new Interval(3, 0, 0);
      case YEAR -> new Interval(12, 0, 0);
      case DECADE -> new Interval(120, 0, 0);
      case CENTURY -> new Interval(1200, 0, 0);
      case MILLENNIUM -> new Interval(12_000, 0, 0);
    };
  }

  void add(IntervalUnits unit, long whole, double fraction) {
    Interval length = length(unit);
    int unitYears = length.months() / 12;
    years = Math.addExact(years, Math.toIntExact(Math.multiplyExact(whole, unitYears)));
    add(
        Math.multiplyExact(whole, length.months() % 12),
        Math.multiplyExact(whole, length.days()),
        Math.multiplyExact(whole, length.micros()));
    if (fraction == 0) {
      return;
    }
    double inDays = fraction * (length.months() % 12 * 30 + length.days());
    double inMicros = inDays % 1 * Calendar.MICROS_PER_DAY + fraction * length.micros();
    add((long) Math.rint(fraction * unitYears * 12), (long) inDays, roundedHalfDown(inMicros));
  }

  private void add(long moreMonths, long moreDays, long moreMicros) {
    months = Math.addExact(months, Math.toIntExact(moreMonths));
    days = Math.addExact(days, Math.toIntExact(moreDays));
    micros = Math.addExact(micros, moreMicros);
  }

  private static long roundedHalfDown(double value) {
    return (long) Math.copySign(Math.ceil(Math.abs(value) - 0.5), value);
  }

  /// @throws SqlError 22008 if years and months overflow only together
  Interval total(boolean negated) {
    long allMonths = (negated ? -1 : 1) * (12L * years + months);
    if (allMonths != (int) allMonths) {
      throw Failures.datetimeOutOfRange("interval");
    }
    return negated
        ? new Interval((int) allMonths, Math.negateExact(days), Math.negateExact(micros))
        : new Interval((int) allMonths, days, micros);
  }
}
