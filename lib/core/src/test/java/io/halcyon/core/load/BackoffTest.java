package io.halcyon.core.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BackoffTest {
  private final Backoff backoff = new Backoff(Duration.ofNanos(3), Duration.ofNanos(20));

  @Test
  void theDelayDoublesUpToItsMaximumAndNeverOverflows() {
    assertThat(IntStream.range(0, 3).mapToLong(retry -> backoff.delay(retry).toNanos()))
        .containsExactly(3L, 6L, 12L);
    assertThat(IntStream.range(3, 200).mapToObj(backoff::delay)).containsOnly(backoff.max());
  }

  @Test
  void jitterTakesAwayAtMostHalf() {
    assertThat(LongStream.generate(() -> backoff.jitteredNanos(1)).limit(1_000))
        .containsOnly(3L, 4L, 5L, 6L);
  }
}
