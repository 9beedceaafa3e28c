package io.halcyon.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GcLogTest {
  @Test
  void concurrentPhasesAreNotPauses() {
    String log =
        """
        [0.004s][info][gc] Using G1
        [1.201s][info][gc,phases] GC(0)   Evacuate Collection Set: 11.10ms
        [1.201s][info][gc       ] GC(0) Pause Young (Normal) (G1 Evacuation Pause) 23M->4M(380M) 12.500ms
        [2.300s][info][gc       ] GC(1) Pause Remark 30M->30M(112M) 3,250ms
        [2.900s][info][gc       ] GC(1) Concurrent Mark Cycle 700.000ms
        """;

    assertThat(GcLog.parse(log)).isEqualTo(new GcLog("G1", 2, 12.5, 0));
  }

  @Test
  void allocationStallsAreToldFromTheCollectionsThatTheyCause() {
    String log =
        """
        [0.010s][info][gc] Using The Z Garbage Collector
        [1.000s][info][gc,phases] GC(0) Y: Pause Mark Start (Major) 0.020ms
        [1.400s][info][gc       ] Allocation Stall (main) 310.000ms
        [1.900s][info][gc       ] GC(0) Major Collection (Allocation Stall) 64M(100%)->8M(12%) 0.900s
        """;

    assertThat(GcLog.parse(log)).isEqualTo(new GcLog("The Z Garbage Collector", 1, 0.02, 310));
  }
}
