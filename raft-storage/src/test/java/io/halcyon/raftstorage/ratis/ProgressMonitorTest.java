package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProgressMonitorTest {
  private final ProgressMonitor monitor = new ProgressMonitor(Duration.ofSeconds(3));

  private boolean isStuckAfter(int checks, long applied, boolean waiting, boolean fetching) {
    for (int i = 0; i < checks; i++) {
      monitor.check(applied, waiting, fetching);
    }
    return monitor.isStuck();
  }

  @Test
  void aReplicaThatWaitsIsStuckUntilItAppliesAnEntry() {
    assertThat(isStuckAfter(9, 5, false, false)).as("idle").isFalse();
    assertThat(isStuckAfter(2, 5, true, false)).isFalse();
    assertThat(isStuckAfter(1, 5, true, false)).isTrue();
    assertThat(isStuckAfter(1, 6, true, false)).isFalse();
  }

  @Test
  void aLongFetchIsNotStuckButFetchesThatKeepFailingAre() {
    assertThat(isStuckAfter(99, 0, true, true)).isFalse();
    assertThat(isStuckAfter(2, 0, true, false)).isFalse();
    assertThat(isStuckAfter(9, 0, true, true)).isFalse();
    assertThat(isStuckAfter(1, 0, true, false)).isTrue();
  }
}
