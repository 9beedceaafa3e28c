package io.halcyon.sql.engine.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.SeededTest;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LeaseSimulationTest {
  private static final int SEARCHED_SEEDS = 1_000;

  @SeededTest(runs = 200)
  void noSessionMissesAChangeAndLeasesReturnAfterTheFaults(long seed) {
    new LeaseSimulation(seed, LeaseMutation.NONE).runWithFaults();
  }

  @Test
  void aSeedFixesTheRun() {
    LeaseSimulation first = new LeaseSimulation(1, LeaseMutation.NONE);
    LeaseSimulation second = new LeaseSimulation(1, LeaseMutation.NONE);

    first.runWithFaults();
    second.runWithFaults();

    assertThat(second.history.uses).isNotEmpty().isEqualTo(first.history.uses);
    assertThat(second.history.changes).isEqualTo(first.history.changes);
    assertThat(second.threads.events()).isEqualTo(first.threads.events());
  }

  /// A change of the simulation may move a mutant to another seed, so the search goes on from the
  /// known one. {@link LeaseRacesTest} has the other mutants.
  @ParameterizedTest
  @CsvSource({
    "FENCE_TOO_SMALL, 7",
    "ROLE_FENCES_ONE_CLASS, 0",
    "REUSES_FENCE_KEY, 257",
    "COMMITS_AFTER_FENCE, 53",
    "UNFENCES_AMBIGUOUS_COMMIT, 33",
    "FORGETS_AMBIGUOUS_COMMIT, 9",
    "UNTIMED_LEASE, 9",
    "POLL_SKIPS_VERSION, 151"
  })
  void aMutantMissesAChange(LeaseMutation mutation, long known) {
    assertThat(LongStream.range(known, known + SEARCHED_SEEDS).anyMatch(s -> misses(s, mutation)))
        .isTrue();
  }

  private static boolean misses(long seed, LeaseMutation mutation) {
    try {
      new LeaseSimulation(seed, mutation).runWithFaults();
      return false;
    } catch (AssertionError violation) {
      return String.valueOf(violation.getMessage()).startsWith("a change was missed");
    }
  }

  @SeededTest(runs = 10)
  void aLoopOfDdlLeavesOtherDatabasesTheirLeaseAndAddsNoRenewals(long seed) {
    var simulation = new LeaseSimulation(seed, LeaseMutation.NONE);
    List<Integer> databases = simulation.changes.databases;
    List<SimulatedRouter> routers =
        List.of(new SimulatedRouter(simulation), new SimulatedRouter(simulation));
    SimulatedStorage changing = routers.getFirst().connection;
    SimulatedStorage reading = routers.getLast().connection;
    Set<@Nullable CatalogLease> entered = new HashSet<>();
    List<CatalogChanges.Kind> kinds =
        List.of(CatalogChanges.Kind.SCHEMA, CatalogChanges.Kind.GRANT);
    int seconds = 10;

    simulation.threads.run(
        simulation.control,
        () -> {
          for (SimulatedRouter router : routers) {
            databases.forEach(database ->
                router.repeat(
                    50,
                    () -> {
                      CatalogLease lease = router.transact(database);
                      if (database != (int) databases.getFirst()
                          && simulation.threads.now().toSeconds() >= 3) {
                        entered.add(lease);
                      }
                    }));
          }
          simulation.control.sleep(Duration.ofSeconds(3));
          changing.leaseWrites = 0;
          reading.leaseWrites = 0;
          for (int i = 0; simulation.threads.now().toSeconds() < 3 + seconds; i++) {
            routers.getFirst().change(databases.getFirst(), kinds.get(i % 2), false);
          }
        });

    assertThat(entered)
        .as("one lease for each router and database")
        .doesNotContainNull()
        .hasSize(4);
    assertThat(simulation.history.changes).hasSizeGreaterThan(100);
    assertThat(changing.otherCommits).isEqualTo(2 * simulation.history.changes.size());
    // Giving up the class takes one more, and a router may take it back between two fences.
    assertThat(changing.leaseWrites).isBetween(seconds - 1, seconds + 3);
    assertThat(reading.leaseWrites).isBetween(seconds - 1, seconds + 5);
  }
}
