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
  @CsvSource({"1, 3", "100, 1", "5000, 3", "5000, 64", "50000, 8"})
  void aLimitIsKeptAndUsedUp(int limit, int shards) {
    BackfillThrottle throttle = new BackfillThrottle(limit);
    long all = 0;
    Duration time = Duration.ZERO;
    for (int part = 0; part < 50; part++) {
      long rows = (long) throttle.chunkRows() * shards;
      Duration took = ROW.multipliedBy(rows);
      assertThat(rows).as("rows at once").isLessThanOrEqualTo(Math.max(limit, shards));
      time = time.plus(took).plus(throttle.recordChunk(rows, took));
      all += rows;
    }

    assertThat(1e9 * all / time.toNanos()).isBetween(0.99 * limit, 1.01 * limit);
  }

  @Test
  void withoutALimitPartsGrowToSomeSecondsAndNobodyRests() {
    BackfillThrottle throttle = new BackfillThrottle(0);
    Duration took = Duration.ZERO;
    for (int part = 0; part < 5; part++) {
      long rows = 8L * throttle.chunkRows();
      took = ROW.multipliedBy(rows);
      assertThat(throttle.recordChunk(rows, took)).isZero();
    }

    assertThat(took).isBetween(Duration.ofSeconds(3), Duration.ofSeconds(4));
  }
}
