package io.halcyon.sql.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.catalog.OperatorClass;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TermsTest {
  /// If this fails, no index that is stored finds its rows any more.
  @Test
  void termsAreWhatTheyHaveAlwaysBeen() {
    Terms terms = new Terms();
    terms.addOfRow(
        0,
        OperatorClass.JSONB_OPS,
        Types.JSONB,
        read(Types.JSONB, "{\"a\": [1.5, \"ü\", true, null]}"));
    terms.addOfRow(1, OperatorClass.GIN_TRGM_OPS, Types.TEXT, "Über 2");
    terms.addNoElements(2);
    Map.of(
            Types.INT4, "-7",
            Types.NUMERIC, "0.1",
            Types.FLOAT8, "0.1",
            Types.BPCHAR, "a ",
            Types.BYTEA, "\\x00ff",
            Types.TIMESTAMP, "2026-12-30 01:02:03",
            Types.INTERVAL, "1 day",
            Types.UUID, "00000000-0000-0000-0000-000000000001")
        .forEach((type, text) -> terms.addValue(3, type, read(type, text)));

    assertThat(terms.all()).hasSize(21);
    assertThat(terms.all().stream().reduce(0L, (a, b) -> a ^ b)).isEqualTo(4555384668153368209L);
  }

  private static Object read(SqlType type, String text) {
    return TextFormats.read(type, -1, text, SessionContext.FOR_TEXTS);
  }
}
