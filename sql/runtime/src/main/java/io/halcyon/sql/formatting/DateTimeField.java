package io.halcyon.sql.formatting;

import java.time.DayOfWeek;
import java.time.Month;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/// The template patterns for dates and times (PostgreSQL manual, table 9.26).
enum DateTimeField {
  HOUR_12(2, "HH", "HH12"),
  HOUR_24(2, "HH24"),
  MINUTE(2, "MI"),
  SECOND(2, "SS"),
  MILLISECOND(3, "MS"),
  MICROSECOND(6, "US"),
  FRACTION(1, "FF1", "FF2", "FF3", "FF4", "FF5", "FF6"),
  SECOND_OF_DAY(4, "SSSS", "SSSSS"),
  MERIDIEM(0, "AM", "PM"),
  DOTTED_MERIDIEM(0, "A.M.", "P.M."),
  YEAR_WITH_COMMA(5, "Y,YYY"),
  YEAR(4, "YYYY", "YYY", "YY", "Y"),
  ISO_YEAR(4, "IYYY", "IYY", "IY", "I"),
  ERA(0, "AD", "BC"),
  DOTTED_ERA(0, "A.D.", "B.C."),
  MONTH_NAME(0, "MONTH"),
  SHORT_MONTH_NAME(0, "MON"),
  ROMAN_MONTH(0, "RM"),
  MONTH(2, "MM"),
  DAY_NAME(0, "DAY"),
  SHORT_DAY_NAME(0, "DY"),
  DAY_OF_YEAR(3, "DDD"),
  ISO_DAY_OF_YEAR(3, "IDDD"),
  DAY_OF_MONTH(2, "DD"),
  DAY_OF_WEEK(1, "D"),
  ISO_DAY_OF_WEEK(1, "ID"),
  WEEK_OF_MONTH(1, "W"),
  WEEK_OF_YEAR(2, "WW"),
  ISO_WEEK(2, "IW"),
  CENTURY(2, "CC"),
  JULIAN_DAY(1, "J"),
  QUARTER(1, "Q"),
  ZONE_NAME(0, "TZ"),
  ZONE_HOURS(0, "TZH"),
  ZONE_MINUTES(2, "TZM"),
  OFFSET(0, "OF"),
  /// `FX`, which has no value: the rest of the input must match the template's spacing.
  FIXED_FORMAT(0, "FX");

  private static final List<String> MONTHS = Arrays.stream(Month.values()).map(Enum::name).toList();
  private static final List<String> DAYS =
      IntStream.range(0, 7).mapToObj(day -> DayOfWeek.SUNDAY.plus(day).name()).toList();
  private static final List<String> SHORT_MONTHS = abbreviated(MONTHS);
  private static final List<String> SHORT_DAYS = abbreviated(DAYS);
  private static final List<String> ROMAN_MONTHS =
      IntStream.rangeClosed(1, 12).mapToObj(Numerals::roman).toList();

  private final int digits;

  @SuppressWarnings("ImmutableEnumChecker") // created by List.of
  private final List<String> spellings;

  DateTimeField(int digits, String... spellings) {
    this.digits = digits;
    this.spellings = List.of(spellings);
  }

  private static List<String> abbreviated(List<String> names) {
    return names.stream().map(name -> name.substring(0, 3)).toList();
  }

  /// Returns the keywords in upper case.
  List<String> spellings() {
    return spellings;
  }

  /// Returns whether the field starts with a digit, which limits a directly preceding number to its
  /// fixed width.
  boolean startsWithDigit() {
    return digits > 0;
  }

  /// Returns the number of digits that a keyword of this field stands for.
  int width(String spelling) {
    return switch (this) {
      case YEAR, ISO_YEAR, SECOND_OF_DAY -> spelling.length();
      case FRACTION -> spelling.charAt(2) - '0';
      case ZONE_HOURS -> 2;
      default -> digits;
    };
  }

  /// Returns the words for the field's values in upper case; none if it is a number.
  List<String> words() {
    return switch (this) {
      case MERIDIEM, DOTTED_MERIDIEM, ERA, DOTTED_ERA -> spellings;
      case MONTH_NAME -> MONTHS;
      case SHORT_MONTH_NAME -> SHORT_MONTHS;
      case ROMAN_MONTH -> ROMAN_MONTHS;
      case DAY_NAME -> DAYS;
      case SHORT_DAY_NAME -> SHORT_DAYS;
      default -> List.of();
    };
  }
}
