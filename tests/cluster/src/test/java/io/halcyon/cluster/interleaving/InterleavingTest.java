package io.halcyon.cluster.interleaving;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.testing.Seeds;
import io.halcyon.core.testing.Tier;
import java.lang.classfile.CodeBuilder;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// `-Dhalcyon.interleaving.seeds=N` runs N seeds of each scenario, in any tier.
class InterleavingTest {
  private static final int SEEDS = 8;
  private static final int MUTANT_SEEDS_MAX = 4;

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

  @ParameterizedTest
  @MethodSource("plans")
  void aRunEndsWithAValidHistoryAndItsSeedRepeatsIt(Plan plan) throws Exception {
    Outcome outcome = CLASSES.run(plan);

    if (Boolean.getBoolean("dump")) {
      java.nio.file.Files.write(
          java.nio.file.Path.of("target/" + plan.scenario() + plan.seed() + ".trace"),
          outcome.trace());
    }
    assertThat(outcome.violations()).as("-Dhalcyon.seed=%d", plan.seed()).isEmpty();
    List<String> again = CLASSES.run(plan).trace();
    if (Boolean.getBoolean("dump")) {
      java.nio.file.Files.write(
          java.nio.file.Path.of("target/" + plan.scenario() + plan.seed() + ".again"), again);
    }
    assertThat(again.equals(outcome.trace())).isTrue();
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
    Outcome o = CLASSES.run(new Plan(mutant.scenario(), seed, mutant));
    System.out.println(
        "DEBUG " + mutant + " " + seed + " " + o.trace().size() + " " + o.violations());
    java.nio.file.Files.write(
        java.nio.file.Path.of("target/" + mutant + seed + ".trace"), o.trace());
    return mutant.isDetectedBy(o);
  }

  @Test
  void aPatchThatMatchesNoMethodFails() {
    Site renamed = Site.atStartOf("core.replay.ReplayLog", "renamed", CodeBuilder::return_);

    assertThatThrownBy(() -> new PatchedClasses(List.of(renamed)))
        .hasMessage("nothing to change in core.replay.ReplayLog: renamed");
  }
}
