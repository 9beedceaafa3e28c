package io.halcyon.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.rpc.HealthProbe.Health;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouterHealthTest implements RouterHealth.Environment {
  private static final Duration ATTEMPT = Duration.ofSeconds(2);

  private final Health[] answers = {Health.SERVING, Health.SERVING};
  private final List<Runnable> timers = new ArrayList<>();
  private final RouterHealth health = new RouterHealth(2, ATTEMPT, this);
  private int abandoned;

  @Override
  public CompletableFuture<Health> probe(int router, Duration timeout) {
    return answers[router] == Health.SILENT
        ? new CompletableFuture<>()
        : CompletableFuture.completedFuture(answers[router]);
  }

  @Override
  public void schedule(Duration delay, Runnable task) {
    timers.add(task);
  }

  private void tick(int times) {
    for (int i = 0; i < times && !timers.isEmpty(); i++) {
      assertThat(timers).hasSize(1);
      timers.removeFirst().run();
    }
  }

  @Test
  void aFailedRouterReturnsOnlyAfterItsQuarantineAndAProbe() {
    assertThat(health.after(0, new Failure.Unavailable("gone"))).isEqualTo(1);
    tick(10);
    assertThat(health.any()).isEqualTo(1);

    answers[0] = Health.NOT_SERVING;
    tick(100);
    assertThat(health.choose(0)).isEqualTo(1);
    assertThat(health.after(1, new Failure.DeadlineExceeded("slow"))).isEqualTo(1);

    answers[0] = Health.SERVING;
    tick(100);
    assertThat(health.choose(0)).isZero();
    assertThat(health.choose(1)).isEqualTo(1);
    assertThat(timers).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "SERVING, SERVING, 0",
    "UNREACHABLE, SERVING, 0",
    "NOT_SERVING, SERVING, 1",
    "SILENT, SERVING, 1",
    "NOT_SERVING, NOT_SERVING, 0",
    "SILENT, SILENT, 0"
  })
  void anOverdueCallMovesOnlyFromALostRouterToOneThatServes(Health own, Health other, int moves) {
    answers[0] = own;
    answers[1] = other;
    health.abandonIfLost(0, new CompletableFuture<>(), () -> abandoned++);

    tick(9);
    assertThat(abandoned).isEqualTo(moves);
    tick(1_000);
    assertThat(abandoned).isEqualTo(moves);
  }

  @Test
  void probingEndsWithTheOverdueCall() {
    CompletableFuture<Boolean> answer = new CompletableFuture<>();
    health.abandonIfLost(0, answer, () -> abandoned++);
    tick(5);

    answer.complete(true);
    tick(1);

    assertThat(timers).isEmpty();
  }
}
