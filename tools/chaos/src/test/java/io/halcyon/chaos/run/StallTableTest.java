package io.halcyon.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.chaos.probe.Outage;
import io.halcyon.chaos.probe.ShardStalls;
import io.halcyon.chaos.probe.ShardStalls.Group;
import io.halcyon.checker.report.Fault;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StallTableTest {
  private final StallTable table =
      new StallTable(
          List.of(
              outage("kill-leader", group(2_500, 1), group(300, 2, 0)),
              outage("pause-follower", new Group(List.of(), Optional.empty()), group(40, 0, 1, 2)),
              outage("drain", group(200, 2), group(90, 0, 1))));

  private static Group group(long millis, Integer... shards) {
    return new Group(List.of(shards), Optional.of(Duration.ofMillis(millis)));
  }

  private static Outage outage(String kind, Group affected, Group unaffected) {
    return Outage.of(
        kind, new Fault(kind, 0, 1), List.of(), 1, 2, new ShardStalls(affected, unaffected));
  }

  @Test
  void eachFaultHasARowWithBothGroups() {
    assertThat(table.csv().lines())
        .containsExactly(
            "at,fault,affected,affected stall,unaffected,unaffected stall",
            "0.0 s,kill-leader,s1,2.50 s,s0 s2,0.30 s",
            "0.0 s,pause-follower,none,-,s0 s1 s2,0.04 s",
            "0.0 s,drain,s2,0.20 s,s0 s1,0.09 s");
  }

  @Test
  void theSummaryNamesTheWorstFault() {
    assertThat(table.summary(ShardStalls::unaffected))
        .isEqualTo("longest stall 0.30 s (kill-leader), median 0.09 s of 3 faults");
    assertThat(table.summary(ShardStalls::affected)).endsWith("of 2 faults");
    assertThat(new StallTable(List.of()).summary(ShardStalls::affected)).isEqualTo("none");
  }
}
