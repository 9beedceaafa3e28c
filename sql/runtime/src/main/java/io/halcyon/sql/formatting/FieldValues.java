package io.halcyon.sql.formatting;

import static io.halcyon.sql.formatting.DateTimeField.CENTURY;
import static io.halcyon.sql.formatting.DateTimeField.DAY_OF_MONTH;
import static io.halcyon.sql.formatting.DateTimeField.DAY_OF_WEEK;
import static io.halcyon.sql.formatting.DateTimeField.DAY_OF_YEAR;
import static io.halcyon.sql.formatting.DateTimeField.ERA;
import static io.halcyon.sql.formatting.DateTimeField.HOUR_24;
import static io.halcyon.sql.formatting.DateTimeField.JULIAN_DAY;
import static io.halcyon.sql.formatting.DateTimeField.MERIDIEM;
import static io.halcyon.sql.formatting.DateTimeField.MICROSECOND;
import static io.halcyon.sql.formatting.DateTimeField.MILLISECOND;
import static io.halcyon.sql.formatting.DateTimeField.MINUTE;
import static io.halcyon.sql.formatting.DateTimeField.MONTH;
import static io.halcyon.sql.formatting.DateTimeField.SECOND;
import static io.halcyon.sql.formatting.DateTimeField.SECOND_OF_DAY;
import static io.halcyon.sql.formatting.DateTimeField.WEEK_OF_MONTH;
import static io.halcyon.sql.formatting.DateTimeField.WEEK_OF_YEAR;
import static io.halcyon.sql.formatting.DateTimeField.YEAR;
import static io.halcyon.sql.formatting.DateTimeField.ZONE_HOURS;
import static io.halcyon.sql.formatting.DateTimeField.ZONE_MINUTES;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.formatting.DateTimeTemplate.Pattern;
import io.halcyon.sql.text.scalar.Calendar;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.Year;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Collects the fields parsed from a text, and resolves them to a date and time. As in PostgreSQL,
/// a field that is zero counts as absent. Not thread-safe.
final class FieldValues {
  /// Above every valid year, but within the range of `LocalDate`.
  private static final int YEAR_LIMIT = 100_000_000;

  private final String text;

  /// Keyed by the canonical field: month names count as `MONTH`.
  private final Map<DateTimeField, Long> values = new EnumMap<>(DateTimeField.class);

  private boolean gregorian;
  private boolean isoWeeks;
  private boolean twelveHours;
  private boolean yearOfCentury;
  private boolean west;
  private int precision = 6;

  FieldValues(String text) {
    this.text = text;
  }

  /// Records the calendar of the next field, and rejects a mix of Gregorian and ISO fields.
  void requireOneCalendar(DateTimeField field) {
    switch (field) {
      case ISO_YEAR, ISO_WEEK, ISO_DAY_OF_WEEK, ISO_DAY_OF_YEAR -> isoWeeks = true;
      case YEAR,
          YEAR_WITH_COMMA,
          MONTH,
          MONTH_NAME,
          SHORT_MONTH_NAME,
          ROMAN_MONTH,
          WEEK_OF_YEAR,
          WEEK_OF_MONTH,
          DAY_OF_YEAR,
          DAY_OF_MONTH,
          DAY_OF_WEEK ->
          gregorian = true;
      default -> {}
    }
    if (gregorian && isoWeeks) {
      throw new SqlError(
              SqlState.INVALID_DATETIME_FORMAT, "invalid combination of date conventions")
          .withHint("Do not mix Gregorian and ISO week date conventions in a formatting template.");
    }
  }

  void setWest(boolean west) {
    this.west = west;
  }

