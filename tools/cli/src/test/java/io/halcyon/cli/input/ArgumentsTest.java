package io.halcyon.cli.input;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ArgumentsTest {
  @Test
  void textThatTheLocaleCannotDecodeIsRefused() {
    assertThatThrownBy(() -> Arguments.requireIntact(new String[] {"café", "caf\uFFFD"}))
        .hasMessageStartingWith("argument 2 is not valid in the locale's encoding");
    assertThatThrownBy(() -> Arguments.typed("caf\uFFFD")).hasMessageContaining("locale");
  }
}
