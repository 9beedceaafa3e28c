package io.halcyon.verify.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SqlFailuresTest {
  @ParameterizedTest
  @ValueSource(strings = {"40001", "53100", "53400", "55P03", "57014", "57P01", "57P03"})
  void aRefusalThatAFaultExplainsHadNoEffect(String sqlState) {
    assertThat(SqlFailures.failure(sqlState, "")).get().isNotInstanceOf(Failure.Ambiguous.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"40003", "58030"})
  void aFailureDuringACommitIsAmbiguous(String sqlState) {
    assertThat(SqlFailures.failure(sqlState, "")).get().isInstanceOf(Failure.Ambiguous.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"22023", "23505", "42P01", "42703", "XX000", "XX001", "XX002"})
  void otherErrorsAreAnomalies(String sqlState) {
    assertThat(SqlFailures.failure(sqlState, "")).isEmpty();
  }
}
