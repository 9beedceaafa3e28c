package io.halcyon.sql.pgcatalog.schema;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionResources;
import io.halcyon.sql.pgcatalog.RecordedRows;
import io.halcyon.sql.pgcatalog.SystemRows;
import io.halcyon.sql.pgcatalog.SystemTable;
import io.halcyon.sql.text.TimeZones;
import io.halcyon.sql.text.ZoneAbbreviations;
import io.halcyon.sql.text.scalar.Calendar;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Interval;
import io.halcyon.sql.value.SqlArray;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;

/// The views of `pg_catalog` about the session that reads them, and the time zones as of its
/// transaction. Stateless.
final class PgSession {
  private PgSession() {}

  static List<SystemTable> tables() {
    return List.of(
        SystemTable.of("pg_catalog.pg_cursors", (_, session, rows) -> cursors(session, rows)),
        SystemTable.of(
            "pg_catalog.pg_prepared_statements", (_, session, rows) -> statements(session, rows)),
        SystemTable.of(
            "pg_catalog.pg_timezone_abbrevs",
            (_, session, rows) -> abbreviations(session.times().arrivalMicros(), rows)),
        SystemTable.of("pg_catalog.pg_timezone_names", (_, session, rows) -> zones(session, rows)));
  }

  private static void cursors(SessionContext session, SystemRows rows) {
    for (SessionResources.NamedCursor cursor : session.services().resources().cursors()) {
      var _ =
          rows.next()
              .set("name", cursor.name())
              .set("statement", cursor.text())
              .set("is_holdable", cursor.holds())
              .set("is_binary", false)
              .set("is_scrollable", cursor.scrolls())
              .set("creation_time", cursor.micros());
    }
  }

  private static void statements(SessionContext session, SystemRows rows) {
    for (SessionResources.NamedStatement statement :
        session.services().resources().preparedStatements()) {
      List<Long> types = statement.parameters().stream().map(type -> (long) type.oid()).toList();
      var _ =
          rows.next()
              .set("name", statement.name())
              .set("statement", statement.text())
              .set("prepare_time", statement.micros())
              .set("parameter_types", SqlArray.of(Types.REGTYPE, types))
              .set("from_sql", statement.fromSql())
              .set("generic_plans", statement.genericPlans())
              .set("custom_plans", statement.customPlans());
    }
  }

  private static void zones(SessionContext session, SystemRows rows) {
    Instant now =
        Instant.EPOCH.plus(
            session.times().arrivalMicros() - Calendar.ofUnixMillis(0), ChronoUnit.MICROS);
    for (ZoneId zone : TimeZones.all()) {
      long seconds = zone.getRules().getOffset(now).getTotalSeconds();
      var _ =
          rows.next()
              .set("name", zone.getId())
              .set("abbrev", ZoneAbbreviations.of(zone, session.times().arrivalMicros()))
              .set("utc_offset", new Interval(0, 0, seconds * Calendar.MICROS_PER_SECOND))
              .set("is_dst", zone.getRules().isDaylightSavings(now));
    }
  }

  private static void abbreviations(long nowMicros, SystemRows rows) {
    TimeZones.allAbbreviations(nowMicros)
        .forEach((lower, seconds) -> {
          String name = lower.toUpperCase(Locale.ROOT);
          var _ =
              rows.next()
                  .set("abbrev", name)
                  .set("utc_offset", new Interval(0, 0, seconds * Calendar.MICROS_PER_SECOND))
                  .set("is_dst", RecordedRows.of("pg_timezone_abbrevs").containsKey(name));
        });
  }
}
