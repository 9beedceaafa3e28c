package io.halcyon.bench.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import org.junit.jupiter.api.Test;

class LatencyProbeTest {
  private long nowNanos;
  private boolean failing;
  private final LatencyProbe probe = new LatencyProbe(this::takeTenMillis, () -> nowNanos);

  private void takeTenMillis() throws SQLException {
    nowNanos += 10_000_000;
    if (failing) {
      throw new SQLException("no leader");
    }
  }

  @Test
  void latencyRunsFromTheFirstAttemptToTheSuccess() {
    failing = true;
    probe.attempt();
    probe.attempt();
    failing = false;
    probe.attempt();
    probe.attempt();

    assertThat(probe.take()).isEqualTo(new LatencyProbe.Window(30, 2, 2, "no leader"));
    assertThat(probe.take()).isEqualTo(LatencyProbe.Window.EMPTY);
  }

  @Test
  void anOperationThatHasNotSucceededCountsWithItsAge() {
    failing = true;
    probe.attempt();
    nowNanos += 990_000_000;

    assertThat(probe.take().longestMillis()).isEqualTo(1_000);
  }
}
