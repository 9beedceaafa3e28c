package io.halcyon.sql.text;

import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.value.Interval;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads ISO 8601 intervals (PostgreSQL manual, 8.5.4). The date and the time are each written with
/// designators (`P1Y2M3DT4H5M6.7S`), in the extended format, whose last fields may be left out
/// (`P0001-02-03T04:05`), or in the basic format (`P00010203T040506`). Stateless.
final class IsoInterval {
  private static final String NUMBER = "[+-]?(?:\\d++\\.?+\\d*+|\\.\\d++)(?:[eE][+-]?\\d++)?+";
  private static final Pattern DESIGNATED = Pattern.compile("(" + NUMBER + ")([A-Z])");

  /// Up to this value, a `double` represents every integer exactly.
  private static final double QUANTITY_MAX = 1e15;

  private static final Section DATE =
      new Section(
          "YMDW",
          List.of(IntervalUnits.YEAR, IntervalUnits.MONTH, IntervalUnits.DAY, IntervalUnits.WEEK),
          extended('-'),
          Pattern.compile("-?\\d{8}(?:\\.\\d*)?"),
          IntervalUnits.DAY);

  /// As in PostgreSQL, a fraction in the basic format counts microseconds.
  private static final Section TIME =
      new Section(
          "HMS",
          List.of(IntervalUnits.HOUR, IntervalUnits.MINUTE, IntervalUnits.SECOND),
          extended(':'),
          Pattern.compile("-?\\d{6}(?:\\.\\d*)?"),
          IntervalUnits.MICROSECOND);

  private IsoInterval() {}

  /// The syntax of the date or of the time.
  ///
  /// @param units in the order of their designators; the first three are the positional fields
  /// @param basicFraction the unit of a fraction in the basic format
  private record Section(
      String designators,
      List<IntervalUnits> units,
      Pattern extended,
      Pattern basic,
      IntervalUnits basicFraction) {
    /// Returns false if the text is malformed.
    boolean read(String text, IntervalSum sum) {
      if (basic.matcher(text).matches()) {
        double value = Double.parseDouble(text);
        long digits = (long) value;
        sum.add(units.get(0), digits / 10_000, 0);
        sum.add(units.get(1), digits / 100 % 100, 0);
        sum.add(units.get(2), digits % 100, 0);
        sum.add(basicFraction, 0, value - (double) digits);
        return true;
      }
      Matcher fields = extended.matcher(text);
      if (!fields.matches()) {
        return readDesignated(text, sum);
      }
      for (int i = 0; i < 3 && fields.group(i + 1) != null; i++) {
        add(units.get(i), fields.group(i + 1), sum);
      }
      return true;
    }

    private boolean readDesignated(String text, IntervalSum sum) {
      Matcher part = DESIGNATED.matcher(text);
      for (int at = 0; at < text.length(); at = part.end()) {
        int unit =
            part.region(at, text.length()).lookingAt() ? designators.indexOf(part.group(2)) : -1;
        if (unit < 0) {
          return false;
        }
        add(units.get(unit), part.group(1), sum);
      }
      return true;
    }
  }

  private static Pattern extended(char separator) {
    return Pattern.compile("(%1$s)(?:%2$c(%1$s)(?:%2$c(%1$s))?)?".formatted(NUMBER, separator));
  }

  /// Returns null if the text is malformed.
  ///
  /// @throws ArithmeticException if a field overflows
  static @Nullable Interval read(String text) {
    ValueLimit.requireParts(text.length());
    IntervalSum sum = new IntervalSum();
    String[] parts = text.substring(1).split("T", 2);
    boolean wellFormed =
        text.length() > 1
            && DATE.read(parts[0], sum)
            && (parts.length == 1 || TIME.read(parts[1], sum));
    return wellFormed ? sum.total(false) : null;
  }

  private static void add(IntervalUnits unit, String number, IntervalSum sum) {
    double value = Double.parseDouble(number);
    if (Math.abs(value) > QUANTITY_MAX) {
      throw new ArithmeticException("quantity out of range");
    }
    sum.add(unit, (long) value, value % 1);
  }
}
