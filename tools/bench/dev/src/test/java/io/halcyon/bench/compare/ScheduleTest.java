package io.halcyon.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ScheduleTest {
  private static final Pair<String> BUILDS = new Pair<>("A", "B");

  @Test
  void alternatingRoundsRunInAbbaOrderAndKeepEachResultWithItsBuild() throws InterruptedException {
    StringBuilder order = new StringBuilder();

    for (int round = 0; round < 4; round++) {
      Pair<String> results =
          Schedule.ALTERNATING.run(
              round,
              BUILDS,
              build -> {
                order.append(build);
                return build;
              });
      assertThat(results).isEqualTo(BUILDS);
    }

    assertThat(order).hasToString("ABBAABBA");
  }

  @Test
  void concurrentStepsOverlap() throws InterruptedException {
    CountDownLatch started = new CountDownLatch(2);

    Pair<String> results =
        Schedule.CONCURRENT.run(
            0,
            BUILDS,
            build -> {
              started.countDown();
              return started.await(1, TimeUnit.MINUTES) ? build : "alone";
            });

    assertThat(results).isEqualTo(BUILDS);
  }

  @Test
  void aFailureOfEitherBuildReachesTheCaller() {
    for (Schedule schedule : Schedule.values()) {
      for (String failing : new String[] {"A", "B"}) {
        Schedule.Step<String, String> step =
            build -> {
              if (build.equals(failing)) {
                throw new IllegalStateException(build + " failed");
              }
              return build;
            };
        assertThatThrownBy(() -> schedule.run(0, BUILDS, step)).hasMessage(failing + " failed");
      }
    }
  }
}
