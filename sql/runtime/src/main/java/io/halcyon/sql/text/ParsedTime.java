package io.halcyon.sql.text;

import io.halcyon.sql.text.scalar.Calendar;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A parsed time of day, before `AM` or `PM` is applied.
///
/// @param micros since the full hour; a leap second or a rounded fraction may exceed the hour
record ParsedTime(int hour, long micros) {
  static final ParsedTime MIDNIGHT = new ParsedTime(0, 0);

  private static final Pattern CLOCK = Pattern.compile("(\\d+):(\\d*)(?::(\\d*))?(\\.\\d*)?");
  private static final Pattern COMPACT = Pattern.compile("(\\d\\d)(\\d\\d)(\\d\\d)?(\\.\\d*)?");

  /// Reads `hh:mm`, `hh:mm:ss[.f]` or `mm:ss.f`.
  static ParsedTime clock(String text, DateTimeErrors errors) {
    Matcher fields = CLOCK.matcher(text);
    errors.require(fields.matches());
    boolean withoutHour = fields.group(3) == null && fields.group(4) != null;
    return of(fields, withoutHour ? 0 : 1, errors);
  }

  /// Reads `hhmm[ss][.f]`.
  static ParsedTime compact(String text, DateTimeErrors errors) {
    Matcher fields = COMPACT.matcher(text);
    errors.require(fields.matches());
    ParsedTime time = of(fields, 1, errors);
    if (time.hour > 23 && time.isPastMidnight()) {
      throw errors.fieldOutOfRange();
    }
    return time;
  }

  /// Returns whether it is later than 24:00:00.
  boolean isPastMidnight() {
    return hour * Calendar.MICROS_PER_HOUR + micros > Calendar.MICROS_PER_DAY;
  }

  static ParsedTime ofMicros(long micros) {
    return new ParsedTime(
        (int) (micros / Calendar.MICROS_PER_HOUR), micros % Calendar.MICROS_PER_HOUR);
  }

  /// @param hourGroup the group of the hour, which minute and second follow; 0 if there is none
  private static ParsedTime of(Matcher fields, int hourGroup, DateTimeErrors errors) {
    int hour = hourGroup == 0 ? 0 : errors.integer(fields.group(hourGroup));
    int minute = field(fields.group(hourGroup + 1), errors);
    int second = field(fields.group(hourGroup + 2), errors);
    long micros =
        minute * Calendar.MICROS_PER_MINUTE
            + second * Calendar.MICROS_PER_SECOND
            + (fields.group(4) == null ? 0 : scaled(fields.group(4), Calendar.MICROS_PER_SECOND));
    if (minute > 59 || second > 60) {
      throw errors.fieldOutOfRange();
    }
    return new ParsedTime(hour, micros);
  }

  private static int field(@Nullable String digits, DateTimeErrors errors) {
    return digits == null || digits.isEmpty() ? 0 : errors.integer(digits);
  }

  /// Converts a fraction of a unit, including its decimal point, to microseconds.
  static long scaled(String fraction, long unitMicros) {
    return (long) Math.rint(Double.parseDouble("0" + fraction) * unitMicros);
  }
}
