package io.halcyon.sql.formatting;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.formatting.DateTimeTemplate.Item;
import io.halcyon.sql.formatting.DateTimeTemplate.Literal;
import io.halcyon.sql.formatting.DateTimeTemplate.Pattern;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Interval;
import java.time.LocalDate;
import java.time.temporal.IsoFields;
import java.time.temporal.JulianFields;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// `to_char` of timestamps and intervals. The result is null for an empty template or an infinite
/// timestamp.
public final class DateTimeWriter {
  private static final int NAME_WIDTH = 9;
  private static final int ROMAN_WIDTH = 4;

  private final int year;
  private final int month;
  private final int day;
  private final long time;

  /// Null for an interval.
  private final @Nullable Zone zone;

  /// @param offset in seconds east of Greenwich
  private record Zone(int offset, Supplier<String> abbreviation) {}

  private DateTimeWriter(int year, int month, int day, long time, @Nullable Zone zone) {
    this.year = year;
    this.month = month;
    this.day = day;
    this.time = time;
    this.zone = zone;
  }

  /// @param local the local time in the zone
  /// @param offset the zone's, in seconds east of Greenwich
  public static @Nullable String timestamp(
      long local, int offset, Supplier<String> abbreviation, String template) {
    if (!Calendar.isFinite(local)) {
      return null;
    }
    LocalDate date = Calendar.date(Calendar.day(local));
    return new DateTimeWriter(
            date.getYear(),
            date.getMonthValue(),
            date.getDayOfMonth(),
            Calendar.timeOfDay(local),
            new Zone(offset, abbreviation))
        .write(template);
  }

  public static @Nullable String interval(Interval span, String template) {
    return new DateTimeWriter(
            span.months() / 12, span.months() % 12, span.days(), span.micros(), null)
        .write(template);
  }

  private @Nullable String write(String template) {
    if (template.isEmpty()) {
      return null;
    }
    StringBuilder text = new StringBuilder();
    for (Item item : DateTimeTemplate.parse(template)) {
      text.append(
          switch (item) {
            case Literal literal -> literal.text();
            case Pattern pattern -> value(pattern);
          });
    }
    return text.toString();
  }

  private String value(Pattern pattern) {
    long hours = time / Calendar.MICROS_PER_HOUR;
    return switch (pattern.field()) {
      case HOUR_12 -> signed(pattern, hours % 12 == 0 ? 12 : hours % 12, hours < 0);
      case HOUR_24 -> signed(pattern, hours);
      case MINUTE -> signed(pattern, time / Calendar.MICROS_PER_MINUTE % 60);
      case SECOND -> signed(pattern, time / Calendar.MICROS_PER_SECOND % 60);
      case MILLISECOND, MICROSECOND, FRACTION -> fraction(pattern);
      case SECOND_OF_DAY -> ordinal(pattern, Long.toString(time / Calendar.MICROS_PER_SECOND));
      case MERIDIEM, DOTTED_MERIDIEM -> word(pattern, hours % 24 >= 12 ? 1 : 0, 0);
      case YEAR_WITH_COMMA ->
          ordinal(pattern, ofEra(year) / 1000 + "," + padded(ofEra(year) % 1000, 3));
      case YEAR -> year(pattern, year);
      case ISO_YEAR -> year(pattern, date().get(IsoFields.WEEK_BASED_YEAR));
      case ERA, DOTTED_ERA -> word(pattern, calendarDate().getYear() <= 0 ? 1 : 0, 0);
      case MONTH_NAME -> word(pattern, calendarDate().getMonthValue() - 1, NAME_WIDTH);
      case SHORT_MONTH_NAME -> word(pattern, calendarDate().getMonthValue() - 1, 0);
      case ROMAN_MONTH -> romanMonth(pattern);
      case MONTH -> signed(pattern, month);
      case DAY_NAME -> word(pattern, calendarDate().getDayOfWeek().getValue() % 7, NAME_WIDTH);
      case SHORT_DAY_NAME -> word(pattern, calendarDate().getDayOfWeek().getValue() % 7, 0);
      case DAY_OF_YEAR -> number(pattern, dayOfYear());
      case ISO_DAY_OF_YEAR ->
          number(pattern, isoWeek() * 7L - 7 + date().getDayOfWeek().getValue());
      case DAY_OF_MONTH -> number(pattern, day);
      case DAY_OF_WEEK -> number(pattern, calendarDate().getDayOfWeek().getValue() % 7 + 1);
      case ISO_DAY_OF_WEEK -> number(pattern, calendarDate().getDayOfWeek().getValue());
      case WEEK_OF_MONTH -> number(pattern, (day - 1L) / 7 + 1);
      case WEEK_OF_YEAR -> number(pattern, (dayOfYear() - 1) / 7 + 1);
      case ISO_WEEK -> number(pattern, isoWeek());
      case CENTURY -> signed(pattern, century());
      case JULIAN_DAY -> number(pattern, date().getLong(JulianFields.JULIAN_DAY));
      case QUARTER -> month == 0 ? "" : number(pattern, (month - 1) / 3 + 1);
      case ZONE_NAME -> LetterCase.of(pattern.spelling()).apply(zone().abbreviation().get());
      case ZONE_HOURS -> offsetHours(2);
      case ZONE_MINUTES -> offsetMinutes();
      case OFFSET ->
          offsetHours(pattern.fill() ? 0 : 2)
              + (zone().offset() % 3600 == 0 ? "" : ":" + offsetMinutes());
      case FIXED_FORMAT -> "";
    };
  }

