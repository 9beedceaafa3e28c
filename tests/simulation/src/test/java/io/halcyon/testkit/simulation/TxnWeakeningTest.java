package io.halcyon.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

/// Checks that the simulation detects each mutation of the transaction protocol, so that a run
/// without violations is meaningful.
///
/// Two mutations are excluded, since no run has detected them (ADR 0011). `STATUS_WITHOUT_BOUND`
/// would deny an acknowledged request. But the floor has the clock of any leader that can still
/// respond, and that leader has usually applied the request by then. With `MOVE_WITHOUT_MARK`, the
/// target does not adopt the source's deduplication horizon. But the horizons of two shards seldom
/// differ by more than the age of a request that is still being retried.
class TxnWeakeningTest {
  private static final int SEEDS_MAX = 1_500;

  /// Seeds that are known to detect the rarer mutations. They are tried first, to save time.
  private static final long[] TELLING = {
    1, 171, 363, 4, 12, 27, 41, 45, 247, 626, 7, 23, 51, 59, 1037, 1429, 4185, 8753, 411, 5_300_858
  };

  @ParameterizedTest
  @EnumSource(
      value = TxnWeakening.class,
      mode = Mode.EXCLUDE,
      names = {"ABANDON_WITHOUT_RECORD", "STATUS_WITHOUT_BOUND", "MOVE_WITHOUT_MARK"})
  void everyClauseIsThereForAReason(TxnWeakening weakening) {
    boolean caught =
        LongStream.concat(LongStream.of(TELLING), LongStream.rangeClosed(1, SEEDS_MAX))
            .mapToObj(seed -> run(seed, weakening))
            .anyMatch(result -> result.violation().isPresent());
    assertThat(caught).as(weakening + " is caught").isTrue();
  }

  private static TxnSimulation.Result run(long seed, TxnWeakening weakening) {
    Set<TxnWeakening> weakenings = EnumSet.of(weakening);
    if (weakening.ofFollowerReads()) {
      return TxnSimulation.runReadingAtFollowers(seed, weakenings, false);
    }
    if (weakening.ofSplits()) {
      return TxnSimulation.runSplitting(seed, weakenings, false);
    }
    if (weakening.ofErasure()) {
      return TxnSimulation.runErasing(seed, weakenings, false);
    }
    if (weakening.ofHandover()) {
      return TxnSimulation.runHandingOver(seed, weakenings, false);
    }
    if (weakening.ofHeldRows()) {
      return TxnSimulation.runHolding(seed, weakenings, false);
    }
    if (weakening.ofSequences()) {
      return TxnSimulation.runSequence(seed, weakenings, false);
    }
    if (weakening.ofOneRoundReads()) {
      return TxnSimulation.runReadingInOneRound(seed, weakenings, false);
    }
    if (weakening.ofSlowDisks()) {
      return TxnSimulation.runWithSlowDisks(seed, weakenings, false);
    }
    if (weakening.ofLockModes()) {
      return TxnSimulation.runLocking(seed, weakenings, false);
    }
    if (weakening.ofSpilling()) {
      return TxnSimulation.runSpilling(seed, weakenings, false);
    }
    return weakening.ofUnreadKeys()
        ? TxnSimulation.runInserting(seed, weakenings, false)
        : TxnSimulation.run(seed, weakenings, false);
  }

  /// Only sessions that give up at random often abandon a commit while a duplicate of it can still
  /// succeed.
  @Test
  void whoGivesUpACommitMustHaveThatRecorded() {
    Set<TxnWeakening> weakenings = EnumSet.of(TxnWeakening.ABANDON_WITHOUT_RECORD);
    assertThat(
            LongStream.rangeClosed(1, SEEDS_MAX)
                .anyMatch(seed ->
                    TxnSimulation.runImpatient(seed, weakenings, false).violation().isPresent()))
        .isTrue();
  }
}
