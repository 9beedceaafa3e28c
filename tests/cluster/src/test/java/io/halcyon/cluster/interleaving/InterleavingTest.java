package io.halcyon.cluster.interleaving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.testing.Seeds;
import io.halcyon.core.testing.Tier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.CodeBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// `-Dhalcyon.interleaving.seeds=N` runs N seeds of each scenario, in any tier.
@Tag("slow")
class InterleavingTest {
  private static final int SEEDS = 4;
  private static final int MUTANT_SEEDS_MAX = 40;

  private static final PatchedClasses CLASSES =
      new PatchedClasses(
          Stream.concat(Hooks.sites().stream(), Mutations.sites().stream()).toList());

  static Stream<Plan> plans() {
    int count = Integer.getInteger("halcyon.interleaving.seeds", Tier.configured().scale(SEEDS));
    return Arrays.stream(Scenario.values())
        .flatMap(scenario ->
            Seeds.configured()
                .many(LongStream.empty(), count)
                .mapToObj(seed -> new Plan(scenario, seed, null)));
  }

  /// Tiers below the release repeat the runs of some scenarios only.
  @ParameterizedTest
  @MethodSource("plans")
  void aRunEndsWithAValidHistoryAndItsSeedRepeatsIt(Plan plan) throws Exception {
    Outcome outcome = CLASSES.run(plan);

    assertThat(outcome.violations()).as(() -> describe(plan, "first", outcome)).isEmpty();
    if (Tier.configured().sample(List.of(Scenario.values())).contains(plan.scenario())) {
      Outcome again = CLASSES.run(plan);
      assertThat(Arrays.mismatch(outcome.trace().toArray(), again.trace().toArray()))
          .as(() -> describe(plan, "first", outcome) + "; " + describe(plan, "second", again))
          .isEqualTo(-1);
    }
  }

  private static String describe(Plan plan, String which, Outcome outcome) {
    Path file = Path.of("target", "%s-%d-%s.txt".formatted(plan.scenario(), plan.seed(), which));
    try {
      Files.write(file, outcome.trace());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return "the %s trace of -Dhalcyon.seed=%d is in %s".formatted(which, plan.seed(), file);
  }

  /// Other seeds run only if a change has made the known one miss.
  @ParameterizedTest
  @EnumSource
  void everyMutantIsDetected(Mutant mutant) throws Exception {
    if (isDetected(mutant, mutant.detectingSeed())) {
      return;
    }
    long seed = 1;
    while (!isDetected(mutant, seed)) {
      assertThat(++seed).as("a seed that detects %s", mutant).isLessThanOrEqualTo(MUTANT_SEEDS_MAX);
    }
    System.out.printf("%s is now detected by seed %d%n", mutant, seed);
  }

  private static boolean isDetected(Mutant mutant, long seed) throws Exception {
    return mutant.isDetectedBy(CLASSES.run(new Plan(mutant.scenario(), seed, mutant)));
  }

  @Test
  void aPatchThatMatchesNoMethodFails() {
    Site renamed = Site.atStartOf("core.replay.ReplayLog", "renamed", CodeBuilder::return_);

    assertThatThrownBy(() -> new PatchedClasses(List.of(renamed)))
        .hasMessage("nothing to change in core.replay.ReplayLog: renamed");
  }
}
