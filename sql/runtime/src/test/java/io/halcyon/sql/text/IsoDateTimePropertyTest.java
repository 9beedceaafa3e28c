package io.halcyon.sql.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionContext.DateOrder;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.time.ZoneId;
import java.util.List;
import java.util.random.RandomGenerator;

/// A trailing space leaves a text to the general parser, which must agree.
class IsoDateTimePropertyTest {
  private static final List<List<String>> PARTS =
      List.of(
          List.of("2024", "2024", "2023", "1900", "1999", "9999", "0100", "0099", "0000", "20x4"),
          List.of("-03-31", "-10-27", "-01-02", "-02-29", "-12-31", "-04-31", "-13-01", "-00-10"),
          List.of(" 02:30:00", "T23:59:59", " 00:00:00", " 12:01:02", " 24:00:00", " 11:59:60", ""),
          List.of("", "", ".5", ".000001", ".123456", ".290", ".9999995", "."),
          List.of("", "", "Z", "+00", "-03", "+05:45", "-14:59", "+16", "+01:60", "+0130", " BC"));

  @SeededTest(runs = 3)
  void agreesWithTheGeneralParser(RandomGenerator random) {
    int direct = 0;
    for (int i = 0; i < 1_000; i++) {
      StringBuilder written = new StringBuilder();
      PARTS.forEach(choices -> written.append(choices.get(random.nextInt(choices.size()))));
      String text = written.substring(0, random.nextInt(8) == 0 ? 10 : written.length());
      DateOrder order = List.of(DateOrder.values()).get(random.nextInt(3));
      SessionContext session =
          new SessionContext(
              ZoneId.of("Europe/Berlin"), 0, 0, order, 1, "u", "d", List.of(), random);
      direct += IsoDateTime.read(text) == null ? 0 : 1;
      for (SqlType type : List.of(Types.DATE, Types.TIMESTAMP, Types.TIMESTAMPTZ)) {
        assertThat(read(type, text, session)).as(text).isEqualTo(read(type, text + " ", session));
      }
    }
    assertThat(direct).isGreaterThan(50);
  }

  private static Object read(SqlType type, String text, SessionContext session) {
    try {
      return TextFormats.read(type, -1, text, session);
    } catch (SqlError error) {
      return error.sqlState();
    }
  }
}
