package io.halcyon.sql.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.sql.text.scalar.Encoding;
import io.halcyon.sql.value.Json;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class HstoreFormatsTest {
  @Test
  void theBinaryFormatIsPostgresqls() {
    Json.Members pairs = HstoreFormats.read("bb=>NULL, a=>é");
    byte[] sent = HexFormat.of().parseHex("00000002000000016100000002c3a9000000026262ffffffff");

    assertThat(HstoreFormats.writeBinary(pairs, Encoding.UTF8)).isEqualTo(sent);
    assertThat(HstoreFormats.readBinary(ByteBuffer.wrap(sent), Encoding.UTF8)).isEqualTo(pairs);
  }

  @Test
  void aSyntaxErrorHasItsPlace() {
    assertThatThrownBy(() -> HstoreFormats.read("a=>1 b=>2"))
        .hasMessage("syntax error in hstore, near \"b\" at position 5");
  }
}
