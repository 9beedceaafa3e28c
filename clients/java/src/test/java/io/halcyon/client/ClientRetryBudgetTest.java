package io.halcyon.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.load.RetryBudget;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ClientRetryBudgetTest {
  private static final Failure LATE = new Failure.DeadlineExceeded("late");
  private static final Failure SHED = new Failure.Overloaded("busy", Duration.ofMillis(1));

  private static ClientRetryBudget usedUp(int routers) {
    ClientRetryBudget budget = new ClientRetryBudget(routers);
    for (int i = 0; i < RetryBudget.BURST; i++) {
      assertThat(budget.delayNanos(SHED, 9, 0)).isZero();
    }
    return budget;
  }

  @Test
  void laterRetriesAfterTimeoutsAndOverloadWait() {
    ClientRetryBudget budget = usedUp(1);

    assertThat(budget.delayNanos(SHED, 1, 0)).isZero();
    assertThat(budget.delayNanos(SHED, 2, 0)).isPositive();
    assertThat(budget.delayNanos(LATE, 2, 0)).isPositive();
  }

  @Test
  void failoverIsFree() {
    ClientRetryBudget budget = usedUp(3);

    assertThat(budget.delayNanos(LATE, 1, 0)).isZero();
    assertThat(budget.delayNanos(LATE, 2, 0)).isZero();
    assertThat(budget.delayNanos(new Failure.Unavailable("no leader"), 9, 0)).isZero();
    assertThat(budget.delayNanos(new Failure.Ambiguous("lost"), 9, 0)).isZero();
    assertThat(budget.delayNanos(LATE, 3, 0)).isPositive();
  }

  @Test
  void fiveSuccessesPayForOneRetry() {
    ClientRetryBudget budget = usedUp(1);
    for (int i = 0; i < 5; i++) {
      budget.onSuccess();
    }

    assertThat(budget.delayNanos(SHED, 2, 0)).isZero();
    assertThat(budget.delayNanos(SHED, 2, 0)).isPositive();
  }
}
