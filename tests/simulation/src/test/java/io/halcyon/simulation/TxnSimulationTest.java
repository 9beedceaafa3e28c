package io.halcyon.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Runs the transaction simulation. `-Dhalcyon.simulation.seeds=N` runs N generated seeds besides
/// the listed ones. `-Dhalcyon.seed=S` runs only seed S and prints its trace if it fails.
class TxnSimulationTest {
  private static final int FIXED = 200;
  private static final int GENERATED = 50;
  private static final int MOVING = 60;
  private static final int IMPATIENT = 30;

  /// Regression seeds. They cover these bugs:
  ///
  /// - A shard other than the anchor responded to a heartbeat.
  /// - A heartbeat overtook a decision in flight.
  /// - Routers shared locks.
  /// - Deadlock victims kept their locks.
  /// - Keys were first skipped and then locked without being recorded.
  /// - Lock queues granted a victim's released locks to the next young transaction.
  /// - A commit whose response was lost met its own write on the key's new shard, or wrote an
  ///   intent over it.
  /// - A wait cycle ran through attempts that had ended.
  /// - A range was read in parts under two rings.
  /// - The simulation's own harness lost entries that were applied while an ownership change was
  ///   refused (the last two seeds).
  private static final long[] REGRESSIONS = {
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

  @Test
  void transactionsAreStrictlySerializableAndHappenOnceUnderFaults() {
    int commits = 0;
    Map<TxnCoveragePoint, Integer> coverage = new EnumMap<>(TxnCoveragePoint.class);
    for (long seed : seeds(FIXED, GENERATED)) {
      TxnSimulation.Result result = TxnSimulation.run(seed);
      assertThat(result.violation())
          .as(() -> "seed " + seed + " (replay with -Dhalcyon.seed=" + seed + ")\n" + tail(seed))
          .isEmpty();
      commits += result.commits();
      result
          .coverage()
          .forEach((coveragePoint, count) -> coverage.merge(coveragePoint, count, Integer::sum));
    }
    assertThat(commits).as("transactions committed").isPositive();
    if (SimulationSeeds.areComplete()) {
      assertThat(coverage)
          .as("every turn was taken")
          .containsKeys(
              Arrays.stream(TxnCoveragePoint.values())
                  .filter(coveragePoint ->
                      !coveragePoint.ofMovement()
                          && !coveragePoint.ofReplay()
                          && !coveragePoint.ofBatches()
                          && coveragePoint != TxnCoveragePoint.LOCK_LOST)
                  .toArray(TxnCoveragePoint[]::new));
    }
  }

  @Test
  void theyAreSoWhileKeysMoveBetweenTheShards() {
    EnumSet<TxnMutation> none = EnumSet.noneOf(TxnMutation.class);
    int moved = 0;
    int undone = 0;
    for (long seed : seeds(MOVING, GENERATED / 5)) {
      TxnSimulation.Result result = TxnSimulation.run(seed, none, true, false);
      assertThat(result.violation())
          .as(() -> "seed " + seed + " (replay with -Dhalcyon.seed=" + seed + ")\n" + moving(seed))
          .isEmpty();
      moved += result.coverage().getOrDefault(TxnCoveragePoint.MOVED, 0);
      undone += result.coverage().getOrDefault(TxnCoveragePoint.MOVE_UNDONE, 0);
    }
    if (SimulationSeeds.areComplete()) {
      assertThat(moved).as("movements").isPositive();
      assertThat(undone).as("movements given up").isPositive();
    }
  }

  @Test
  void whoGivesUpAtAnyMomentIsToldTheTruthAndLeavesNothing() {
    for (long seed : seeds(IMPATIENT, GENERATED / 5)) {
      assertThat(TxnSimulation.runAbandoning(seed, Set.of(), false).violation())
          .as(() -> "seed " + seed + "\n" + end(TxnSimulation.runAbandoning(seed, Set.of(), true)))
          .isEmpty();
    }
  }

  @Test
  void spilledWritesCommitAtomicallyInBatches() {
    for (long seed : seeds(IMPATIENT, GENERATED / 5)) {
      assertThat(TxnSimulation.runSpilling(seed, Set.of(), false).violation())
          .as(() -> "seed " + seed + "\n" + end(TxnSimulation.runSpilling(seed, Set.of(), true)))
          .isEmpty();
    }
  }

  @Test
  void intentBatchesCommitAtomicallyAcrossSplitsMovesAndFailovers() {
    Set<TxnCoveragePoint> reached = EnumSet.noneOf(TxnCoveragePoint.class);
    for (long seed : SimulationSeeds.of(new long[] {}, IMPATIENT, GENERATED / 5)) {
      TxnSimulation.Result result = TxnSimulation.runBatching(seed, Set.of(), false);
      assertThat(result.violation())
          .as(() -> "seed " + seed + "\n" + end(TxnSimulation.runBatching(seed, Set.of(), true)))
          .isEmpty();
      reached.addAll(result.coverage().keySet());
    }
    if (SimulationSeeds.areComplete()) {
      assertThat(reached)
          .containsAll(
              Arrays.stream(TxnCoveragePoint.values())
                  .filter(TxnCoveragePoint::ofBatches)
                  .toList());
    }
  }

  @Test
  void keysThatWereNotReadAreAtTheCommitAsTheyWerePresumed() {
    for (long seed : seeds(IMPATIENT, GENERATED / 5)) {
      assertThat(TxnSimulation.runInserting(seed, Set.of(), false).violation())
          .as(() -> "seed " + seed + "\n" + end(TxnSimulation.runInserting(seed, Set.of(), true)))
          .isEmpty();
    }
  }

  @Test
  void heldAndPrefetchedRowsChangeNoResult() {
    for (long seed : seeds(IMPATIENT / 2, GENERATED / 10)) {
      assertThat(TxnSimulation.runHolding(seed, Set.of(), false).violation())
          .as(() -> "seed " + seed + "\n" + end(TxnSimulation.runHolding(seed, Set.of(), true)))
          .isEmpty();
    }
  }

  @Test
  void aSequenceNeverRepeatsAValueAndIncreasesInRealTime() {
    for (long seed : seeds(IMPATIENT / 3, GENERATED / 10)) {
      assertThat(TxnSimulation.runSequence(seed, Set.of(), false).violation())
          .as(() -> "seed " + seed + "\n" + end(TxnSimulation.runSequence(seed, Set.of(), true)))
          .isEmpty();
    }
  }

  @Test
  void locksOfAllModesHoldUntilTheCommitOrItFails() {
    int lost = 0;
    for (long seed : seeds(IMPATIENT, GENERATED / 5)) {
      TxnSimulation.Result result = TxnSimulation.runLocking(seed, Set.of(), false);
      assertThat(result.violation())
          .as(() -> "seed " + seed + "\n" + end(TxnSimulation.runLocking(seed, Set.of(), true)))
          .isEmpty();
      lost += result.coverage().getOrDefault(TxnCoveragePoint.LOCK_LOST, 0);
    }
    if (SimulationSeeds.areComplete()) {
      assertThat(lost).as("commits that found a lock lost").isPositive();
    }
  }

  @Test
  void upgradesOfKeyShareLocksStarveNoOlderTransaction() {
    assertThat(TxnSimulation.runLocking(2547, Set.of(), false).violation()).isEmpty();
  }

  @Test
  void insertsSearchesAndEndedSnapshotsKeepTheirIsolationLevel() {
    for (long seed : SimulationSeeds.of(new long[] {}, IMPATIENT, GENERATED / 10)) {
      assertThat(TxnSimulation.runLockingKeys(seed, Set.of(), false).violation())
          .as(() -> "seed " + seed + "\n" + end(TxnSimulation.runLockingKeys(seed, Set.of(), true)))
          .isEmpty();
    }
  }

  @Test
  void aDeposedLeaderDoesNotServeWithoutTheLocksThatItsSuccessorTook() {
    assertThat(TxnSimulation.runHandingOver(5_300_849, Set.of(), false).violation()).isEmpty();
  }

  @Test
  void aHandoverNeitherRevivesNorDropsALock() {
    for (long seed : seeds(IMPATIENT / 3, GENERATED / 10)) {
      assertThat(TxnSimulation.runHandingOver(seed, Set.of(), false).violation())
          .as(() -> "seed " + seed + "\n" + end(TxnSimulation.runHandingOver(seed, Set.of(), true)))
          .isEmpty();
    }
  }

  @Test
  void erasuresLoseNoCommit() {
    for (long seed : seeds(IMPATIENT / 3, GENERATED / 10)) {
      assertThat(TxnSimulation.runErasing(seed, Set.of(), false).violation())
          .as(() -> "seed " + seed + "\n" + end(TxnSimulation.runErasing(seed, Set.of(), true)))
          .isEmpty();
    }
  }

  @Test
  void transactionsGoOnAcrossASplit() {
    for (long seed : seeds(IMPATIENT / 3, GENERATED / 10)) {
      assertThat(TxnSimulation.runSplitting(seed, Set.of(), false).violation())
          .as(() -> "seed " + seed + "\n" + end(TxnSimulation.runSplitting(seed, Set.of(), true)))
          .isEmpty();
    }
  }

  @Test
  void provisionalReadsAndIndexJoinsShowOneSnapshot() {
    for (long seed : seeds(IMPATIENT, GENERATED / 5)) {
      assertThat(TxnSimulation.runReadingInOneRound(seed, Set.of(), false).violation())
          .as(() ->
              "seed " + seed + "\n" + end(TxnSimulation.runReadingInOneRound(seed, Set.of(), true)))
          .isEmpty();
    }
  }

  @Test
  void asynchronousReadsAndPagingChangeNoResult() {
    for (long seed : seeds(IMPATIENT, GENERATED / 5)) {
      assertThat(TxnSimulation.runWithSlowDisks(seed, Set.of(), false).violation())
          .as(() ->
              "seed " + seed + "\n" + end(TxnSimulation.runWithSlowDisks(seed, Set.of(), true)))
          .isEmpty();
    }
  }

  @Test
  void followersReadWhatWasCommittedAtClosedTimestamps() {
    for (long seed : seeds(IMPATIENT / 5, GENERATED / 20)) {
      assertThat(TxnSimulation.runReadingAtFollowers(seed, Set.of(), false).violation())
          .as(() ->
              "seed "
                  + seed
                  + "\n"
                  + end(TxnSimulation.runReadingAtFollowers(seed, Set.of(), true)))
          .isEmpty();
    }
  }

  @Test
  void replayedTransactionsAreSerializableAsTheirClientsSawThem() {
    Set<TxnCoveragePoint> reached = EnumSet.noneOf(TxnCoveragePoint.class);
    for (long seed : SimulationSeeds.of(new long[] {}, IMPATIENT, GENERATED / 10)) {
      TxnSimulation.Result result = TxnSimulation.runReplaying(seed, Set.of(), false);
      assertThat(result.violation())
          .as(() -> "seed " + seed + "\n" + end(TxnSimulation.runReplaying(seed, Set.of(), true)))
          .isEmpty();
      reached.addAll(result.coverage().keySet());
    }
    if (SimulationSeeds.areComplete()) {
      assertThat(reached)
          .contains(TxnCoveragePoint.REPLAY_COMMITTED, TxnCoveragePoint.REPLAY_DIVERGED);
    }
  }

  @Test
  void slowLinksAndSlowNodesFailNothingBesideAWatch() {
    // In seed 2248, two restarted transactions deadlocked unseen on upgrades of their earlier
    // locks.
    for (long seed : SimulationSeeds.of(new long[] {2248}, IMPATIENT / 2, GENERATED / 10)) {
      assertThat(TxnSimulation.runAtADistance(seed, Set.of(), false).violation())
          .as(() -> "seed " + seed + "\n" + end(TxnSimulation.runAtADistance(seed, Set.of(), true)))
          .isEmpty();
    }
  }

  private static String end(TxnSimulation.Result result) {
    return result.trace().substring(Math.max(0, result.trace().length() - 8_000));
  }

  private static String moving(long seed) {
    return end(TxnSimulation.run(seed, Set.of(), true, true));
  }

  @Test
  void theSameSeedGivesTheSameTraceByteForByte() {
    EnumSet<TxnMutation> none = EnumSet.noneOf(TxnMutation.class);
    for (long seed = 1; seed <= 5; seed++) {
      String trace = TxnSimulation.run(seed, none, true).trace();
      assertThat(trace).isNotEmpty().isEqualTo(TxnSimulation.run(seed, none, true).trace());
    }
    assertThat(TxnSimulation.run(1, none, true).trace())
        .isNotEqualTo(TxnSimulation.run(2, none, true).trace());
  }

  private static long[] seeds(int fixed, int generated) {
    return SimulationSeeds.of(REGRESSIONS, fixed, generated);
  }

  private static String tail(long seed) {
    return end(TxnSimulation.run(seed, Set.of(), true));
  }
}
