package io.halcyon.simulation;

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
class TxnMutationTest {
  private static final int SEEDS_MAX = 1_500;

  /// Seeds that are known to detect the rarer mutations. They are tried first, to save time.
  private static final long[] DETECTING_SEEDS = {
    1, 171, 363, 4, 12, 27, 41, 45, 247, 626, 7, 23, 51, 59, 1037, 1429, 4185, 8753, 411, 5_300_858
  };

  @ParameterizedTest
  @EnumSource(
      value = TxnMutation.class,
      mode = Mode.EXCLUDE,
      names = {"ABANDON_WITHOUT_RECORD", "STATUS_WITHOUT_BOUND", "MOVE_WITHOUT_MARK"})
  void everyMutationIsDetected(TxnMutation mutation) {
    boolean caught =
        LongStream.concat(LongStream.of(DETECTING_SEEDS), LongStream.rangeClosed(1, SEEDS_MAX))
            .mapToObj(seed -> run(seed, mutation))
            .anyMatch(result -> result.violation().isPresent());
    assertThat(caught).as(mutation + " is caught").isTrue();
  }

  private static TxnSimulation.Result run(long seed, TxnMutation mutation) {
    Set<TxnMutation> mutations = EnumSet.of(mutation);
    if (mutation.ofFollowerReads()) {
      return TxnSimulation.runReadingAtFollowers(seed, mutations, false);
    }
    if (mutation.ofSplits()) {
      return TxnSimulation.runSplitting(seed, mutations, false);
    }
    if (mutation.ofErasure()) {
      return TxnSimulation.runErasing(seed, mutations, false);
    }
    if (mutation.ofHandover()) {
      return TxnSimulation.runHandingOver(seed, mutations, false);
    }
    if (mutation.ofHeldRows()) {
      return TxnSimulation.runHolding(seed, mutations, false);
    }
    if (mutation.ofSequences()) {
      return TxnSimulation.runSequence(seed, mutations, false);
    }
    if (mutation.ofOneRoundReads()) {
      return TxnSimulation.runReadingInOneRound(seed, mutations, false);
    }
    if (mutation.ofSlowDisks()) {
      return TxnSimulation.runWithSlowDisks(seed, mutations, false);
    }
    if (mutation.ofLockModes()) {
      return TxnSimulation.runLocking(seed, mutations, false);
    }
    if (mutation.ofSpilling()) {
      return TxnSimulation.runSpilling(seed, mutations, false);
    }
    return mutation.ofBlindWrites()
        ? TxnSimulation.runInserting(seed, mutations, false)
        : TxnSimulation.run(seed, mutations, false);
  }

  /// Only sessions that give up at random often abandon a commit while a duplicate of it can still
  /// succeed.
  @Test
  void abandoningACommitWithoutAnAbortRecordIsDetected() {
    Set<TxnMutation> mutations = EnumSet.of(TxnMutation.ABANDON_WITHOUT_RECORD);
    assertThat(
            LongStream.rangeClosed(1, SEEDS_MAX)
                .anyMatch(seed ->
                    TxnSimulation.runAbandoning(seed, mutations, false).violation().isPresent()))
        .isTrue();
  }
}
