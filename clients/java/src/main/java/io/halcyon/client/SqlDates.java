package io.halcyon.client;

import java.time.chrono.IsoEra;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.format.SignStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQuery;
import java.util.Locale;

/// PostgreSQL's text of dates and timestamps. Unlike in ISO 8601, a year has no sign: Java's year 0
/// is `0001 BC`, with the era at the very end.
final class SqlDates {
  private static final String BC = " BC";
  private static final int YEAR_DIGITS_MAX = 10;

  private static final DateTimeFormatter DAY =
      new DateTimeFormatterBuilder()
          .appendValue(ChronoField.YEAR_OF_ERA, 4, YEAR_DIGITS_MAX, SignStyle.NOT_NEGATIVE)
          .appendPattern("-MM-dd")
          .toFormatter(Locale.ROOT);
  private static final DateTimeFormatter DAY_AND_TIME =
      new DateTimeFormatterBuilder()
          .append(DAY)
          .appendLiteral(' ')
          .append(DateTimeFormatter.ISO_LOCAL_TIME)
          .toFormatter(Locale.ROOT);

  static final SqlDates DATE = new SqlDates(DAY);
  static final SqlDates TIMESTAMP = new SqlDates(DAY_AND_TIME);
  static final SqlDates TIMESTAMPTZ =
      new SqlDates(
          new DateTimeFormatterBuilder()
              .append(DAY_AND_TIME)
              // A shorter text for UTC would match the start of `+00:17:30`.
              .appendOffset("+HH:mm:ss", "+00:00:00")
              .toFormatter(Locale.ROOT));

  private final DateTimeFormatter common;
  private final DateTimeFormatter beforeCommon;

  private SqlDates(DateTimeFormatter format) {
    this.common = inEra(format, "", IsoEra.CE);
    this.beforeCommon = inEra(format, BC, IsoEra.BCE);
  }

  private static DateTimeFormatter inEra(DateTimeFormatter format, String suffix, IsoEra era) {
    return new DateTimeFormatterBuilder()
        .append(format)
        .appendLiteral(suffix)
        .parseDefaulting(ChronoField.ERA, era.getValue())
        .toFormatter(Locale.ROOT)
        .withResolverStyle(ResolverStyle.STRICT);
  }

  String format(TemporalAccessor value) {
    return (value.get(ChronoField.YEAR) > 0 ? common : beforeCommon).format(value);
  }

  <T> T parse(String text, TemporalQuery<T> type) {
    return (text.endsWith(BC) ? beforeCommon : common).parse(text, type);
  }
}
