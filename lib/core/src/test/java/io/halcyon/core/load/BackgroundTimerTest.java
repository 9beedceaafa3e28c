package io.halcyon.core.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.VirtualLoop;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class BackgroundTimerTest {
  @Test
  void aSlowProcessRunsItsTaskLessOftenUntilTheTimerIsClosed() {
    VirtualLoop loop = new VirtualLoop();
    AtomicInteger slowdown = new AtomicInteger(1);
    AtomicInteger runs = new AtomicInteger();
    BackgroundTimer timer =
        BackgroundTimer.start(
            loop::schedule, Duration.ofMillis(100), slowdown::get, runs::incrementAndGet);
    loop.pass(1_999);
    assertThat(runs.getAndSet(0)).isEqualTo(20);

    slowdown.set(10);
    loop.pass(2_000);
    assertThat(runs.getAndSet(0)).isEqualTo(2);

    timer.close();
    loop.pass(2_000);
    assertThat(runs).hasValue(0);
  }
}
