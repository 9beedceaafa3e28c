package io.halcyon.chaos.probe;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.checker.report.Activity;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProbeActivityTest {
  private static final long MILLI = 1_000_000;

  @Test
  void aStallLastsFromTheFirstUnansweredCallUntilEveryLaneHasASuccess() {
    List<Sample> calls =
        List.of(
            write(0, 0, 900, ""),
            write(1, 0, 10, "Unavailable"),
            write(1, 250, 260, ""),
            write(0, 1_000, 2_500, "Ambiguous"),
            write(0, 2_750, 3_000, ""),
            write(1, 2_000, 3_400, ""),
            write(0, 3_250, 3_500, ""),
            write(1, 5_000, 6_500, "Ambiguous"));

    assertThat(ProbeActivity.of(calls, true).stalls())
        .containsExactly(
            new Activity.Stall(1_000 * MILLI, 3_400 * MILLI),
            new Activity.Stall(5_000 * MILLI, 6_500 * MILLI));
    assertThat(ProbeActivity.of(calls, true).lane("writes").counts())
        .hasSize(7)
        .startsWith(new Activity.Count(2, 1, 0), new Activity.Count(0, 0, 0));
    assertThat(ProbeActivity.of(calls, false).stalls()).isEmpty();
  }

  private static Sample write(int lane, long fromMillis, long toMillis, String failure) {
    return new Sample(lane, true, fromMillis * MILLI, toMillis * MILLI, failure);
  }
}
