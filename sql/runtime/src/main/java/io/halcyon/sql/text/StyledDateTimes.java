package io.halcyon.sql.text;

import io.halcyon.sql.context.DateStyle;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.text.scalar.Calendar;
import java.time.LocalDate;
import java.util.Locale;

/// Writes dates and timestamps in the session's {@link DateStyle} (PostgreSQL manual, 8.5.2).
final class StyledDateTimes {
  private StyledDateTimes() {}

  static String date(int days, SessionContext session) {
    DateStyle style = session.services().settings().dateStyle();
    if (style == DateStyle.ISO || !Calendar.isFinite(days)) {
      return DateTimeOutput.date(days);
    }
    LocalDate date = Calendar.date(days);
    return inDigits(date, style, session) + era(date);
  }

  static String timestamp(long micros, SessionContext session) {
    DateStyle style = session.services().settings().dateStyle();
    return style == DateStyle.ISO || !Calendar.isFinite(micros)
        ? DateTimeOutput.timestamp(micros)
        : local(micros, "", style, session);
  }

  static String timestampWithZone(long micros, SessionContext session) {
    DateStyle style = session.services().settings().dateStyle();
    if (style == DateStyle.ISO || !Calendar.isFinite(micros)) {
      return DateTimeOutput.timestampWithZone(micros, session.zone());
    }
    long offset = Calendar.offsetSeconds(micros, session.zone()) * Calendar.MICROS_PER_SECOND;
    return local(
        micros + offset, " " + ZoneAbbreviations.ofSession(session, micros), style, session);
  }

  private static String local(long micros, String zone, DateStyle style, SessionContext session) {
    LocalDate date = Calendar.date(Calendar.day(micros));
    String time = DateTimeOutput.time(Calendar.timeOfDay(micros));
    if (style != DateStyle.POSTGRES) {
      return inDigits(date, style, session) + " " + time + zone + era(date);
    }
    String day = padded(date.getDayOfMonth(), 2);
    String month = abbreviated(date.getMonth());
    String both = isDayFirst(session) ? day + " " + month : month + " " + day;
    return String.join(" ", abbreviated(date.getDayOfWeek()), both, time, year(date))
        + zone
        + era(date);
  }

  private static String inDigits(LocalDate date, DateStyle style, SessionContext session) {
    String day = padded(date.getDayOfMonth(), 2);
    String month = padded(date.getMonthValue(), 2);
    if (style == DateStyle.GERMAN) {
      return String.join(".", day, month, year(date));
    }
    String separator = style == DateStyle.SQL ? "/" : "-";
    return isDayFirst(session)
        ? String.join(separator, day, month, year(date))
        : String.join(separator, month, day, year(date));
  }

  private static boolean isDayFirst(SessionContext session) {
    return session.dateOrder() == SessionContext.DateOrder.DMY;
  }

  private static String abbreviated(Enum<?> name) {
    return name.name().charAt(0) + name.name().substring(1, 3).toLowerCase(Locale.ROOT);
  }

  private static String year(LocalDate date) {
    return padded(date.getYear() > 0 ? date.getYear() : 1 - date.getYear(), 4);
  }

  private static String era(LocalDate date) {
    return date.getYear() > 0 ? "" : " BC";
  }

  private static String padded(int number, int width) {
    String digits = Integer.toString(number);
    return "0".repeat(Math.max(0, width - digits.length())) + digits;
  }
}
