package io.halcyon.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class TurnsTest {
  private final Queue<Runnable> pool = new ArrayDeque<>();
  private Predicate<Turns> step = _ -> false;
  private long now;
  private int steps;
  private final Turns turns =
      new Turns(
          new Evaluation(Runnable::run, pool::add, pool::add, (_, _) -> {}), () -> now, this::step);

  private boolean step() {
    steps++;
    return step.test(turns);
  }

  @Test
  void aShortTurnStaysOnTheThreadThatBroughtIt() {
    step = _ -> steps < 3;

    turns.kickHere();

    assertThat(steps).isEqualTo(3);
    assertThat(pool).isEmpty();
  }

  @Test
  void noThreadIsKeptForMoreThanASlice() {
    step =
        _ -> {
          now += Turns.SLICE_NANOS / 2;
          return steps < 5;
        };

    turns.kickHere();
    assertThat(steps).isEqualTo(2);
    pool.remove().run();
    assertThat(steps).isEqualTo(4);
    pool.remove().run();

    assertThat(steps).isEqualTo(5);
    assertThat(pool).isEmpty();
  }

  @Test
  void kicksThatKeepComingDoNotKeepTheThreadEither() {
    step =
        own -> {
          now += Turns.SLICE_NANOS;
          own.kickHere();
          return false;
        };

    turns.kickHere();
    turns.kick();

    assertThat(steps).isEqualTo(1);
    assertThat(pool).hasSize(1);
  }

  @Test
  void whatMayTakeLongIsLeftToThePool() {
    step = own -> !own.mayTakeLong();

    turns.kickHere();
    assertThat(steps).isEqualTo(1);
    pool.remove().run();

    assertThat(steps).isEqualTo(2);
    assertThat(pool).isEmpty();
  }
}
