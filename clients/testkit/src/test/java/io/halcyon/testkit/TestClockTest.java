package io.halcyon.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.PhysicalClock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TestClockTest {
  @Test
  void aFrozenClockDoesNotStopTheTimerThatAllNodesShare() {
    var clock = new TestClock();
    var timeout = new CompletableFuture<PhysicalClock>();
    CompletableFuture<Long> read = timeout.thenApply(PhysicalClock::millis);
    clock.freeze();
    try {
      var _ = timeout.completeOnTimeout(clock.physical(), 1, TimeUnit.MILLISECONDS);

      assertThat(read).succeedsWithin(Duration.ofSeconds(30));
    } finally {
      clock.thaw();
    }
  }
}
