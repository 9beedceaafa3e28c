package io.halcyon.cli.migrate.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.migrate.database.Side;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PhaseTest {
  @Test
  void theWritesChangeSidesOnlyIntoADrainedPhase() {
    for (Phase phase : Phase.values()) {
      for (Phase next : Phase.values()) {
        if (phase.leadsTo(next)
            && next != Phase.ABANDONING
            && phase.publisher() != next.publisher()) {
          Side to = next.publisher();
          assertThat(next).isEqualTo(Phase.drained(to));
          assertThat(phase).isIn(Phase.draining(to), Phase.drained(to.other()));
        }
      }
    }
  }

  @Test
  void everyPhaseCanBeReachedAndNoEndCanBeLeft() {
    assertThat(reachable(Phase.PREPARING)).containsExactly(Phase.values());
    assertThat(reachable(Phase.FINISHING))
        .containsExactly(Phase.FINISHING, Phase.FINISHED, Phase.ABANDONING);
    assertThat(reachable(Phase.ABANDONING)).containsExactly(Phase.ABANDONING);
    assertThat(reachable(Phase.FOLLOWING)).noneMatch(phase -> phase.command().equals("start"));
  }

  private static Set<Phase> reachable(Phase first) {
    Set<Phase> reached = EnumSet.of(first);
    for (Phase _ : Phase.values()) {
      for (Phase phase : List.copyOf(reached)) {
        EnumSet.allOf(Phase.class).stream().filter(phase::leadsTo).forEach(reached::add);
      }
    }
    return reached;
  }
}
