package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackfillThrottleTest {
  /// What a cluster needs for a row.
  private static final Duration ROW = Duration.ofNanos(10_000);

  @ParameterizedTest
  @CsvSource({"1, 3", "100, 1", "5000, 3", "5000, 16", "50000, 8"})
  void aLimitIsKeptAndUsedUp(int limit, int shards) {
    BackfillThrottle throttle = new BackfillThrottle(limit, 0);
    long rows = throttle.pageRows();
    while (!throttle.endsRun(rows, ROW.multipliedBy(rows), true)) {
      rows += throttle.pageRows();
    }
    rows += (long) throttle.pageRows() * shards;
    Duration took = ROW.multipliedBy(rows);

    Duration time = took.plus(throttle.pauseAfter(rows, took));

    assertThat(rows).as("rows at once").isLessThanOrEqualTo(Math.max(limit, shards + 1));
    assertThat(1e9 * rows / time.toNanos()).isBetween(0.99 * limit, 1.01 * limit);
  }

  @Test
  void withoutALimitARunLastsMinutesAndNoPauseFollows() {
    BackfillThrottle throttle = new BackfillThrottle(0, 0);

    assertThat(throttle.endsRun(Long.MAX_VALUE, Duration.ofMinutes(4), true)).isFalse();
    assertThat(throttle.endsRun(1, Duration.ofMinutes(5), true)).isTrue();
    assertThat(throttle.endsRun(1, Duration.ofSeconds(4), false)).as("without entries").isTrue();
    assertThat(throttle.pauseAfter(1_000_000, Duration.ZERO)).isZero();
  }

  @Test
  void runsShrinkWhileAJobKeepsLosingItsRouter() {
    assertThat(new BackfillThrottle(0, 7).endsRun(1, Duration.ofSeconds(3), true)).isTrue();
  }
}
