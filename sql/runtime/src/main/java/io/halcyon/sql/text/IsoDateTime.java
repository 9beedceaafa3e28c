package io.halcyon.sql.text;

import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.text.scalar.Spaces;
import java.time.LocalDate;
import java.time.Month;
import java.time.Year;
import org.jspecify.annotations.Nullable;

/// A date or timestamp in the form that drivers and dumps send, which is read without tokenizing:
/// `yyyy-mm-dd`, optionally with a space or `T` and `hh:mm:ss[.ffffff][Z|±hh[:mm]]`. It means the
/// same in every date order.
///
/// @param localMicros since 2000-01-01
/// @param offset in seconds east of Greenwich; null if none is given
record IsoDateTime(long localMicros, @Nullable Integer offset) {
  private static final int DATE_LENGTH = 10;
  private static final int SECONDS_END = 19;

  /// Returns null for a text of another form or with a field out of its usual range, which is left
  /// to {@link ParsedDateTime}.
  static @Nullable IsoDateTime read(String text) {
    int century = twoDigits(text, 0, 99);
    int inCentury = twoDigits(text, 2, 99);
    int month = field(text, 4, '-', 12);
    int day = field(text, 7, '-', 31);
    int year = 100 * century + inCentury;
    if (century < 1
        || inCentury < 0
        || month < 1
        || day < 1
        || day > Month.of(month).length(Year.isLeap(year))) {
      return null;
    }
    long midnight = Calendar.days(LocalDate.of(year, month, day)) * Calendar.MICROS_PER_DAY;
    return text.length() == DATE_LENGTH
        ? new IsoDateTime(midnight, null)
        : withTime(text, midnight);
  }

  private static @Nullable IsoDateTime withTime(String text, long midnight) {
    int hour = field(text, DATE_LENGTH, text.charAt(DATE_LENGTH) == 'T' ? 'T' : ' ', 23);
    int minute = field(text, 13, ':', 59);
    int second = field(text, 16, ':', 59);
    if (hour < 0 || minute < 0 || second < 0) {
      return null;
    }
    long micros = midnight + (3_600L * hour + 60L * minute + second) * Calendar.MICROS_PER_SECOND;
    int at = SECONDS_END;
    if (text.startsWith(".", at) && isDigit(text, at + 1)) {
      at++;
      for (int unit = 100_000; unit > 0 && isDigit(text, at); unit /= 10) {
        micros += (long) unit * (text.charAt(at++) - '0');
      }
    }
    return withZone(text, at, micros);
  }

  private static @Nullable IsoDateTime withZone(String text, int at, long micros) {
    int rest = text.length() - at;
    if (rest == 0) {
      return new IsoDateTime(micros, null);
    }
    char sign = text.charAt(at);
    if (rest == 1 && sign == 'Z') {
      return new IsoDateTime(micros, 0);
    }
    int hours = field(text, at, sign == '-' ? '-' : '+', 14);
    int minutes = rest == 3 ? 0 : rest == 6 ? field(text, at + 3, ':', 59) : -1;
    return hours < 0 || minutes < 0
        ? null
        : new IsoDateTime(micros, (sign == '-' ? -60 : 60) * (60 * hours + minutes));
  }

  /// Reads a separator and two digits; -1 if they are not there or exceed `max`.
  private static int field(String text, int at, char separator, int max) {
    return at < text.length() && text.charAt(at) == separator ? twoDigits(text, at + 1, max) : -1;
  }

  private static int twoDigits(String text, int at, int max) {
    if (!isDigit(text, at) || !isDigit(text, at + 1)) {
      return -1;
    }
    int value = 10 * (text.charAt(at) - '0') + text.charAt(at + 1) - '0';
    return value <= max ? value : -1;
  }

  private static boolean isDigit(String text, int at) {
    return at < text.length() && Spaces.isDigit(text.charAt(at));
  }
}
