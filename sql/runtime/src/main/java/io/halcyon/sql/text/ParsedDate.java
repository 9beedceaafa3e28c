package io.halcyon.sql.text;

import io.halcyon.sql.context.SessionContext.DateOrder;
import io.halcyon.sql.text.scalar.Calendar;
import java.time.LocalDate;
import java.time.Month;
import java.time.Year;
import java.util.ArrayList;
import java.util.List;

/// The numbers and the month name of a date literal, in input order. Their roles depend on all of
/// them together: see {@link #layout}. Not thread-safe.
final class ParsedDate {
  private static final int YEAR_MIN = -4713;
  private static final int YEAR_MAX = 5_874_898;
  private static final int ABSENT = -1;

  private final DateTimeErrors errors;
  private final List<Numeral> numerals = new ArrayList<>(3);
  private DateOrder order;
  private String roles;
  private int namedMonth = ABSENT;
  private long julianDay = ABSENT;
  private boolean beforeChrist;

  private record Numeral(int value, int digits) {
    boolean mustBeYear() {
      return digits > 2;
    }
  }

  ParsedDate(DateTimeErrors errors, DateOrder order) {
    this.errors = errors;
    this.order = order;
    this.roles = layout();
  }

  void addNumber(String digits) {
    Numeral numeral = new Numeral(errors.integer(digits), digits.length());
    errors.require(!isComplete());
    numerals.add(numeral);
    roles = layout();
  }

  void addMonthName(int month) {
    errors.require(namedMonth == ABSENT && !hasMonthAndDay());
    // A number before the name that would be the month becomes the day.
    int earlier = value('M');
    errors.require(earlier == ABSENT || (earlier >= 1 && earlier <= 31));
    namedMonth = month;
    roles = layout();
  }

  /// Parses `yyyymmdd` or `yymmdd`.
  void setCompact(String digits) {
    errors.require(isEmpty());
    order = DateOrder.YMD;
    int month = digits.length() - 4;
    addNumber(digits.substring(0, month));
    addNumber(digits.substring(month, month + 2));
    addNumber(digits.substring(month + 2));
  }

  void setJulianDay(long day) {
    errors.require(isEmpty());
    julianDay = day;
  }

  void setBeforeChrist(boolean beforeChrist) {
    this.beforeChrist = beforeChrist;
  }

  /// Returns the role of each number: year, month, day, or `O` for the ordinal day of the year.
  private String layout() {
    int count = numerals.size();
    boolean yearFirst = order == DateOrder.YMD || (count > 0 && numerals.getFirst().mustBeYear());
    Numeral second = count > 1 ? numerals.get(1) : new Numeral(0, 0);
    if (namedMonth != ABSENT) {
      return yearFirst && (!second.mustBeYear() || numerals.getFirst().mustBeYear()) ? "YD" : "DY";
    }
    if (yearFirst) {
      return second.digits() == 3 && second.value() >= 1 && second.value() <= 366 ? "YO" : "YMD";
    }
    return order == DateOrder.DMY ? "DMY" : "MDY";
  }

  private int value(char role) {
    int index = roles.indexOf(role);
    return index >= 0 && index < numerals.size() ? numerals.get(index).value() : ABSENT;
  }

  boolean isEmpty() {
    return numerals.isEmpty() && namedMonth == ABSENT && julianDay == ABSENT;
  }

  boolean isComplete() {
    return julianDay != ABSENT || numerals.size() == roles.length();
  }

  boolean hasMonthAndDay() {
    return isComplete() || (month() != ABSENT && value('D') != ABSENT);
  }

  private int month() {
    return namedMonth == ABSENT ? value('M') : namedMonth;
  }

  /// Returns the astronomical year, in which 1 BC is 0. Two digits mean 1970 to 2069.
  private int year() {
    Numeral year = numerals.get(roles.indexOf('Y'));
    if (!year.mustBeYear() && !beforeChrist) {
      return 1970 + Math.floorMod(year.value() - 70, 100);
    }
    if (year.value() == 0) {
      throw errors.fieldOutOfRange();
    }
    return beforeChrist ? 1 - year.value() : year.value();
  }

  /// Validates the fields that are present.
  void requireValid() {
    boolean leap = value('Y') == ABSENT || Year.isLeap(year());
    int month = month();
    int day = value('D');
    if (month == 0 || month > 12 || day == 0 || day > 31) {
      throw errors
          .fieldOutOfRange()
          .withHint("Perhaps you need a different \"datestyle\" setting.");
    }
    boolean pastMonth =
        month != ABSENT && value('Y') != ABSENT && day > Month.of(month).length(leap);
    if (pastMonth || value('O') > (leap ? 366 : 365)) {
      throw errors.fieldOutOfRange();
    }
  }

  /// Returns the days since 2000-01-01.
  ///
  /// @param what the type name for an out-of-range error
  int days(String what) {
    return days(what, Calendar.DATE_MIN);
  }

  /// @param first the earliest day that is in range
  int days(String what, int first) {
    if (julianDay != ABSENT) {
      return (int) (julianDay - Calendar.julian(0));
    }
    requireValid();
    errors.require(isComplete());
    int year = year();
    if (year >= YEAR_MIN && year <= YEAR_MAX) {
      int ordinal = value('O');
      long days =
          Calendar.days(
              ordinal == ABSENT
                  ? LocalDate.of(year, month(), value('D'))
                  : LocalDate.ofYearDay(year, ordinal));
      if (days >= first && days < Calendar.DATE_END) {
        return (int) days;
      }
    }
    throw errors.outOfRange(what);
  }
}
