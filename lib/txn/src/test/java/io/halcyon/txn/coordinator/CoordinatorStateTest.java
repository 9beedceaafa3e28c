package io.halcyon.txn.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.halcyon.txn.coordinator.CoordinatorState.Ended;
import io.halcyon.txn.coordinator.CoordinatorState.Failed;
import io.halcyon.txn.coordinator.CoordinatorState.Open;
import java.util.List;
import org.junit.jupiter.api.Test;

class CoordinatorStateTest {
  private static final Conflict CONFLICT = Conflict.of(Conflict.Kind.READ_CHANGED, null, null, 0);
  private static final CoordinatorState RUNNING = Open.INSTANCE.beginCommand();
  private static final CoordinatorState FAILED = new Failed(CONFLICT);

  @Test
  void aFailureOutlastsEveryCommandButTheRestart() {
    assertThat(RUNNING.fail(CONFLICT).completeCommand()).isEqualTo(FAILED);
    assertThat(FAILED.beginCommand().completeCommand()).isEqualTo(FAILED);
    assertThat(FAILED.beginCommand().restart().completeCommand()).isEqualTo(Open.INSTANCE);
  }

  @Test
  void theFirstEndStands() {
    assertThat(Open.INSTANCE.end(Ended.WHILE_IDLE).fail(CONFLICT).end(Ended.NORMALLY))
        .isEqualTo(Ended.WHILE_IDLE);
  }

  @Test
  void aRejectionStopsTheCommitOnlyIfAllItsRequestsWereEqual() {
    CommitRequests repeated = CommitRequests.NONE.send(true).send(false);

    assertThat(repeated.reject().mayStillCommit()).isFalse();
    assertThat(repeated.send(true).reject().mayStillCommit()).isTrue();
    assertThat(repeated.send(true).abort().mayStillCommit()).isFalse();
    assertThatIllegalStateException().isThrownBy(() -> repeated.reject().send(false));
    assertThatIllegalStateException().isThrownBy(CommitRequests.NONE::abort);
  }

  @Test
  void transitionsOutsideTheTableThrow() {
    for (CoordinatorState between : List.of(Open.INSTANCE, FAILED, Ended.NORMALLY)) {
      assertThatIllegalStateException().isThrownBy(between::completeCommand);
      assertThatIllegalStateException().isThrownBy(between::restart);
    }
    assertThatIllegalStateException().isThrownBy(RUNNING::beginCommand);
    assertThatIllegalStateException().isThrownBy(Ended.NORMALLY::beginCommand);
    assertThatIllegalStateException().isThrownBy(() -> RUNNING.end(Ended.WHILE_IDLE));
  }
}
