package io.halcyon.sql.engine.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A subscription applies each transaction exactly once and atomically, under the faults of a
/// {@link FaultyRun}.
class SubscriptionFaultsTest {
  private static final int SEEDS_MAX = 200;

  @SeededTest(runs = 30)
  void noFaultBreaksAnInvariant(long seed) {
    assertThat(FaultyRun.violations(seed, null)).isEmpty();
  }

  /// @param seed the first to try, which has detected the mutation before
  @ParameterizedTest
  @CsvSource({
    "OWNER_NOT_VALIDATED, 0, a deposed owner",
    "DEFINITION_NOT_VALIDATED, 0, an old definition",
    "POSITION_NOT_VALIDATED, 0, journal has",
    "TABLE_NOT_VALIDATED, 43, journal has",
    "POSITION_AFTER_ROWS, 1, journal has",
    "POSITION_BEFORE_ROWS, 1, journal has",
    "CONFIRM_ON_ARRIVAL, 0, may discard",
    "RESENT_TAKEN_FOR_NEW, 0, duplicate key"
  })
  void aMutationIsDetected(ApplyMutation mutation, long seed, String violation) {
    assertThat(
            LongStream.range(seed, seed + SEEDS_MAX)
                .mapToObj(each -> FaultyRun.violations(each, mutation))
                .map(List::toString)
                .anyMatch(found -> found.contains(violation)))
        .isTrue();
  }
}
