package io.halcyon.core.testing;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CpuTimeListenerTest {
  @Test
  void cpuTimeIncludesEndedChildProcesses() {
    String stat = "7 (a (b) c) S 1 7 7 0 -1 4194304 900 800 70 60 1000 200 30 4 20 0 31 0 5555";

    assertThat(CpuTimeListener.cpuMillis(stat)).isEqualTo(12_340);
  }
}
