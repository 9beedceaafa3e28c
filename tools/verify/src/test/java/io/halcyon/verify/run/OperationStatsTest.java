package io.halcyon.verify.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.checker.history.Call;
import io.halcyon.checker.history.CallResult;
import io.halcyon.checker.history.History;
import io.halcyon.checker.history.Operation;
import io.halcyon.checker.history.Outcome;
import io.halcyon.verify.workload.WorkloadHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OperationStatsTest {
  private static final long MILLI = 1_000_000;

  private static Operation get(long fromMillis, long toMillis) {
    return Operation.ok(
        1, "k", new Call.Get(), fromMillis * MILLI, toMillis * MILLI, new CallResult.Found(null));
  }

  private static Operation failed(long fromMillis, long toMillis) {
    return new Operation(
        2,
        "k",
        new Call.Put("x"),
        fromMillis * MILLI,
        toMillis * MILLI,
        new Outcome.Failed("down"));
  }

  private static OperationStats figures(List<Operation> operations) {
    return OperationStats.of(new WorkloadHistory.Calls(new History(operations)));
  }

  @Test
  void latenciesAreThoseOfWhatSucceeded() {
    List<Operation> operations = new ArrayList<>();
    for (int i = 1; i <= 100; i++) {
      operations.add(get(i * 1_000L, i * 1_001L));
    }
    operations.add(
        new Operation(2, "k", new Call.Put("x"), 0, 900_000 * MILLI, new Outcome.Failed("down")));

    OperationStats stats = figures(operations);

    assertThat(stats.median()).isEqualTo(Duration.ofMillis(50));
    assertThat(stats.p99()).isEqualTo(Duration.ofMillis(99));
    assertThat(stats.slowest()).isEqualTo(Duration.ofMillis(100));
    assertThat(stats.failed()).isEqualTo(1);
    assertThat(stats.operations()).isEqualTo(101);
  }

  @Test
  void theLongestGapIsBetweenTwoSuccesses() {
    OperationStats stats =
        figures(List.of(get(0, 10), get(10, 20), get(15, 5_020), get(5_020, 5_030)));

    assertThat(stats.longestGap()).isEqualTo(Duration.ofSeconds(5));
    assertThat(stats.gapFrom()).isEqualTo(Duration.ofMillis(20));
  }

  @Test
  void theGapBeforeOperationsThatNeverSucceededCounts() {
    OperationStats stats =
        figures(
            List.of(
                get(0, 10),
                failed(1_000, 1_500),
                failed(2_000, 3_000),
                Operation.ambiguous(1, "k", new Call.Put("x"), 2_500 * MILLI)));

    assertThat(stats.longestGap()).isEqualTo(Duration.ofSeconds(2));
    assertThat(stats.ambiguous()).isEqualTo(1);
  }

  @Test
  void whileNothingIsTriedThereIsNoGap() {
    OperationStats stats =
        figures(List.of(get(0, 10), get(5, 20), get(60_000, 60_040), get(60_040, 60_045)));

    assertThat(stats.longestGap()).isEqualTo(Duration.ofMillis(40));
    assertThat(stats.gapFrom()).isEqualTo(Duration.ofMinutes(1));
  }

  @Test
  void nothingHasNoFigures() {
    assertThat(figures(List.of()).slowest()).isZero();
    assertThat(figures(List.of()).operations()).isZero();
  }
}
