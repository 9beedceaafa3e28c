package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.formatting.DateTimeReader;
import io.halcyon.sql.formatting.DateTimeWriter;
import io.halcyon.sql.formatting.NumberReader;
import io.halcyon.sql.formatting.NumberWriter;
import io.halcyon.sql.formatting.TemplateLocales;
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
    ofTime(
        table,
        "timestamp_to_char",
        (Long a, String format, SessionContext _) ->
            DateTimeWriter.timestamp(a, 0, () -> "", format));
    ofTime(table, "timestamptz_to_char", ToCharFunctions::zoned);
    table.any(
        "timeofday",
        (_, session) ->
            zoned(
                session.services().clock().clockTimestamp(),
                "Dy Mon DD HH24:MI:SS.US YYYY TZ",
                session));
    table.two(
        "interval_to_char", (Interval a, String format) -> DateTimeWriter.interval(a, format));
    ofTime(table, "to_date", (String text, String format, SessionContext _) -> date(text, format));
    ofTime(table, "to_timestamp", ToCharFunctions::timestamp);
    ofNumber(table, "numeric_to_char", NumberWriter::numeric);
    ofNumber(table, "int4_to_char", (Integer a, String format) -> NumberWriter.integer(a, format));
    ofNumber(
        table,
        "int8_to_char",
        (Long a, String format) -> NumberWriter.numeric(Numeric.of(a), format));
    ofNumber(
        table,
        "float4_to_char",
        (Double a, String format) -> NumberWriter.floating(a, true, format));
    ofNumber(
        table,
        "float8_to_char",
        (Double a, String format) -> NumberWriter.floating(a, false, format));
    ofNumber(table, "numeric_to_number", NumberReader::read);
  }

  private static <A> void ofTime(
      KernelTable table, String name, RowFunction.Three<A, String, SessionContext> function) {
    table.twoIn(
        name,
        (A value, String format, SessionContext session) ->
            function.apply(value, TemplateLocales.ofTime(format, session), session));
  }

  private static <A> void ofNumber(
      KernelTable table, String name, RowFunction.Two<A, String> function) {
    table.twoIn(
        name,
        (A value, String format, SessionContext session) ->
            function.apply(value, TemplateLocales.ofNumber(format, session)));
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