  private Zone zone() {
    if (zone == null) {
      throw new SqlError(
              SqlState.INVALID_DATETIME_FORMAT,
              "invalid format specification for an interval value")
          .withHint("Intervals are not tied to specific calendar dates.");
    }
    return zone;
  }

  /// Returns the date, for a pattern that an interval cannot have.
  private LocalDate calendarDate() {
    var _ = zone();
    return date();
  }

  /// Returns the date. The fields of an interval are interpreted as a date.
  private LocalDate date() {
    return LocalDate.of(year, 1, 1).plusMonths(month - 1L).plusDays(day - 1L);
  }

  private int isoWeek() {
    return date().get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
  }

  private long dayOfYear() {
    return zone == null ? year * 360L + month * 30L + day : date().getDayOfYear();
  }

  private int century() {
    return zone == null ? year / 100 : year > 0 ? (year + 99) / 100 : year / 100 - 1;
  }

  /// The calendar has no year 0: it is 1 BC.
  private int ofEra(int astronomical) {
    return zone == null || astronomical > 0 ? astronomical : 1 - astronomical;
  }

  private String year(Pattern pattern, int astronomical) {
    int full = ofEra(astronomical);
    int width = pattern.width();
    return signed(
        pattern,
        width == 4 ? full : full % Math.powExact(10, width),
        year < 0 && zone == null && width > 1);
  }

  private String fraction(Pattern pattern) {
    long value = time % Calendar.MICROS_PER_SECOND / Math.powExact(10, 6 - pattern.width());
    return ordinal(pattern, padded(value, pattern.width()));
  }

  /// The months of a negative interval count back from December.
  private String romanMonth(Pattern pattern) {
    if (month == 0) {
      return year == 0 ? "" : word(pattern, year > 0 ? 11 : 0, ROMAN_WIDTH);
    }
    return word(pattern, month > 0 ? month - 1 : month + 12, ROMAN_WIDTH);
  }

  private String offsetHours(int width) {
    int offset = zone().offset();
    return (offset < 0 ? "-" : "+") + padded(Math.abs(offset) / 3600, width);
  }

  private String offsetMinutes() {
    return padded(Math.abs(zone().offset()) / 60 % 60, 2);
  }

  private static String word(Pattern pattern, int index, int width) {
    String word = LetterCase.of(pattern.spelling()).apply(pattern.field().words().get(index));
    boolean bare = pattern.fill() || (pattern.translated() && width == NAME_WIDTH);
    return bare ? word : word + " ".repeat(Math.max(0, width - word.length()));
  }

  /// Writes a number whose minus sign counts toward its width.
  private static String number(Pattern pattern, long value) {
    return signed(pattern, value, false);
  }

  /// Writes a number whose minus sign does not count toward its width.
  private static String signed(Pattern pattern, long value) {
    return signed(pattern, value, value < 0);
  }

  private static String signed(Pattern pattern, long value, boolean placeForSign) {
    int width = pattern.fill() ? 0 : pattern.width() + (placeForSign ? 1 : 0);
    return ordinal(pattern, padded(value, width));
  }

  private static String padded(long value, int width) {
    String sign = value < 0 ? "-" : "";
    String digits = Long.toString(Math.abs(value));
    return sign + "0".repeat(Math.max(0, width - sign.length() - digits.length())) + digits;
  }

  private static String ordinal(Pattern pattern, String number) {
    return pattern.ordinal().isEmpty()
        ? number
        : number + LetterCase.of(pattern.ordinal()).apply(Numerals.ordinalEnding(number));
  }
}
