package io.halcyon.router.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.txn.coordinator.TxnResult;
import org.junit.jupiter.api.Test;

class TxnFailuresTest {
  private static TxnResult failed(TxnResult.Reason reason) {
    return new TxnResult.Failed(reason, "detail", null);
  }

  @Test
  void aRejectedCommandIsInvalidWhileTheTransactionIsOpenAndATimeoutAfterwards() {
    TxnResult rejected = failed(TxnResult.Reason.INVALID);

    assertThat(TxnFailures.of(rejected, false)).isEqualTo(new Failure.Invalid("detail"));
    assertThat(TxnFailures.of(rejected, true))
        .isInstanceOfSatisfying(
            Failure.TxnEnded.class,
            ended -> assertThat(ended.cause()).isEqualTo(Failure.EndCause.TIMEOUT));
  }

  @Test
  void onlyATimeoutBecomesAMissedDeadline() {
    Failure timeout = TxnFailures.of(failed(TxnResult.Reason.TIMEOUT), true);
    Failure idle = TxnFailures.of(failed(TxnResult.Reason.IDLE), true);

    assertThat(TxnFailures.timeoutAsDeadline(timeout, "late"))
        .isEqualTo(new Failure.DeadlineExceeded("late"));
    assertThat(TxnFailures.timeoutAsDeadline(idle, "late")).isSameAs(idle);
  }

  @Test
  void aSuccessHasNoFailure() {
    assertThatThrownBy(() -> TxnFailures.of(new TxnResult.Done(), false))
        .isInstanceOf(InvariantViolation.class);
  }
}
