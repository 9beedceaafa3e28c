package io.halcyon.simulation;

import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.TxnOutcome;
import org.jspecify.annotations.Nullable;

/// The protocol paths that a run can take. A test checks that the fixed seeds cover each.
public enum TxnCoveragePoint {
  /// A read was admitted without a step of the participant.
  DIRECT_READ,
  /// Several single operations shared a proposal.
  OPERATIONS_GROUPED,
  /// A transaction committed on a single shard.
  ONE_PHASE_COMMIT,
  /// A transaction committed with a decision that had no writes.
  TWO_PHASE_COMMIT,
  /// The anchor shard's writes were in the same entry as the decision.
  WROTE_WITH_DECISION,
  /// A commit timestamp was refused because of pushes, or of the low-water mark.
  MUST_MOVE,
  /// A read was blocked by an intent.
  BLOCKED,
  /// A reader pushed a commit above its read timestamp.
  PUSHED,
  /// A push found that the intent's transaction had already committed or aborted.
  FOUND_ENDED,
  /// Another transaction aborted the transaction of a silent coordinator.
  RECOVERED,
  /// A transaction waited for a lock.
  WAITED,
  LOCK_REFUSED,
  /// A commit found that a lock was not held any more.
  LOCK_LOST,
  REFRESHED,
  REFRESH_FAILED,
  FIRST_COMMITTER_WON,
  /// Another attempt of the same request had committed.
  SUPERSEDED,
  DEADLOCK,
  /// A retry was part of a deadlock in a run without faults.
  DEADLOCK_AFTER_RESTART,
  RESTARTED,
  AMBIGUOUS,
  TOO_OLD,
  /// A transaction exceeded its lifetime.
  TIMEOUT,
  ROUTER_CRASHED,
  /// Keys have moved to the other shard.
  MOVED,
  /// A move of keys was aborted.
  MOVE_UNDONE,
  /// A prepare was stored as an intent batch.
  BATCH_PREPARED,
  /// A shard was still resolving batches when its response was due.
  STILL_RESOLVING,
  /// One half of a split resolved its part of a batch.
  BATCH_RESOLVED_BY_HALF,
  /// A move waited for a batch.
  MOVE_AWAITED_BATCH;

  /// Returns the scenario whose seeds must reach this point.
  TxnScenario scenario() {
    return switch (this) {
      case LOCK_LOST -> TxnScenario.LOCK_MODES;
      case DIRECT_READ, OPERATIONS_GROUPED -> TxnScenario.ONE_ROUND_READS;
      case DEADLOCK_AFTER_RESTART -> TxnScenario.STALLS;
      case TWO_PHASE_COMMIT -> TxnScenario.SPILLS;
      case MOVED, MOVE_UNDONE -> TxnScenario.MOVES;
      case BATCH_PREPARED, STILL_RESOLVING, BATCH_RESOLVED_BY_HALF, MOVE_AWAITED_BATCH ->
          TxnScenario.BATCHES;
      default -> TxnScenario.BASIC;
    };
  }

  /// Returns the coverage point of a shard's response, if any.
  static @Nullable TxnCoveragePoint of(Request request, Response response) {
    return switch (response) {
      case Response.Ended ended -> ofEnd(request, ended);
      case Response.MustMove _ -> MUST_MOVE;
      case Response.Blocked _ -> BLOCKED;
      case Response.Pending pending -> pending.pushedTo() > 0 ? PUSHED : null;
      case Response.Waiting _ -> WAITED;
      case Response.LockRefused _ -> LOCK_REFUSED;
      case Response.LockLost _ -> LOCK_LOST;
      case Response.Done _ -> request instanceof Request.Refresh ? REFRESHED : null;
      case Response.Changed _ -> REFRESH_FAILED;
      case Response.WriteConflict _ -> FIRST_COMMITTER_WON;
      case Response.TooOld _ -> TOO_OLD;
      case Response.Resolving _ -> STILL_RESOLVING;
      case Response.Rows _,
          Response.Locked _,
          Response.Prepared _,
          Response.NotDecided _,
          Response.TooLarge _ ->
          null;
    };
  }

  private static @Nullable TxnCoveragePoint ofEnd(Request request, Response.Ended ended) {
    if (request instanceof Request.Push) {
      boolean silent =
          ended.outcome() instanceof TxnOutcome.Aborted(TxnOutcome.Cause cause)
              && cause == TxnOutcome.Cause.COORDINATOR_SILENT;
      return silent ? RECOVERED : FOUND_ENDED;
    }
    if (request instanceof Request.CommitOnePhase commit) {
      return ended.txn().id().equals(commit.txn().id()) ? ONE_PHASE_COMMIT : SUPERSEDED;
    }
    if (request instanceof Request.Commit commit) {
      TxnCoveragePoint committed =
          commit.writes().isEmpty() ? TWO_PHASE_COMMIT : WROTE_WITH_DECISION;
      return ended.txn().id().equals(commit.txn().id()) ? committed : SUPERSEDED;
    }
    return null;
  }

  /// Returns the coverage point of a session's result, if any.
  static @Nullable TxnCoveragePoint of(TxnResult result) {
    return switch (result) {
      case TxnResult.MustRestart restart ->
          switch (restart.conflict().kind()) {
            case DEADLOCK -> DEADLOCK;
            case READ_CHANGED,
                WRITE_CHANGED,
                LOCK_NOT_AVAILABLE,
                LOCK_TIMEOUT,
                ABORTED_BY_OTHER,
                PUSHED,
                TOO_LATE,
                LOCK_LOST ->
                RESTARTED;
          };
      case TxnResult.Ambiguous _ -> AMBIGUOUS;
      case TxnResult.Failed failed -> failed.reason() == TxnResult.Reason.TIMEOUT ? TIMEOUT : null;
      case TxnResult.Rows _,
          TxnResult.Locked _,
          TxnResult.Done _,
          TxnResult.Committed _,
          TxnResult.RolledBack _,
          TxnResult.Refused _ ->
          null;
    };
  }
}
