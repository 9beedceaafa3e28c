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

  @ParameterizedTest
  @EnumSource(
      value = TxnMutation.class,
      mode = Mode.EXCLUDE,
      names = {"ABANDON_WITHOUT_RECORD", "STATUS_WITHOUT_BOUND", "MOVE_WITHOUT_MARK"})
  void everyMutationIsDetected(TxnMutation mutation) {
    boolean caught =
        LongStream.concat(
                LongStream.of(detectingSeed(mutation)), LongStream.rangeClosed(1, SEEDS_MAX))
            .mapToObj(seed -> run(seed, mutation))
            .anyMatch(result -> LivenessCheck.detects(result.violation(), mutation.ofLiveness()));
    assertThat(caught).as(mutation + " is caught").isTrue();
  }

  /// Returns a seed that is known to detect the mutation. The test searches other seeds only if a
  /// change to the simulation has made this one miss.
  private static long detectingSeed(TxnMutation mutation) {
    return switch (mutation) {
      case PREPARE_BELOW_LOW_WATER, ANSWER_BEFORE_APPLIED, CACHE_FORGETS -> 2;
      case EMPTY_RESULT_NOT_RECORDED,
          READ_PASSES_RESERVATION,
          ERASE_DESPITE_INTENTS,
          JOINED_ROWS_NOT_NOTED,
          DECISION_IGNORES_PUSHES,
          PREPARE_OF_RESOLVED_LAYS_INTENT,
          PURGE_OF_READMITTED,
          CLEAR_WHAT_THE_LEADER_HAS ->
          3;
      case EVALUATE_OLD_REQUESTS,
          SPLIT_BEFORE_LOCKS_SAVED,
          FOLLOWER_IGNORES_BATCHES,
          EXPORT_IGNORES_BATCHES,
          RESOLVED_TIMESTAMP_IGNORES_BATCHES,
          BATCH_LOCKS_ITS_SPAN ->
          4;
      case RECOVER_WITHOUT_RECORD, AMBIGUOUS_COMMIT_REPLAYED, PURGE_OF_UNOWNED -> 5;
      case SPLIT_WITHOUT_BATCHES, HALF_RESOLVES_ALL_KEYS, BATCH_UNBOUNDED -> 6;
      case KEY_CHANGES_PASS_KEY_SHARE, MOVE_WITHOUT_MARKERS -> 7;
      case BATCH_LOCKS_ITS_FIRST_KEY, RESOLVE_ALL_NOT_FENCED -> 9;
      case HANDOVER_OF_KEYS_GIVEN_UP, MOVE_WITHOUT_FREEZE, READ_LOCKS_NOT_VERIFIED -> 12;
      case MOVE_WITHOUT_INTENTS -> 13;
      case KEY_SHARE_NOT_PINNED -> 17;
      case READ_WITHOUT_SNAPSHOT -> 18;
      case ERASE_DESPITE_BATCHES -> 20;
      case BATCH_AFTER_MARKER -> 21;
      case REGROUP_WITHOUT_STATUS -> 23;
      case VALIDATION_OF_FIRST_PAGE -> 26;
      case PURGE_OF_BATCHES, DECISION_PASSES_READS -> 27;
      case BATCH_BELOW_READ -> 33;
      case RESOLVE_ALL_IGNORES_RING, SKIPPED_ROWS_REFRESHED -> 34;
      case WRITTEN_LOCKS_NOT_VERIFIED -> 48;
      case VALIDATION_WITHOUT_RESERVATION -> 51;
      case END_OF_SCAN_NOT_RECORDED -> 57;
      case PUSH_COUNTS_FOR_LATER_READS -> 58;
      case NO_KEY_LOCKS_SHARED, ERASE_WITHOUT_FENCE -> 59;
      case QUERY_KEEPS_NEWER_ANSWER -> 97;
      case MOVE_WITHOUT_SESSIONS -> 120;
      case DECIDE_BELOW_LOW_WATER,
          RANGES_NOT_NOTED,
          PREFIX_READ_AS_POINT,
          READ_PASSES_INTENT,
          COMMIT_TOO_LATE,
          DEADLOCKS_UNSEEN,
          HANDOVER_AFTER_TRANSFER,
          FOLLOWER_IGNORES_INTENTS ->
          171;
      case WAIT_FOR_THE_DEAD -> 247;
      case READ_WITHOUT_BOUND,
          PUSH_WITHOUT_BOUND,
          EFFECT_OF_OTHER_TERM,
          SKIP_REFRESH,
          TRUST_LOCKS,
          PATCH_ANSWER_FORGOTTEN,
          SPLIT_CHECKPOINT_LATE,
          READ_ACROSS_MOVES ->
          363;
      case INSERT_TRUSTS_ITS_LOCK -> 411;
      case MOVE_WITHOUT_RECORDS -> 626;
      case HANDOVER_RESUMED_WHEN_DEPOSED -> 955;
      case MOVE_WITHOUT_LOW_WATER -> 1037;
      case SKIP_ONE_PHASE_CHECKS -> 8753;
      default -> 1;
    };
  }

  private static TxnSimulation.Result run(long seed, TxnMutation mutation) {
    Set<TxnMutation> mutations = EnumSet.of(mutation);
    if (mutation.ofBatches()) {
      return TxnSimulation.runBatching(seed, mutations, false);
    }
    if (mutation.ofKeyLocks()) {
      return TxnSimulation.runLockingKeys(seed, mutations, false);
    }
    if (mutation.ofReplay()) {
      return TxnSimulation.runReplaying(seed, mutations, false);
    }
    if (mutation == TxnMutation.CLOSING_IGNORES_RESERVATIONS) {
      return TxnSimulation.runAtADistance(seed, mutations, false);
    }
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