  /// @param value a number, or the index of a word
  /// @param length how many characters a number had
  void set(Pattern pattern, long value, int length) {
    DateTimeField field = pattern.field();
    switch (field) {
      case HOUR_12, MERIDIEM, DOTTED_MERIDIEM -> {
        twelveHours = true;
        put(pattern, field == DateTimeField.HOUR_12 ? HOUR_24 : MERIDIEM, value);
      }
      case MILLISECOND ->
          put(pattern, field, value, value * Math.powExact(10, Math.max(0, 3 - length)));
      case MICROSECOND, FRACTION -> {
        precision = field == MICROSECOND ? precision : pattern.width();
        put(pattern, MICROSECOND, value, value * Math.powExact(10, Math.max(0, 6 - length)));
      }
      case YEAR, ISO_YEAR, YEAR_WITH_COMMA -> {
        yearOfCentury = pattern.width() <= 2;
        put(pattern, YEAR, value, pattern.width() < 4 && length < 4 ? nearest2020(value) : value);
      }
      case DOTTED_ERA -> put(pattern, ERA, value);
      case MONTH_NAME, SHORT_MONTH_NAME, ROMAN_MONTH -> put(pattern, MONTH, value + 1);
      case DAY_NAME, SHORT_DAY_NAME -> put(pattern, DAY_OF_WEEK, value, value + 1);
      case ISO_DAY_OF_WEEK -> put(pattern, DAY_OF_WEEK, value, value >= 7 ? 1 : value + 1);
      case ISO_DAY_OF_YEAR -> put(pattern, DAY_OF_YEAR, value);
      case ISO_WEEK -> put(pattern, WEEK_OF_YEAR, value);
      case QUARTER -> {
        // Parsed and ignored, because a quarter does not identify a day.
      }
      default -> put(pattern, field, value);
    }
  }

  private static long nearest2020(long year) {
    return year + (year < 70 ? 2000 : year < 100 ? 1900 : year < 520 ? 2000 : 1000);
  }

  private void put(Pattern pattern, DateTimeField meaning, long value) {
    put(pattern, meaning, value, value);
  }

  /// As in PostgreSQL, a repeated field's written value must equal the earlier field's interpreted
  /// value.
  private void put(Pattern pattern, DateTimeField meaning, long written, long understood) {
    Long before = values.put(meaning, understood);
    if (before != null && before != 0 && before != written) {
      throw new SqlError(
              SqlState.INVALID_DATETIME_FORMAT,
              "conflicting values for \"%s\" field in formatting string"
                  .formatted(pattern.spelling()))
          .withDetail("This value contradicts a previous setting for the same field type.");
    }
  }

  private long get(DateTimeField field) {
    return values.getOrDefault(field, 0L);
  }

  private boolean has(DateTimeField field) {
    return get(field) != 0;
  }

  private long get(DateTimeField field, long otherwise) {
    return has(field) ? get(field) : otherwise;
  }

  DateTimeReader.Result resolve() {
    long hour = hour();
    long days = Calendar.days(date());
    long seconds =
        within(hour, 0, 23) * 3600L
            + within(get(MINUTE, get(SECOND_OF_DAY) / 60 % 60), 0, 59) * 60L
            + within(get(SECOND, get(SECOND_OF_DAY) % 60), 0, 59);
    long micros = within(get(MILLISECOND) * 1000 + get(MICROSECOND), 0, 999_999);
    return new DateTimeReader.Result(
        days, seconds * Calendar.MICROS_PER_SECOND + micros, offset(), precision);
  }

  private long hour() {
    long hour = get(HOUR_24, get(SECOND_OF_DAY) / 3600);
    if (!twelveHours) {
      return hour;
    }
    if (hour < 1 || hour > 12) {
      throw new SqlError(
              SqlState.INVALID_DATETIME_FORMAT,
              "hour \"" + hour + "\" is invalid for the 12-hour clock")
          .withHint("Use the 24-hour clock, or give an hour between 1 and 12.");
    }
    return hour % 12 + 12 * get(MERIDIEM);
  }

