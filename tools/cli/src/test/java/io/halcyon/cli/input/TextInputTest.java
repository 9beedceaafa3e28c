package io.halcyon.cli.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextInputTest {
  private static final String TEXT = "id\r\nRenée 👩\rx\n".repeat(5_000);

  /// Returns input that arrives a few bytes at a time, as from a pipe.
  private static TextInput trickling(byte[] bytes, Charset declared) {
    return new TextInput(
        new ByteArrayInputStream(bytes) {
          @Override
          public synchronized int read(byte[] into, int offset, int length) {
            return super.read(into, offset, Math.min(length, 1 + pos % 3));
          }
        },
        declared);
  }

  private static TextInput ofBytes(String latin1) {
    return new TextInput(new ByteArrayInputStream(latin1.getBytes(ISO_8859_1)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void aByteOrderMarkIsSkippedAndOverridesTheDeclaredEncoding(String name) throws IOException {
    TextInput input = trickling(("\uFEFF" + TEXT).getBytes(Charset.forName(name)), ISO_8859_1);
    assertThat(input.readAllAsString()).isEqualTo(TEXT);
    assertThat(input.line()).isEqualTo(15_001);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void unicodeWithoutAMarkMustBeDeclared(String name) throws IOException {
    Charset charset = Charset.forName(name);
    byte[] bytes = "key,é\n".getBytes(charset);

    assertThat(trickling(bytes, charset).readAllAsString()).isEqualTo("key,é\n");
    for (Charset other : new Charset[] {UTF_8, ISO_8859_1}) {
      assertThatThrownBy(trickling(bytes, other)::readLine)
          .hasMessageStartingWith("line 1: has a zero byte, so it is not " + other);
    }
  }

  @Test
  void theDeclaredEncodingIsNotOverriddenByAGuess() throws IOException {
    Charset declared = Charset.forName("UTF-16BE");

    assertThat(trickling("一言".getBytes(declared), declared).readAllAsString()).isEqualTo("一言");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void anInvalidByteIsReportedWithItsLineAfterAllLinesBeforeIt(String end) throws IOException {
    TextInput input = ofBytes(("some text" + end).repeat(6_000) + "é, but not UTF-8");
    for (int i = 0; i < 6_000; i++) {
      assertThat(input.readLine()).isEqualTo("some text");
    }
    assertThatThrownBy(input::readLine).hasMessageStartingWith("line 6001: not UTF-8 (0xe9)");
  }

  @Test
  void aCharacterThatIsCutOffIsInvalid() {
    assertThatThrownBy(() -> ofBytes("a\nb\u00c3").readAllAsString())
        .hasMessageStartingWith("line 2: not UTF-8 (0xc3)");
  }

  @Test
  void theEncodingCanChangeBetweenAnyTwoCharacters() throws IOException {
    TextInput input = ofBytes("\u00c3\u00a9".repeat(3));
    assertThat(input.read()).isEqualTo('é');
    input.declare(ISO_8859_1);
    assertThat(input.read()).isEqualTo(0xC3);
    assertThat(input.read()).isEqualTo(0xA9);
    input.declare(UTF_8);
    assertThat(input.readAllAsString()).isEqualTo("é");
  }

  @Test
  void filesThatAreNotTextAreNamed() {
    assertThatThrownBy(() -> ofBytes("PK\3\4....").read()).hasMessageContaining("workbook");
    assertThatThrownBy(() -> ofBytes("\u001f\u008b\b").read()).hasMessageContaining("gzip");
    assertThatThrownBy(() -> ofBytes("PGDMP\1\16").read()).hasMessageContaining("pg_restore");
  }

  @ParameterizedTest
  @CsvSource({
    "latin1,ISO-8859-1",
    "LATIN9,ISO-8859-15",
    "WIN1252,windows-1252",
    "cp1251,windows-1251",
    "ISO_8859_5,ISO-8859-5",
    "SJIS,windows-31j",
    "EUC_KR,EUC-KR",
    "SQL_ASCII,UTF-8",
    "utf-16,UTF-16"
  })
  void encodingsHavePostgresAndIanaNames(String name, String standard) {
    assertThat(Encodings.named(name).name()).isEqualTo(standard);
  }
}
