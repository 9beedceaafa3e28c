package io.halcyon.sql.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.HexFormat;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The binary format of ranges. Their texts are among the recorded answers.
class BinaryRangesTest {

  private static SqlType type(String name) {
    return Objects.requireNonNull(Types.find(name));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      textBlock =
          """
          int4range; [1,5); 0200000004000000010000000400000005
          int8range; empty; 01
          numrange; (,1.5]; 0c0000000c000200000000000100011388
          daterange; [2020-01-01,); 120000000400001c89
          tsrange; (2020-01-01,2020-01-02); 000000000800023e0786c260000000000800023e1ba499c000
          int4multirange; {[1,2),[5,)}; 0000000200000011020000000400000001000000040000000200000009120000000400000005
          tstzmultirange; {}; 00000000
          """)
  void theBytesArePostgresqls(String type, String text, String hex) {
    Object value = TextFormats.read(type(type), -1, text, SessionContext.FOR_TEXTS);

    assertThat(BinaryFormats.write(type(type), value, Encoding.UTF8))
        .asHexString()
        .isEqualToIgnoringCase(hex);
    assertThat(BinaryFormats.read(type(type), HexFormat.of().parseHex(hex), Encoding.UTF8))
        .isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource({
    "int4range, 0200000004000000050000000400000001, 22000",
    "int4range, 020000000400000001, 22P03",
    "int4range, 12ffffffff, 22P03",
    "int4range, 0100, 22P03",
    "int4multirange, 7fffffff, 22P03",
    "int4multirange, 00000001ffffffff, 22P03",
  })
  void whatIsNoRangeIsRefused(String type, String hex, String sqlState) {
    assertThatThrownBy(
            () -> BinaryFormats.read(type(type), HexFormat.of().parseHex(hex), Encoding.UTF8))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(sqlState));
  }
}
