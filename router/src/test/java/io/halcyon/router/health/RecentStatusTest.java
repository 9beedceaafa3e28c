package io.halcyon.router.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.testing.Eventually;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RecentStatusTest {
  private Duration now = Duration.ZERO;
  private final PhysicalClock clock =
      new PhysicalClock() {
        @Override
        public long millis() {
          return now.toMillis();
        }

        @Override
        public long monotonicNanos() {
          return now.toNanos();
        }
      };

  @Test
  void aCostlyStatusIsReadAgainOnlyAfterItsLifetime() {
    AtomicInteger reads = new AtomicInteger();
    var status =
        new RecentStatus<>(
            () -> true, 0, reads::incrementAndGet, _ -> Duration.ofMinutes(5), clock);
    Eventually.holds("the first reading", () -> status.measure(each -> each) == 1);

    now = Duration.ofMinutes(4);
    assertThat(status.get()).isOne();

    now = Duration.ofMinutes(6);
    Eventually.holds("the second reading", () -> status.measure(each -> each) == 2);
    assertThat(reads).hasValue(2);
  }
}
