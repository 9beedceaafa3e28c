package io.halcyon.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.Tier;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs the transaction simulation. `-Dhalcyon.simulation.seeds=N` runs N generated seeds besides
/// the listed ones. `-Dhalcyon.seed=S` runs only seed S and prints its trace if it fails.
class TxnSimulationTest {
  private static final int TRACE_CHARS = 8_000;

  /// Returns the seeds that have found bugs in a scenario.
  private static long[] regressions(TxnScenario scenario) {
    return switch (scenario) {
      // - A shard other than the anchor responded to a heartbeat.
      // - A heartbeat overtook a decision in flight.
      // - Routers shared locks.
      // - Deadlock victims kept their locks.
      // - Keys were first skipped and then locked without being recorded.
      // - Lock queues granted a victim's released locks to the next young transaction.
      // - A commit whose response was lost met its own write on the key's new shard, or wrote an
      //   intent over it.
      // - A wait cycle ran through attempts that had ended.
      // - A range was read in parts under two rings.
      // - The harness lost entries that were applied while an ownership change was refused.
      case BASIC, MOVES ->
          new long[] {
            19,
            47,
            371,
            700,
            732,
            43136,
            47603,
            8028470826290679389L,
            4237040133977265713L,
            -8164827562836112539L,
            1695087514382307103L,
            116415,
            122350
          };
      // - The harness took the attempt's own deletion for a locked row.
      // - A lock request took a new timestamp after each renewal of the bound.
      case KEY_LOCKS -> new long[] {1, 191, 21, 29};
      // Upgrades of key share locks starved an older transaction.
      case LOCK_MODES -> new long[] {2547};
      // A deposed leader served without the locks that its successor had taken.
      case HANDOVERS -> new long[] {5_300_849};
      // Two restarted transactions deadlocked unseen on upgrades of their earlier locks.
      case SLOW_LINKS -> new long[] {2248};
      // A request that had left the retry window restarted without end.
      case LOCK_FIRST -> new long[] {4};
      default -> new long[] {};
    };
  }

  @ParameterizedTest
  @EnumSource
  void transactionsAreStrictlySerializableAndHappenOnceUnderFaults(TxnScenario scenario) {
    int generated = scenario.seeds() / 5;
    Set<TxnCoveragePoint> reached = new HashSet<>();
    int commits = 0;
    for (long seed :
        SimulationSeeds.of(regressions(scenario), scenario.seeds() - generated, generated)) {
      TxnSimulation.Result result = check(scenario, seed);
      reached.addAll(result.coverage().keySet());
      commits += result.commits();
    }
    if (scenario == TxnScenario.BASIC) {
      assertThat(commits).as("transactions committed").isPositive();
    }
    if (SimulationSeeds.requireCoverage()) {
      var required =
          Arrays.stream(TxnCoveragePoint.values())
              .filter(point -> point.scenario() == scenario)
              .toList();
      // A tier that runs only some of the seeds goes on until it has reached the rare points.
      LongStream.range(Tier.configured().scale(scenario.seeds() - generated), scenario.seeds())
          .takeWhile(_ -> !reached.containsAll(required))
          .forEach(seed -> reached.addAll(check(scenario, seed).coverage().keySet()));
      assertThat(required).as("coverage points").isSubsetOf(reached);
    }
  }

  @Test
  void theSameSeedGivesTheSameTraceByteForByte() {
    for (long seed = 1; seed <= 5; seed++) {
      assertThat(trace(TxnScenario.BASIC, seed))
          .isNotEmpty()
          .isEqualTo(trace(TxnScenario.BASIC, seed));
    }
    assertThat(trace(TxnScenario.BASIC, 1)).isNotEqualTo(trace(TxnScenario.BASIC, 2));
  }

  private static TxnSimulation.Result check(TxnScenario scenario, long seed) {
    TxnSimulation.Result result = TxnSimulation.run(scenario, seed, Set.of(), false);
    assertThat(result.violation())
        .as(() -> {
          String trace = trace(scenario, seed);
          return "%s: replay with -Dhalcyon.seed=%d%n%s"
              .formatted(
                  scenario, seed, trace.substring(Math.max(0, trace.length() - TRACE_CHARS)));
        })
        .isEmpty();
    return result;
  }

  private static String trace(TxnScenario scenario, long seed) {
    return TxnSimulation.run(scenario, seed, Set.of(), true).trace();
  }
}
