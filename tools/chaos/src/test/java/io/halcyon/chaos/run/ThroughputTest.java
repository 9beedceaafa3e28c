package io.halcyon.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.checker.report.Fault;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ThroughputTest {
  private static final Fault SLOW = new Fault("slow", 1_000, 2_000);
  private static final Fault HARMLESS = new Fault("harmless", 3_000, 4_000);

  @Test
  void aFaultIsComparedWithTheTimeWithoutFaults() {
    // An operation every 10, and every 40 while it is slow.
    long[] ends =
        LongStream.rangeClosed(0, 500)
            .map(i -> i * 10)
            .filter(at -> at < 1_000 || at >= 2_000 || at % 40 == 0)
            .toArray();
    Throughput throughput = Throughput.of(ends);

    assertThat(throughput.percent(List.of(SLOW), List.of(SLOW, HARMLESS))).isEqualTo(25);
    assertThat(throughput.percent(List.of(HARMLESS), List.of(SLOW, HARMLESS))).isEqualTo(100);
  }

  @Test
  void withoutOperationsThereIsNothingToSay() {
    assertThat(Throughput.of(new long[0]).percent(List.of(SLOW), List.of(SLOW))).isZero();
  }
}
