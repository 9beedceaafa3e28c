package io.halcyon.sql.kernel;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.formatting.DateTimeReader;
import io.halcyon.sql.formatting.DateTimeWriter;
import io.halcyon.sql.formatting.NumberReader;
import io.halcyon.sql.formatting.NumberWriter;
import io.halcyon.sql.text.IntervalCut;
import io.halcyon.sql.text.ZoneAbbreviations;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.value.Interval;
import io.halcyon.sql.value.Numeric;
import org.jspecify.annotations.Nullable;

/// `to_char`, `to_date`, `to_timestamp` and `to_number`.
final class ToCharFunctions {
  private ToCharFunctions() {}

  static void define(KernelTable table) {
    table.two(
        "timestamp_to_char",
        (Long a, String format) -> DateTimeWriter.timestamp(a, 0, () -> "", format));
    table.twoIn("timestamptz_to_char", ToCharFunctions::zoned);
    table.any(
        "timeofday",
        (_, session) ->
            zoned(session.services().nowMicros(), "Dy Mon DD HH24:MI:SS.US YYYY TZ", session));
    table.two(
        "interval_to_char", (Interval a, String format) -> DateTimeWriter.interval(a, format));
    table.two("to_date", ToCharFunctions::date);
    table.twoIn("to_timestamp", ToCharFunctions::timestamp);
    table.two("numeric_to_char", NumberWriter::numeric);
    table.two("int4_to_char", (Integer a, String format) -> NumberWriter.integer(a, format));
    table.two(
        "int8_to_char", (Long a, String format) -> NumberWriter.numeric(Numeric.of(a), format));
    table.two(
        "float4_to_char", (Double a, String format) -> NumberWriter.floating(a, true, format));
    table.two(
        "float8_to_char", (Double a, String format) -> NumberWriter.floating(a, false, format));
    table.two("numeric_to_number", NumberReader::read);
  }

  private static @Nullable String zoned(long utc, String format, SessionContext session) {
    if (!Calendar.isFinite(utc)) {
      return null;
    }
    int offset = Calendar.offsetSeconds(utc, session.zone());
    return DateTimeWriter.timestamp(
        utc + offset * Calendar.MICROS_PER_SECOND,
        offset,
        () -> ZoneAbbreviations.ofSession(session, utc),
        format);
  }

  private static int date(String text, String format) {
    long days = DateTimeReader.read(text, format).days();
    if (days < Calendar.DATE_MIN || days >= Calendar.DATE_END) {
      throw new SqlError(SqlState.DATETIME_FIELD_OVERFLOW, "date out of range: \"" + text + "\"");
    }
    return (int) days;
  }

  private static long timestamp(String text, String format, SessionContext session) {
    DateTimeReader.Result read = DateTimeReader.read(text, format);
    if (Math.abs(read.days()) > Calendar.TIMESTAMP_END / Calendar.MICROS_PER_DAY) {
      throw Timestamps.outOfRange();
    }
    long local = read.days() * Calendar.MICROS_PER_DAY + read.time();
    @Nullable Integer offset = read.offset();
    long utc =
        offset == null
            ? Calendar.toUtc(local, session.zone())
            : local - offset * Calendar.MICROS_PER_SECOND;
    return IntervalCut.rounded(Timestamps.checked(utc), read.precision());
  }
}
