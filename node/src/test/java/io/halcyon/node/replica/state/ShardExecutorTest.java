package io.halcyon.node.replica.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class ShardExecutorTest {
  private final Queue<Runnable> pool = new ArrayDeque<>();
  private Predicate<ShardExecutor> step = _ -> false;
  private long now;
  private int steps;
  private final ShardExecutor executor =
      new ShardExecutor(
          new EvaluationExecutors(Runnable::run, pool::add, pool::add, (_, _) -> {}),
          () -> now,
          this::step);

  private boolean step() {
    steps++;
    return step.test(executor);
  }

  @Test
  void aShortTurnStaysOnTheThreadThatBroughtIt() {
    step = _ -> steps < 3;

    executor.runInline();

    assertThat(steps).isEqualTo(3);
    assertThat(pool).isEmpty();
  }

  @Test
  void noThreadIsKeptForMoreThanASlice() {
    step =
        _ -> {
          now += ShardExecutor.SLICE_NANOS / 2;
          return steps < 5;
        };

    executor.runInline();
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
          now += ShardExecutor.SLICE_NANOS;
          own.runInline();
          return false;
        };

    executor.runInline();
    executor.schedule();

    assertThat(steps).isEqualTo(1);
    assertThat(pool).hasSize(1);
  }

  @Test
  void whatMayTakeLongIsLeftToThePool() {
    step = own -> !own.ensureOnPool();

    executor.runInline();
    assertThat(steps).isEqualTo(1);
    pool.remove().run();

    assertThat(steps).isEqualTo(2);
    assertThat(pool).isEmpty();
  }
}
