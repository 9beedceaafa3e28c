package io.halcyon.core.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RetryBudgetTest {
  private final RetryBudget budget = new RetryBudget();

  private void spendBurst() {
    for (int i = 0; i < RetryBudget.BURST; i++) {
      assertThat(budget.acquire(0)).isZero();
    }
  }

  @Test
  void fiveSuccessesPayForOneRetry() {
    spendBurst();
    for (int i = 0; i < 5; i++) {
      budget.onSuccess();
    }
    assertThat(budget.acquire(0)).isZero();
    assertThat(budget.acquire(0)).isPositive();
  }

  @Test
  void retriesWithoutTokensAreSpacedUpToABoundAndTimeRepaysTheDebt() {
    spendBurst();
    assertThat(budget.acquire(0)).isEqualTo(10_000_000);
    assertThat(budget.acquire(0)).isEqualTo(20_000_000);
    for (int i = 0; i < 1_000; i++) {
      assertThat(budget.acquire(0)).isLessThanOrEqualTo(500_000_000);
    }
    assertThat(budget.acquire(510_000_000)).isZero();
  }
}
