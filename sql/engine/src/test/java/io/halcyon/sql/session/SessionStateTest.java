package io.halcyon.sql.session;

import static io.halcyon.sql.session.SessionState.AUTOCOMMIT;
import static io.halcyon.sql.session.SessionState.EXPLICIT;
import static io.halcyon.sql.session.SessionState.FAILED;
import static io.halcyon.sql.session.SessionState.IDLE;
import static io.halcyon.sql.session.SessionState.IMPLICIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class SessionStateTest {
  @Test
  void onlyAnIdleSessionBeginsAnImplicitTransaction() {
    assertTransitions(SessionState::beginImplicit, Map.of(IDLE, IMPLICIT));
  }

  @Test
  void onlyAnIdleSessionBeginsAnAutocommitStatement() {
    assertTransitions(SessionState::beginAutocommit, Map.of(IDLE, AUTOCOMMIT));
  }

  @Test
  void beginAdoptsAnImplicitTransaction() {
    assertTransitions(
        SessionState::beginExplicit,
        Map.of(IDLE, EXPLICIT, AUTOCOMMIT, EXPLICIT, IMPLICIT, EXPLICIT));
  }

  @Test
  void onlyAnExplicitTransactionOutlastsItsFailure() {
    assertTransitions(SessionState::fail, Map.of(EXPLICIT, FAILED));
  }

  @Test
  void aRollbackToASavepointMakesAFailedTransactionUsable() {
    assertTransitions(
        SessionState::rollBackToSavepoint, Map.of(EXPLICIT, EXPLICIT, FAILED, EXPLICIT));
  }

  @Test
  void everyTransactionEndsInIdle() {
    assertTransitions(
        SessionState::end, Map.of(AUTOCOMMIT, IDLE, IMPLICIT, IDLE, EXPLICIT, IDLE, FAILED, IDLE));
  }

  /// Asserts that an event has exactly these transitions, and throws in every other state.
  private static void assertTransitions(
      UnaryOperator<SessionState> event, Map<SessionState, SessionState> legal) {
    for (SessionState from : SessionState.values()) {
      if (legal.containsKey(from)) {
        assertThat(event.apply(from)).as("from %s", from).isEqualTo(legal.get(from));
      } else {
        assertThatIllegalStateException()
            .isThrownBy(() -> event.apply(from))
            .withMessageEndingWith(from.name());
      }
    }
  }
}
