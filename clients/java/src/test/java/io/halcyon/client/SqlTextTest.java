package io.halcyon.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SqlTextTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "COMMIT",
        "end work;",
        " ;; Abort",
        "ROLLBACK TO s",
        "-- why\ncommit and chain",
        "/* a /* nested */ comment */ROLLBACK",
        "SAVEPOINT s",
        "RELEASE s",
        "COMMIT PREPARED 'x'",
        "SET TRANSACTION READ ONLY; -- nothing follows; at all",
        "SET LOCAL TRANSACTION ISOLATION LEVEL READ COMMITTED",
        "SET CONSTRAINTS ALL DEFERRED"
      })
  void textsThatContinueATransactionAreRecognized(String sql) {
    assertThat(SqlText.needsOpenTransaction(sql)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "commit, ROLLBACK",
    "/* now */ end work; SELECT 1, ROLLBACK WORK",
    "COMMIT AND CHAIN, ROLLBACK AND CHAIN",
    "ROLLBACK TO a; COMMIT,"
  })
  void aFailedCommitHasItsRollback(String sql, @Nullable String rollback) {
    assertThat(SqlText.rollbackInsteadOfCommit(sql)).isEqualTo(rollback);
  }

  @ParameterizedTest
  @ValueSource(strings = {"commit", "/* now */ End", "SELECT 1;commit", "COMMIT AND CHAIN"})
  void textsThatMayCommitAreRecognized(String sql) {
    assertThat(SqlText.mayCommit(sql)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "/* COMMIT",
        "-- COMMIT\nSELECT 1",
        "SELECT 'COMMIT'",
        "BEGIN; COMMIT",
        "DO $$ BEGIN COMMIT; END $$",
        "SET transaction_isolation = 'serializable'",
        "SET transaction.id = 1",
        "SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY",
        "SET TRANSACTION READ ONLY; SELECT 1"
      })
  void otherTextsAreNot(String sql) {
    assertThat(SqlText.needsOpenTransaction(sql)).isFalse();
  }
}
