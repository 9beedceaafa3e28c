package io.halcyon.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.testing.Seeds;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs `-Dhalcyon.simulation.seeds=N` seeds on all cores, and reports every one that fails. Each
/// seed selects one simulation and its features.
@Tag("long")
class ManySeedsTest {
  private record Variant(String name, LongFunction<Optional<String>> violation) {}

  private static final List<Variant> VARIANTS =
      Stream.concat(
              Stream.of(
                  new Variant("single keys", seed -> Simulation.run(seed).violation()),
                  new Variant(
                      "aggregated floor",
                      seed -> Simulation.run(seed, FloorMode.AGGREGATED).violation()),
                  new Variant(
                      "groups and ingestion",
                      seed -> {
                        var _ = new GroupSimulation(seed, null).run();
                        var _ =
                            new IngestionSimulation(seed, IngestionSimulation.Mutant.NONE).run();
                        return Optional.empty();
                      })),
              Stream.of(TxnScenario.values()).map(ManySeedsTest::variant))
          .toList();

  @Test
  void everySeedIsSafeAndLive() {
    long[] seeds =
        Seeds.configured().many(LongStream.empty(), SimulationSeeds.count(1_000)).toArray();

    List<String> failures =
        LongStream.of(seeds)
            .parallel()
            .mapToObj(ManySeedsTest::failure)
            .flatMap(Optional::stream)
            .toList();

    assertThat(failures).as("failures among %d seeds", seeds.length).isEmpty();
  }

  private static Optional<String> failure(long seed) {
    Variant variant = VARIANTS.get(Randomness.seeded(~seed).nextInt(VARIANTS.size()));
    Throwable thrown =
        catchThrowable(() ->
            variant
                .violation
                .apply(seed)
                .ifPresent(what -> {
                  throw new AssertionError(what);
                }));
    Optional<String> failure =
        Optional.ofNullable(thrown)
            .map(cause -> "-Dhalcyon.seed=" + seed + " (" + variant.name + "): " + cause);
    // A long run shows its failures before it ends.
    failure.ifPresent(System.out::println);
    return failure;
  }

  private static Variant variant(TxnScenario scenario) {
    return new Variant(
        scenario.name(), seed -> TxnSimulation.run(scenario, seed, Set.of(), false).violation());
  }
}
