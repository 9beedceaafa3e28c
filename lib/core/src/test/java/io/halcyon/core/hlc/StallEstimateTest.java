package io.halcyon.core.hlc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StallEstimateTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  private static StallEstimate after(
      StallEstimate start, int seconds, long sleepMillis, long lateMillis) {
    StallEstimate estimate = start;
    for (long millis = 0; millis < seconds * 1_000L; millis += sleepMillis + lateMillis) {
      estimate = estimate.after(sleepMillis * MILLI, lateMillis * MILLI);
    }
    return estimate;
  }

  @Test
  void heavyContentionStretchesTimeoutsAlthoughSleepsEndOnTime() {
    long timeout = 1_000_000_000;
    StallEstimate starved = StallEstimate.NONE.withContention(16);

    assertThat(starved.stretch(timeout, 0)).isEqualTo(4 * timeout);
    assertThat(starved.slowdown()).as("heartbeats keep their rate").isEqualTo(1);
    assertThat(StallEstimate.NONE.withContention(7).stretch(timeout, 0)).isEqualTo(timeout);
  }

  @Test
  void ordinarySchedulingAndShortPausesChangeNoTimeout() {
    StallEstimate estimate = after(StallEstimate.NONE, 60, 5, 15).after(MILLI, 300 * MILLI);

    assertThat(estimate.slowdown()).isEqualTo(1);
    assertThat(estimate.stretch(SECOND, 0)).isEqualTo(SECOND);
  }

  @Test
  void aTwentiethOfTheTimeIsASlowdownOfAboutTwenty() {
    StallEstimate estimate = after(StallEstimate.NONE, 60, 5, 95);

    assertThat(estimate.slowdown()).isBetween(19, 20);
    assertThat(estimate.stretch(SECOND, 0)).isBetween(19 * SECOND, 20 * SECOND);
  }

  @Test
  void onePauseStretchesTimeoutsEvenBeforeItIsRecordedButSlowsNoHeartbeat() {
    assertThat(StallEstimate.NONE.stretch(SECOND, 6 * SECOND)).isEqualTo(12 * SECOND);

    StallEstimate estimate = StallEstimate.NONE.after(MILLI, 6 * SECOND);

    assertThat(estimate.stretch(SECOND, 0)).isEqualTo(12 * SECOND);
    assertThat(estimate.slowdown()).isEqualTo(1);
  }

  @Test
  void heartbeatsRecoverBeforeTimeoutsDo() {
    StallEstimate soon = after(after(StallEstimate.NONE, 60, 5, 95), 4, 130, 0);
    assertThat(soon.slowdown()).isEqualTo(1);
    assertThat(soon.stretch(SECOND, 0)).isGreaterThan(5 * SECOND);

    assertThat(after(soon, 12, 130, 0).stretch(SECOND, 0)).isEqualTo(SECOND);
  }
}
