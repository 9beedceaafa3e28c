package io.halcyon.core.hlc;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.FakeClock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The cases that the simulation of clocks does not reach.
class GuardedClockTest {
  private static final long NOW = FakeClock.START_MILLIS;
  private static final long HOUR = 3_600_000;

  private final FakeClock machine = new FakeClock();
  private final GuardedClock clock =
      new GuardedClock(machine, ClockConfig.DEFAULT, GuardedClock.STEP_DELAY);

  /// Checks as one of three voters.
  private void check(ClockReading... others) {
    clock.check(own -> {
      List<ClockSurvey.Vote> votes = new ArrayList<>();
      votes.add(new ClockSurvey.Vote(own, true, true));
      Arrays.stream(others).forEach(other -> votes.add(new ClockSurvey.Vote(other, true, false)));
      return new ClockSurvey(votes, 2);
    });
  }

  private static ClockReading starting(long boundMillis) {
    return new ClockReading(NOW, boundMillis, false);
  }

  @Test
  void afterALongStopTheMajoritysWallClockIsTheTime() {
    clock.holdAt(NOW - 1_000 * HOUR);
    check();
    assertThat(clock.checked()).isFalse();
    assertThat(clock.millis()).isEqualTo(NOW - 1_000 * HOUR);
    check(starting(NOW - 1_000 * HOUR));
    assertThat(clock.millis()).isEqualTo(NOW);
  }

  @Test
  void oneBoundFromTheFutureDoesNotMoveTheCluster() {
    clock.holdAt(NOW - HOUR);
    check(starting(NOW + HOUR));
    assertThat(clock.checked()).isFalse();
    check(starting(NOW + HOUR), starting(NOW - HOUR));
    assertThat(clock.millis()).isEqualTo(NOW);
  }

  @Test
  void aMajorityOfBoundsFromTheFutureGoesOnFromThere() {
    clock.holdAt(NOW + HOUR);
    check(starting(NOW + HOUR + 5));
    assertThat(clock.millis()).isEqualTo(NOW + HOUR + 5);
    assertThat(clock.problem().orElseThrow().unready()).isFalse();
  }

  @Test
  void aMachineThatWasSuspendedFollowsItsWallClockAsSoonAsAnotherNodeConfirmsIt() {
    check(new ClockReading(NOW, NOW, true));
    machine.jumpTo(NOW + HOUR);
    check();
    assertThat(clock.millis()).isEqualTo(NOW);
    assertThat(clock.problem().orElseThrow().what()).contains("1h ahead of the cluster time");
    check(new ClockReading(NOW + HOUR, NOW + HOUR, true));
    assertThat(clock.millis()).isEqualTo(NOW + HOUR);
    assertThat(clock.problem()).isEmpty();
  }

  @Test
  void smallStepsAreFollowedButDoNotAddUpToALargeOne() {
    check(new ClockReading(NOW, NOW, true));
    machine.jumpTo(NOW + 400);
    assertThat(clock.millis()).isEqualTo(NOW + 400);
    machine.jumpTo(NOW + 800);
    assertThat(clock.millis()).isEqualTo(NOW);
  }
}
