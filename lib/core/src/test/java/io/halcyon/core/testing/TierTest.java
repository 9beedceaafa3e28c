package io.halcyon.core.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TierTest {
  private static final List<Integer> CASES = List.of(0, 1, 2, 3, 4, 5, 6, 7, 8);

  @Test
  void theFullTierRunsEveryCase() {
    assertThat(Tier.RELEASE.scale(1_001)).isEqualTo(1_001);
    assertThat(Tier.RELEASE.sample(CASES)).isEqualTo(CASES);
  }

  @Test
  void lowerTiersRunAFractionButAtLeastOneCase() {
    assertThat(Tier.ALL.scale(100)).isEqualTo(25);
    assertThat(Tier.FAST.scale(100)).isEqualTo(5);
    assertThat(Tier.FAST.scale(1)).isEqualTo(1);
    assertThat(Tier.ALL.sample(CASES)).containsExactly(0, 4, 8);
    assertThat(Tier.FAST.sample(CASES)).containsExactly(0);
  }
}
