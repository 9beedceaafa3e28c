package io.halcyon.router.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.TransactionMode.Isolation;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class SerializationFailuresTest {
  private final SqlError conflict = new SqlError(SqlState.SERIALIZATION_FAILURE, "conflict");

  private final FakeClock clock = new FakeClock();
  private final SerializationFailures failures = new SerializationFailures(clock);

  @Test
  void theHintNamesTheSettingAfterItsOwnAdvice() {
    assertThat(failures.onSent(conflict, Isolation.SERIALIZABLE).hint())
        .startsWith("The transaction might succeed if retried. ")
        .contains("--default-isolation=read-committed", "router.sql.default-isolation");
    assertThat(failures.onSent(conflict.withHint("Add an index."), Isolation.SNAPSHOT).hint())
        .startsWith("Add an index. ")
        .contains("router.sql.default-isolation");
    assertThat(failures.recent()).isEqualTo(2);
  }

  @Test
  void errorsThatTheSettingCannotAvoidNeitherNameItNorCount() {
    SqlError deadlock = new SqlError(SqlState.DEADLOCK_DETECTED, "deadlock detected");
    SqlError raised = conflict.withContext("PL/pgSQL function f() line 3 at RAISE\nSQL statement");

    assertThat(failures.onSent(conflict, Isolation.READ_COMMITTED).hint())
        .isEqualTo("The transaction might succeed if retried.");
    assertThat(failures.onSent(deadlock, Isolation.SERIALIZABLE)).isSameAs(deadlock);
    assertThat(failures.onSent(raised, Isolation.SERIALIZABLE)).isSameAs(raised);
    assertThat(failures.recent()).isZero();
  }

  @Test
  void aFailureCountsUntilItLeavesTheWindow() {
    var _ = failures.onSent(conflict, Isolation.SERIALIZABLE);
    clock.advance(Duration.ofMinutes(4));
    var _ = failures.onSent(conflict, Isolation.SERIALIZABLE);
    assertThat(failures.recent()).isEqualTo(2);

    clock.advance(Duration.ofMinutes(1));
    assertThat(failures.recent()).isOne();

    clock.advance(Duration.ofMinutes(4));
    assertThat(failures.recent()).isZero();
  }
}