  private @Nullable Integer offset() {
    if (!values.containsKey(ZONE_HOURS) && !values.containsKey(ZONE_MINUTES)) {
      return null;
    }
    long hours = get(ZONE_HOURS);
    long minutes = get(ZONE_MINUTES);
    if (hours < 0 || hours > 15 || minutes < 0 || minutes > 59) {
      throw new SqlError(
          SqlState.INVALID_TIME_ZONE_DISPLACEMENT,
          "time zone displacement out of range: \"" + text + "\"");
    }
    return (int) (hours * 3600 + minutes * 60) * (west ? -1 : 1);
  }

  /// Returns the astronomical year, in which 1 BC is 0.
  private int year() {
    long era = has(ERA) ? -1 : 1;
    long year = get(YEAR) * era;
    if (has(CENTURY) && (yearOfCentury || !has(YEAR))) {
      long century = get(CENTURY) * era;
      // A century ends with its year 00. Without a year, it means its earliest year.
      long inCentury = has(YEAR) ? get(YEAR) % 100 : century > 0 ? 1 : 0;
      year =
          Long.signum(century) * (Math.abs(century) * 100 - (inCentury == 0 ? 0 : 100 - inCentury));
    }
    return Math.clamp(year < 0 ? year + 1 : year, -YEAR_LIMIT, YEAR_LIMIT);
  }

  /// Starts from the Julian day or ISO week, if given. An explicit month or day overrides that, and
  /// a day of the year fills in the remaining fields.
  private LocalDate date() {
    LocalDate base =
        has(JULIAN_DAY)
            ? Calendar.date(0).plusDays(get(JULIAN_DAY) - Calendar.julian(0))
            : LocalDate.of(year(), 1, 1);
    boolean isoWeek = isoWeeks && has(WEEK_OF_YEAR);
    if (isoWeek) {
      long weekday = get(DAY_OF_WEEK) > 1 ? get(DAY_OF_WEEK) - 2 : has(DAY_OF_WEEK) ? 6 : 0;
      base = isoYearStart(base.getYear()).plusWeeks(get(WEEK_OF_YEAR) - 1).plusDays(weekday);
    }
    long month = get(MONTH, base.getMonthValue());
    long day =
        has(WEEK_OF_MONTH) ? firstDayOf(WEEK_OF_MONTH) : get(DAY_OF_MONTH, base.getDayOfMonth());
    long dayOfYear = has(WEEK_OF_YEAR) && !isoWeek ? firstDayOf(WEEK_OF_YEAR) : get(DAY_OF_YEAR);
    if (dayOfYear != 0 && (month <= 1 || day <= 1)) {
      LocalDate counted = dayOfYear(base.getYear(), dayOfYear);
      if (isoWeeks) {
        return counted;
      }
      month = month <= 1 ? counted.getMonthValue() : month;
      day = day <= 1 ? counted.getDayOfMonth() : day;
    }
    LocalDate first = LocalDate.of(base.getYear(), within(month, 1, 12), 1);
    // Without a year, a day past the end of its month rolls over into the next month.
    boolean yearGiven = has(YEAR) || has(CENTURY) || has(JULIAN_DAY);
    return first.plusDays(within(day, 1, yearGiven ? first.lengthOfMonth() : 31) - 1L);
  }

  private long firstDayOf(DateTimeField week) {
    return get(week) * 7 - 6;
  }

  private LocalDate dayOfYear(int year, long day) {
    if (year == 0 && !has(ERA)) {
      throw new SqlError(
          SqlState.INVALID_DATETIME_FORMAT,
          "cannot calculate day of year without year information");
    }
    return isoWeeks
        ? isoYearStart(year).plusDays(day - 1)
        : LocalDate.ofYearDay(year, within(day, 1, Year.of(year).length()));
  }

  /// The first ISO week is the one with January 4.
  private static LocalDate isoYearStart(int year) {
    return LocalDate.of(year, 1, 4).with(DayOfWeek.MONDAY);
  }

  private int within(long value, int min, int max) {
    if (value < min || value > max) {
      throw new SqlError(
          SqlState.DATETIME_FIELD_OVERFLOW, "date/time field value out of range: \"" + text + "\"");
    }
    return (int) value;
  }
}
