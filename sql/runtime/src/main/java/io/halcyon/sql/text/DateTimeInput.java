package io.halcyon.sql.text;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.TimeWithZone;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/// Reads dates and times.
public final class DateTimeInput {
  private DateTimeInput() {}

  /// Reads a `date`.
  public static Integer date(String text, SessionContext session) {
    IsoDateTime iso = IsoDateTime.read(text);
    if (iso != null) {
      return Calendar.day(iso.localMicros());
    }
    ParsedDateTime parts = new ParsedDateTime(text, "date", session.dateOrder(), false);
    if (parts.special != null) {
      long micros = special(parts, session);
      return Calendar.isFinite(micros)
          ? Calendar.day(micros)
          : micros > 0 ? Calendar.DATE_INFINITY : Calendar.DATE_MINUS_INFINITY;
    }
    requireDate(parts);
    var _ = parts.timeOfDay();
    return parts.date.days("date");
  }

  private static void requireDate(ParsedDateTime parts) {
    parts.date.requireValid();
    if (!parts.date.isComplete()) {
      throw parts.errors.invalid();
    }
  }

  /// Returns the local timestamp of a special value such as `today`.
  private static long special(ParsedDateTime parts, SessionContext session) {
    long now = Calendar.toLocal(session.transactionMicros(), session.zone());
    long midnight = (long) Calendar.day(now) * Calendar.MICROS_PER_DAY;
    return switch (parts.special) {
      case NOW -> now;
      case TODAY -> midnight + parts.timeOfDay();
      case TOMORROW -> midnight + Calendar.MICROS_PER_DAY + parts.timeOfDay();
      case YESTERDAY -> midnight - Calendar.MICROS_PER_DAY + parts.timeOfDay();
      case EPOCH -> -Calendar.EPOCH_SECONDS * Calendar.MICROS_PER_SECOND;
      case INFINITY -> Calendar.INFINITY;
      case MINUS_INFINITY -> Calendar.MINUS_INFINITY;
      case null, default -> throw parts.errors.invalid();
    };
  }

  /// Reads a `timestamp`; a zone in it is ignored.
  public static Long timestamp(String text, SessionContext session) {
    IsoDateTime iso = IsoDateTime.read(text);
    if (iso != null) {
      return iso.localMicros();
    }
    ParsedDateTime parts = new ParsedDateTime(text, "timestamp", session.dateOrder(), false);
    if (parts.special != null) {
      return special(parts, session);
    }
    requireDate(parts);
    long micros = local(parts);
    if (!Calendar.isValidTimestamp(micros)) {
      throw parts.errors.outOfRange("timestamp");
    }
    return micros;
  }

  private static long local(ParsedDateTime parts) {
    // West of Greenwich, the earliest instant falls on the day before the earliest date.
    long days = parts.date.days("timestamp", Calendar.DATE_MIN - 1);
    // Reject out-of-range dates before the multiplication can overflow.
    if (days > Calendar.TIMESTAMP_END / Calendar.MICROS_PER_DAY + 1) {
      throw parts.errors.outOfRange("timestamp");
    }
    return days * Calendar.MICROS_PER_DAY + parts.timeOfDay();
  }

  /// Reads a `timestamp with time zone`.
  public static Long timestampWithZone(String text, SessionContext session) {
    IsoDateTime iso = IsoDateTime.read(text);
    if (iso != null) {
      return toUtc(iso.localMicros(), iso.offset(), session.zone());
    }
    ParsedDateTime parts =
        new ParsedDateTime(text, "timestamp with time zone", session.dateOrder(), false);
    if (parts.special != null) {
      long local = special(parts, session);
      boolean universal = !Calendar.isFinite(local) || parts.special == DateTimeWords.Kind.EPOCH;
      return universal ? local : toUtc(local, parts, session);
    }
    requireDate(parts);
    long micros = toUtc(local(parts), parts, session);
    if (!Calendar.isValidTimestamp(micros)) {
      throw parts.errors.outOfRange("timestamp");
    }
    return micros;
  }

  private static long toUtc(long local, ParsedDateTime parts, SessionContext session) {
    return toUtc(local, parts.offset, parts.zone == null ? session.zone() : parts.zone);
  }

  private static long toUtc(long local, @Nullable Integer offset, ZoneId zone) {
    return offset == null
        ? Calendar.toUtc(local, zone)
        : local - offset * Calendar.MICROS_PER_SECOND;
  }

  private static ParsedDateTime timeOnly(String text, String typeName, SessionContext session) {
    ParsedDateTime parts;
    boolean dated =
        text.matches("(?s).*\\d[-/.]\\w+[-/.]\\d.*")
            || text.matches("(?i)(?s).*(now|today|[a-z]{3} \\d).*");
    if (dated) {
      parts = new ParsedDateTime(text, typeName, session.dateOrder(), false);
      parts.date.requireValid();
    } else {
      parts = new ParsedDateTime(text, typeName, session.dateOrder(), true);
    }
    boolean now = parts.special == DateTimeWords.Kind.NOW;
    if ((!parts.hasTime() && !now) || (parts.special != null && !now) || parts.hasPartialDate()) {
      throw parts.errors.invalid();
    }
    if (parts.timeOfDay() > Calendar.MICROS_PER_DAY) {
      throw parts.errors.fieldOutOfRange();
    }
    // A zone whose offset varies needs a date to determine it.
    parts.errors.require(
        parts.zone == null
            || parts.zoneAbbreviated
            || parts.date.isComplete()
            || parts.zone.getRules().isFixedOffset());
    return parts;
  }

  /// Reads a `time`.
  public static Long time(String text, SessionContext session) {
    ParsedDateTime parts = timeOnly(text, "time", session);
    if (parts.special != null) {
      return Calendar.timeOfDay(Calendar.toLocal(session.transactionMicros(), session.zone()));
    }
    return parts.timeOfDay();
  }

  /// Reads a `time with time zone`.
  public static TimeWithZone timeWithZone(String text, SessionContext session) {
    ParsedDateTime parts = timeOnly(text, "time with time zone", session);
    if (parts.special != null) {
      long local = Calendar.toLocal(session.transactionMicros(), session.zone());
      int offset = Calendar.offsetSeconds(session.transactionMicros(), session.zone());
      return new TimeWithZone(Calendar.timeOfDay(local), -offset);
    }
    long micros = parts.timeOfDay();
    @Nullable Integer offset = parts.offset;
    if (offset != null) {
      return new TimeWithZone(micros, -offset);
    }
    ZoneId zone = parts.zone == null ? session.zone() : parts.zone;
    long day =
        parts.date.isComplete()
            ? parts.date.days("time with time zone")
            : Calendar.day(Calendar.toLocal(session.transactionMicros(), session.zone()));
    int east = Calendar.localOffsetSeconds(day * Calendar.MICROS_PER_DAY + micros, zone);
    return new TimeWithZone(micros, -east);
  }
}
