package io.halcyon.core.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AdaptiveTimeoutTest {
  private final AdaptiveTimeout timeout = new AdaptiveTimeout(2_000);

  @Test
  void fastResponsesLeaveItAtItsFloor() {
    for (int now = 0; now < 100; now++) {
      timeout.observe(300, now);
      assertThat(timeout.nanos(now)).isEqualTo(2_000);
    }
  }

  @Test
  void itStaysAboveSlowResponsesAndApproachesSteadyOnes() {
    for (int now = 0; now < 100; now++) {
      timeout.observe(5_000, now);
      assertThat(timeout.nanos(now)).isGreaterThanOrEqualTo(5_000);
    }
    assertThat(timeout.nanos(100)).isLessThan(5_100);
  }

  @Test
  void requestsThatExpireTogetherDoubleItOnce() {
    timeout.backOff(2_000, 0);
    timeout.backOff(2_000, 0);
    assertThat(timeout.nanos(0)).isEqualTo(4_000);

    for (int i = 0; i < 10; i++) {
      timeout.backOff(timeout.nanos(0), 0);
    }
    assertThat(timeout.nanos(0)).isEqualTo(AdaptiveTimeout.FACTOR_MAX * 2_000);
  }

  @Test
  void aFastResponseOrAQuietTimeEndsABackoff() {
    timeout.backOff(2_000, 0);
    assertThat(timeout.nanos(15_999)).isEqualTo(4_000);
    assertThat(timeout.nanos(16_000)).isEqualTo(2_000);

    timeout.backOff(2_000, 20_000);
    timeout.observe(10, 20_001);
    assertThat(timeout.nanos(20_001)).isEqualTo(2_000);
  }
}
