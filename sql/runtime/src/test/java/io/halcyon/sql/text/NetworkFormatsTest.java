package io.halcyon.sql.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.text.scalar.NetworkText;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.HexFormat;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The binary format of `inet` and `cidr`. Their texts are among the recorded answers.
class NetworkFormatsTest {
  private static SqlType type(String name) {
    return Objects.requireNonNull(Types.find(name));
  }

  @ParameterizedTest
  @CsvSource({
    "inet, 1.2.3.4/24, 0218000401020304",
    "cidr, 10/8, 020801040a000000",
    "inet, ::1, 0380001000000000000000000000000000000001",
    "cidr, 2001:db8::/32, 0320011020010db8000000000000000000000000",
  })
  void theBytesArePostgresqls(String type, String text, String hex) {
    Object value = NetworkText.read(type(type), text);
    assertThat(BinaryFormats.write(type(type), value, Encoding.UTF8))
        .asHexString()
        .isEqualToIgnoringCase(hex);
    assertThat(BinaryFormats.read(type(type), HexFormat.of().parseHex(hex), Encoding.UTF8))
        .isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource({
    "inet, 0218",
    "inet, 02180004010203",
    "inet, 0318000401020304",
    "inet, 0221000401020304",
    "inet, 0218001001020304",
    "cidr, 0218010401020304",
  })
  void whatIsNoAddressIsRefused(String type, String hex) {
    assertThatThrownBy(
            () -> BinaryFormats.read(type(type), HexFormat.of().parseHex(hex), Encoding.UTF8))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("22P03"));
  }
}
