package io.halcyon.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class AttemptTimeoutTest {
  private static final Failure LATE = new Failure.DeadlineExceeded("late");

  private final AttemptTimeout timeout = new AttemptTimeout(Duration.ofNanos(2_000));

  @Test
  void itDoublesOnlyWhenEveryRouterHasTimedOut() {
    timeout.onFailure(LATE, 1, 2, 0, 2_000);
    assertThat(timeout.nanos(2_000)).isEqualTo(2_000);

    timeout.onFailure(LATE, 2, 2, 2_000, 4_000);
    assertThat(timeout.nanos(4_000)).isEqualTo(4_000);
  }

  @Test
  void itFollowsSlowResponses() {
    timeout.onResponse(0, 900);
    assertThat(timeout.nanos(900)).isEqualTo(2_000);

    timeout.onResponse(0, 1_800);
    assertThat(timeout.nanos(1_800)).isGreaterThan(3_600);
  }
}
