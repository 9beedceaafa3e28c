package io.halcyon.sql.engine.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.halcyon.sql.engine.session.TransactionState.Autocommit;
import io.halcyon.sql.engine.session.TransactionState.Explicit;
import io.halcyon.sql.engine.session.TransactionState.Idle;
import io.halcyon.sql.engine.session.TransactionState.Implicit;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionStateTest {
  private static final TransactionState IDLE = TransactionState.initial();
  private static final TransactionState IMPLICIT = new Implicit();
  private static final TransactionState AUTOCOMMIT = new Autocommit(false);
  private static final TransactionState LAST_STATEMENT_DUE = new Autocommit(true);
  private static final TransactionState EXPLICIT = new Explicit();
  private static final List<TransactionState> ALL =
      List.of(IDLE, IMPLICIT, AUTOCOMMIT, LAST_STATEMENT_DUE, EXPLICIT);

  @Test
  void aChangeOfModeKeepsAnAutocommitTransaction() {
    assertThat(ALL.stream().map(state -> state.begin(true)))
        .containsExactly(IMPLICIT, IMPLICIT, AUTOCOMMIT, LAST_STATEMENT_DUE, IMPLICIT);
  }

  @Test
  void anyTransactionCanBecomeExplicit() {
    assertThat(ALL.stream().map(state -> state.begin(false))).containsOnly(EXPLICIT);
  }

  @Test
  void onlyAnImplicitTransactionCanBecomeAutocommit() {
    assertThat(IMPLICIT.markAutocommit()).isEqualTo(AUTOCOMMIT);
    for (TransactionState state : List.of(IDLE, AUTOCOMMIT, LAST_STATEMENT_DUE, EXPLICIT)) {
      assertThatIllegalStateException()
          .isThrownBy(state::markAutocommit)
          .withMessageContaining(state.toString());
    }
  }

  @Test
  void onlyAnAutocommitTransactionExpectsItsLastStatement() {
    assertThat(AUTOCOMMIT.expectLastStatement()).isEqualTo(LAST_STATEMENT_DUE);
    assertThat(IMPLICIT.expectLastStatement()).isEqualTo(IMPLICIT);
    assertThat(EXPLICIT.expectLastStatement()).isEqualTo(EXPLICIT);
    assertThatIllegalStateException().isThrownBy(IDLE::expectLastStatement);
  }

  @Test
  void theLastStatementIsDueOnlyOnce() {
    assertThat(ALL.stream().map(state -> state.startStatement(false)))
        .containsExactly(IDLE, IMPLICIT, AUTOCOMMIT, AUTOCOMMIT, EXPLICIT);
  }

  @Test
  void aNestedStatementEndsAutocommit() {
    assertThat(ALL.stream().map(state -> state.startStatement(true)))
        .containsExactly(IDLE, IMPLICIT, IMPLICIT, IMPLICIT, EXPLICIT);
  }

  @Test
  void anIdleSessionRemembersWhetherItsTransactionWasImplicit() {
    Idle afterImplicit = new Idle(true);

    assertThat(ALL.stream().map(TransactionState::end))
        .containsExactly(IDLE, afterImplicit, afterImplicit, afterImplicit, IDLE);
    assertThat(afterImplicit.end()).isEqualTo(afterImplicit);
    assertThat(afterImplicit.hasBegun()).isFalse();
  }
}
