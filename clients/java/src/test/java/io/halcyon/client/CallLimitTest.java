package io.halcyon.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CallLimitTest {
  private long now;
  private final CallLimit limit = new CallLimit(100, () -> 10, () -> now);

  /// Makes calls all at once and lets them end; returns how many were taken.
  private int offer(int calls) {
    int taken = 0;
    for (int i = 0; i < calls; i++) {
      taken += limit.enter() ? 1 : 0;
    }
    for (int i = 0; i < taken; i++) {
      limit.leave();
    }
    return taken;
  }

  @Test
  void burstsWithinTheBoundAreTakenWhole() {
    assertThat(offer(100)).isEqualTo(100);
    assertThat(offer(100)).isEqualTo(100);
  }

  @Test
  void theQueueIsShortForAsLongAsOverloadLasts() {
    assertThat(offer(101)).isEqualTo(100);
    for (int i = 0; i < 5; i++) {
      now += CallLimit.CALM.toNanos() / 2;
      assertThat(offer(50)).isEqualTo(10);
    }
    now += CallLimit.CALM.toNanos();
    assertThat(offer(100)).isEqualTo(100);
  }
}
