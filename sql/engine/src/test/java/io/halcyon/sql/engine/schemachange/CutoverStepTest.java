package io.halcyon.sql.engine.schemachange;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CutoverStepTest {
  @Test
  void onlyTwoAttemptsStallOthersUntilTheMoveIsOverdue() {
    assertThat(IntStream.range(1, 1_000).filter(each -> CutoverStep.of(each, false).isLong()))
        .containsExactly(8, 40);
  }

  @Test
  void anOverdueMoveStillDrainsBeforeItFailsATransaction() {
    assertThat(IntStream.rangeClosed(1, 8).mapToObj(each -> CutoverStep.of(each, true)))
        .doesNotContain(CutoverStep.FORCE)
        .endsWith(CutoverStep.DRAIN);
    assertThat(CutoverStep.of(9, true)).isEqualTo(CutoverStep.FORCE);
  }
}
