package io.halcyon.router.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RequestRatesTest {
  private static final long MILLI = 1_000_000;

  private final RequestRates rates = new RequestRates();

  private int countedOf(int requests, long now) {
    int counted = 0;
    for (int i = 0; i < requests; i++) {
      counted += rates.acquireOrDelayNanos("alice", 10, now) == 0 ? 1 : 0;
    }
    return counted;
  }

  @Test
  void asManyAtOnceAsInASecondThenEvenlySpread() {
    long now = Long.MAX_VALUE - 500 * MILLI; // the clock may wrap around
    assertThat(countedOf(50, now)).isEqualTo(10);
    assertThat(rates.acquireOrDelayNanos("alice", 10, now)).isEqualTo(100 * MILLI);
    assertThat(rates.acquireOrDelayNanos("bob", 10, now)).isZero();
    assertThat(countedOf(50, now + 100 * MILLI)).isEqualTo(1);
    assertThat(countedOf(50, now + 600 * MILLI)).isEqualTo(5);
    assertThat(countedOf(50, now + 10_000 * MILLI)).isEqualTo(10);
  }
}
