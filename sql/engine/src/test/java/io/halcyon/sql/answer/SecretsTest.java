package io.halcyon.sql.answer;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.runtime.Randomness;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What applications use as secrets cannot be computed by who knows the session's generator, of
/// which `random()` tells.
class SecretsTest {
  @ParameterizedTest
  @ValueSource(strings = {"gen_random_uuid()", "uuid_generate_v4()", "gen_random_bytes(16)"})
  void sessionsThatDrawTheSameNumbersHaveOtherSecrets(String call) {
    assertThat(answer("random()")).isEqualTo(answer("random()"));
    assertThat(answer(call)).isNotEqualTo(answer(call));
  }

  private static String answer(String call) {
    return HalcyonAnswer.of(HalcyonAnswer.session("UTC", Randomness.seeded(1)), "SELECT " + call)
        .lines()
        .getLast();
  }
}
