package io.halcyon.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/// The simulation notices each clause that is left out, so its silence means something.
///
/// Not among them, since no run has noticed them in thousands: asking members once more when one
/// goes down during a join, and learning of newcomers from the system shard's state. Both close a
/// gap that needs every member that was told of a version, and the leader of the system shard, to
/// be replaced at once; docs/internals/clocks-and-leases.md names it.
class WeakeningTest {
  private static final int SEEDS_MAX = 600;

  /// Seeds that noticed the rarer ones when last looked at: tried first, to save time.
  private static final long[] TELLING = {50, 3, 8, 15, 55, 84, 86, 139, 225};

  @ParameterizedTest
  @EnumSource(
      value = Weakening.class,
      mode = Mode.EXCLUDE,
      names = {"NO_SECOND_ROUND", "ONLY_INTRODUCTIONS"})
  void everyClauseIsThereForAReason(Weakening weakening) {
    Set<Weakening> weakenings = EnumSet.of(weakening);
    boolean caught =
        LongStream.concat(LongStream.of(TELLING), LongStream.rangeClosed(1, SEEDS_MAX))
            .anyMatch(seed -> Simulation.run(seed, weakenings, false).violation().isPresent());
    assertThat(caught).as(weakening + " is caught").isTrue();
  }
}
