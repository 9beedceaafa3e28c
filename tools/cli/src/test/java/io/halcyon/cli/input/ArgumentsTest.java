package io.halcyon.cli.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ArgumentsTest {
  private static final String COMMAND_LINE = "java\0-cp\0lib\0Main\0put\0café\0\0";

  /// Returns the program's arguments as Java decodes them in an ASCII locale.
  private static String[] inAscii(byte[] commandLine) {
    return new String[] {"put", new String(commandLine, US_ASCII).split("\0", -1)[5], ""};
  }

  @Test
  void utf8SurvivesAnAsciiLocale() {
    byte[] bytes = COMMAND_LINE.getBytes(UTF_8);
    assertThat(Arguments.restored(inAscii(bytes), bytes)).containsExactly("put", "café", "");
  }

  @Test
  void whatCannotBeRestoredIsRefused() {
    byte[] latin1 = COMMAND_LINE.getBytes(ISO_8859_1);
    assertThatThrownBy(() -> Arguments.restored(inAscii(latin1), latin1))
        .hasMessageStartingWith("argument 2 is not valid");
    assertThatThrownBy(() -> Arguments.restored(inAscii(latin1), new byte[0]))
        .hasMessageStartingWith("argument 2 is not valid");
    assertThatThrownBy(() -> Arguments.typed("caf\uFFFD")).hasMessageContaining("locale");
  }
}
