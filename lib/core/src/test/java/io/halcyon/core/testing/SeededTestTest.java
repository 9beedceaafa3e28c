package io.halcyon.core.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.runtime.Randomness;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class SeededTestTest {
  private static final List<Long> SEEN = Collections.synchronizedList(new ArrayList<>());

  @SeededTest(
      runs = 3,
      regressions = {7, 8})
  void runsTheRegressionsAndThenGeneratedSeeds(long seed) {
    SEEN.add(seed);
  }

  @AfterAll
  static void everySeedWasRun() {
    if (Seeds.configured().replay().isPresent()) {
      assertThat(SEEN).hasSize(1);
    } else {
      assertThat(SEEN)
          .hasSize(2 + Tier.configured().scale(3))
          .startsWith(7L, 8L)
          .doesNotHaveDuplicates();
    }
  }

  @SeededTest(runs = 2)
  void equalSeedsGiveEqualNumbers(long seed, RandomGenerator random) {
    assertThat(random.nextLong()).isEqualTo(Randomness.seeded(seed).nextLong());
  }

  @Test
  void replaysOnlyTheSeedThatThePropertyNames() {
    assertThat(Seeds.parse(" -42 ", true).many(LongStream.of(7), 3)).containsExactly(-42L);
    assertThat(Seeds.parse("-42", true).one(7)).isEqualTo(-42);
    assertThatThrownBy(() -> Seeds.parse("x", false)).isInstanceOf(NumberFormatException.class);
  }

  @Test
  void seedsAreTheSameInEveryBuild() {
    assertThat(generated(false)).hasSize(3).isEqualTo(generated(false));
    assertThat(Seeds.parse("", false).one(7)).isEqualTo(7);
  }

  @Test
  void exploringDrawsNewSeeds() {
    assertThat(generated(true)).hasSize(3).doesNotContainAnyElementsOf(generated(true));
    assertThat(Seeds.parse("", true).one(-7)).isNotEqualTo(-7);
  }

  private static List<Long> generated(boolean explore) {
    return Seeds.parse("", explore).many(LongStream.empty(), 3).boxed().toList();
  }
}
