package io.halcyon.sql.text;

import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Interval;
import java.util.Arrays;

/// Writes an interval in each of the styles (PostgreSQL manual, 8.5.5).
final class IntervalOutput {
  private final StringBuilder text = new StringBuilder();
  private final Interval interval;
  private final int years;
  private final int months;
  private final int days;
  // Divided before the sign is dropped, because the minimum long has no positive counterpart.
  private final long hours;
  private final long minutes;
  private final long micros;

  private IntervalOutput(Interval interval) {
    this.interval = interval;
    this.years = interval.months() / 12;
    this.months = interval.months() % 12;
    this.days = interval.days();
    this.hours = interval.micros() / Calendar.MICROS_PER_HOUR;
    this.minutes = interval.micros() / Calendar.MICROS_PER_MINUTE % 60;
    this.micros = interval.micros() % Calendar.MICROS_PER_MINUTE;
  }

  static String write(Interval interval, IntervalStyle style) {
    IntervalOutput output = new IntervalOutput(interval);
    switch (style) {
      case POSTGRES -> output.postgres();
      case POSTGRES_VERBOSE -> output.verbose();
      case SQL_STANDARD -> output.standard();
      case ISO_8601 -> output.iso();
    }
    return output.text.toString();
  }

  private void postgres() {
    boolean negativeBefore = part(years, "year", false);
    negativeBefore = part(months, "mon", negativeBefore);
    negativeBefore = part(days, "day", negativeBefore);
    if (text.isEmpty() || interval.micros() != 0) {
      text.append(text.isEmpty() ? "" : " ");
      text.append(interval.micros() < 0 ? "-" : negativeBefore ? "+" : "");
      text.append(Math.abs(hours) < 10 ? "0" : "");
      time();
    }
  }

  /// Returns whether the last part written is negative.
  private boolean part(int value, String unit, boolean negativeBefore) {
    if (value == 0) {
      return negativeBefore;
    }
    text.append(text.isEmpty() ? "" : " ").append(negativeBefore && value > 0 ? "+" : "");
    counted(value, unit);
    return value < 0;
  }

  private void counted(long value, String unit) {
    text.append(value).append(' ').append(unit).append(value == 1 ? "" : "s");
  }

  /// `4:05:06.7`, without a sign.
  private void time() {
    text.append(Math.abs(hours)).append(Math.abs(minutes) < 10 ? ":0" : ":");
    text.append(Math.abs(minutes));
    text.append(Math.abs(micros) < 10 * Calendar.MICROS_PER_SECOND ? ":0" : ":");
    seconds(Math.abs(micros));
  }

  private void seconds(long value) {
    text.append(value < 0 ? "-" : "").append(Math.abs(value) / Calendar.MICROS_PER_SECOND);
    DateTimeOutput.appendFraction(text, Math.abs(value) % Calendar.MICROS_PER_SECOND);
  }

  /// Signs are relative to that of the first part, which is expressed by `ago`.
  private void verbose() {
    long[] parts = {years, months, days, hours, minutes, micros};
    String[] units = {"year", "mon", "day", "hour", "min"};
    int sign = Long.signum(Arrays.stream(parts).filter(part -> part != 0).findFirst().orElse(0));
    text.append(sign == 0 ? "@ 0" : "@");
    for (int i = 0; i < units.length; i++) {
      if (parts[i] != 0) {
        text.append(' ');
        counted(sign * parts[i], units[i]);
      }
    }
    if (micros != 0) {
      text.append(' ');
      seconds(sign * micros);
      text.append(Math.abs(micros) == Calendar.MICROS_PER_SECOND ? " sec" : " secs");
    }
    text.append(sign < 0 ? " ago" : "");
  }

  /// The standard allows year-month or day-time intervals with one sign. Other intervals are
  /// written with three signs.
  private void standard() {
    boolean negative = interval.months() < 0 || days < 0 || interval.micros() < 0;
    boolean positive = interval.months() > 0 || days > 0 || interval.micros() > 0;
    boolean dayOrTime = days != 0 || interval.micros() != 0;
    String yearsAndMonths = Math.abs(years) + "-" + Math.abs(months);
    if ((negative && positive) || (interval.months() != 0 && dayOrTime)) {
      text.append(interval.months() < 0 ? '-' : '+').append(yearsAndMonths);
      text.append(days < 0 ? " " : " +").append(days).append(interval.micros() < 0 ? " -" : " +");
      time();
    } else if (dayOrTime) {
      text.append(negative ? "-" : "").append(days == 0 ? "" : Math.abs((long) days) + " ");
      time();
    } else {
      text.append(negative ? "-" : "").append(interval.months() == 0 ? "0" : yearsAndMonths);
    }
  }

  private void iso() {
    text.append('P');
    designated(years, 'Y');
    designated(months, 'M');
    designated(days, 'D');
    boolean zero = interval.months() == 0 && days == 0 && interval.micros() == 0;
    text.append(zero || interval.micros() != 0 ? "T" : "");
    designated(hours, 'H');
    designated(minutes, 'M');
    if (zero || micros != 0) {
      seconds(micros);
      text.append('S');
    }
  }

  private void designated(long value, char unit) {
    if (value != 0) {
      text.append(value).append(unit);
    }
  }
}
