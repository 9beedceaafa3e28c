package io.halcyon.sql.engine.type;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.sql.engine.SessionRunner;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The operators `@?` and `@@` have no variables. PostgreSQL 15.18 and earlier took them as null.
class JsonPathVariablesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "'1'::jsonb @? '$x'",
        "'[1]'::jsonb @? '$[*] ? (@ > $x)'",
        "'1'::jsonb @@ '$ == $x'",
        "'null'::jsonb @@ '$ == $x'"
      })
  void aVariableIsAnError(String test) {
    assertThat(new SessionRunner().sqlState("select " + test)).isEqualTo("42704");
  }
}
