package io.halcyon.router.txn;

import io.halcyon.router.activity.RecentEvents;
import io.halcyon.txn.coordinator.Conflict;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Records one transaction's metrics from the messages between its coordinator and the shards. Not
/// thread-safe.
final class TransactionTimer {
  private final TransactionEvents events;
  private final RecentEvents<Conflict> conflicts;
  private long prepareNanos;
  private long decideNanos;
  private long resolveNanos;
  private long lockNanos;
  private boolean lockWaited;
  private boolean restartRecorded;
  private boolean ended;

  TransactionTimer(TransactionEvents events, RecentEvents<Conflict> conflicts) {
    this.events = events;
    this.conflicts = conflicts;
  }

  void onCommand(TxnCommand command) {
    switch (command) {
      case TxnCommand.Restart _ -> {
        restartRecorded = false;
        prepareNanos = 0;
        decideNanos = 0;
      }
      case TxnCommand.Get _,
          TxnCommand.Scan _,
          TxnCommand.Ranges _,
          TxnCommand.Lock _,
          TxnCommand.Put _,
          TxnCommand.AssumeAbsent _,
          TxnCommand.LockFirst _,
          TxnCommand.Prefetch _,
          TxnCommand.EndPrefetch _,
          TxnCommand.LockRemoved _,
          TxnCommand.Patch _,
          TxnCommand.NewSnapshot _,
          TxnCommand.SwapSnapshot _,
          TxnCommand.EndSnapshot _,
          TxnCommand.KeepAlive _,
          TxnCommand.Advance _,
          TxnCommand.CheckReads _,
          TxnCommand.VerifyLocks _,
          TxnCommand.Savepoint _,
          TxnCommand.RollbackTo _,
          TxnCommand.ReleaseSavepoint _,
          TxnCommand.Commit _,
          TxnCommand.Rollback _ -> {
        // Not timed.
      }
    }
  }

  void onRequest(Request request, long nanos) {
    if (request instanceof Request.Prepare && prepareNanos == 0) {
      prepareNanos = nanos;
    }
    boolean decides =
        request instanceof Request.Commit || request instanceof Request.CommitOnePhase;
    if (decides && decideNanos == 0) {
      decideNanos = nanos;
      if (prepareNanos != 0) {
        events.phase(TransactionEvents.Phase.PREPARE, nanos - prepareNanos);
      }
    }
  }

  void onResponse(Request request, Response response, long nanos) {
    if (response instanceof Response.Waiting waiting && !lockWaited) {
      lockWaited = true;
      lockNanos = nanos - TimeUnit.MILLISECONDS.toNanos(waiting.waitedMillis());
    }
    if (response instanceof Response.Prepared || response instanceof Response.Ended) {
      lockDone(nanos);
    }
    if (response instanceof Response.MustMove && request instanceof Request.CommitOnePhase) {
      decideNanos = 0;
    }
  }

  void onResult(TxnResult result, long nanos) {
    switch (result) {
      case TxnResult.Committed _ -> {
        if (decideNanos != 0) {
          events.phase(TransactionEvents.Phase.DECISION, nanos - decideNanos);
        }
        resolveNanos = prepareNanos == 0 ? 0 : nanos;
        ended(TransactionEvents.End.COMMITTED);
      }
      case TxnResult.RolledBack _ -> ended(TransactionEvents.End.ROLLED_BACK);
      case TxnResult.MustRestart restart -> {
        lockDone(nanos);
        if (!restartRecorded) {
          restartRecorded = true;
          events.restarted(restart.conflict().kind());
          conflicts.add(restart.conflict());
        }
      }
      case TxnResult.Locked _ -> lockDone(nanos);
      case TxnResult.Refused refused -> {
        lockDone(nanos);
        conflicts.add(refused.conflict());
      }
      case TxnResult.Ambiguous _ -> ended(TransactionEvents.End.AMBIGUOUS);
      case TxnResult.Failed failed -> {
        Optional.ofNullable(failed.conflict()).ifPresent(conflicts::add);
        failed(failed.reason());
      }
      case TxnResult.Rows _, TxnResult.Done _ -> {
        // The transaction continues.
      }
    }
  }

  private void failed(TxnResult.Reason reason) {
    switch (reason) {
      case CONFLICT -> ended(TransactionEvents.End.CONFLICTED);
      case TIMEOUT, IDLE -> ended(TransactionEvents.End.TIMED_OUT);
      case TOO_LARGE, TOO_OLD -> ended(TransactionEvents.End.FAILED);
      case INVALID -> {
        // Only the command failed, not the transaction.
      }
    }
  }

  private void lockDone(long nanos) {
    if (lockWaited) {
      lockWaited = false;
      events.lockWaited(nanos - lockNanos);
    }
  }

  private void ended(TransactionEvents.End end) {
    if (!ended) {
      ended = true;
      events.ended(end);
    }
  }

  /// Called when the transaction's cleanup is complete.
  void onFinished(long nanos) {
    if (resolveNanos != 0) {
      events.phase(TransactionEvents.Phase.RESOLVE, nanos - resolveNanos);
      resolveNanos = 0;
    }
    // A transaction with no recorded outcome expired while it was idle.
    ended(TransactionEvents.End.TIMED_OUT);
  }
}
