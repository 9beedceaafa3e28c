package io.halcyon.txn.coordinator;

import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import java.util.function.Consumer;

/// Finishes a {@link CommitTask}: returns the result to the session and cleans up intents and
/// locks.
///
/// Once a commit request has been sent, a duplicate may still be in flight. To give up after that,
/// the coordinator must first record an abort at the anchor, and may learn that the commit
/// succeeded instead.
final class CommitEnd {
  private final Desk desk;
  private final Statement.Commit commit;
  // Whether the response to a commit request was missed.
  private boolean unheard;

  CommitEnd(Desk desk, Statement.Commit commit) {
    this.desk = desk;
    this.commit = commit;
  }

  /// Records that the response to a commit request will not be received.
  void missedAnswer() {
    unheard = true;
  }

  /// Fails the attempt if the response is `Changed`, `WriteConflict` or `LockLost`, and returns
  /// whether it was one of these.
  boolean lost(Turn turn, Response response) {
    Conflict conflict = null;
    boolean lasting = true;
    if (response instanceof Response.Changed changed) {
      conflict = Conflict.of(Conflict.Kind.READ_CHANGED, changed.by(), changed.key(), changed.at());
    } else if (response instanceof Response.WriteConflict written) {
      conflict =
          Conflict.of(Conflict.Kind.WRITE_CHANGED, written.by(), written.key(), written.at());
      lasting = !written.undecided();
    } else if (response instanceof Response.LockLost(Key key)) {
      conflict = Conflict.of(Conflict.Kind.LOCK_LOST, null, key, 0);
      lasting = false;
    }
    if (conflict == null) {
      return false;
    }
    TxnRef txn = desk.attempt().ref();
    TxnRef other = conflict.other();
    if (txn != null && other != null && other.id().request().equals(txn.id().request())) {
      askHowItEnded(turn, txn, conflict);
      return true;
    }
    if (lasting && !unheard) {
      // After a missed response, a one-phase commit may have succeeded. The conflict may then be
      // with the transaction's own write, on a shard to which the key has moved.
      desk.attempt().refusedForGood();
    }
    abandon(turn, conflict);
    return true;
  }

  /// Handles a conflict with another attempt of the same request by fetching that attempt's result
  /// from the anchor.
  private void askHowItEnded(Turn turn, TxnRef txn, Conflict conflict) {
    desk.calls().cancelStatement();
    desk.calls()
        .send(
            turn,
            Calls.Scope.STATEMENT,
            () -> desk.routing().shardOf(txn.anchor()),
            new Request.Status(txn),
            (next, response) -> {
              if (response instanceof Response.Ended ended) {
                conclude(next, ended);
              } else {
                abandon(next, conflict);
              }
            });
  }

  /// Finishes with the outcome that the anchor reports for the request or for this attempt.
  void conclude(Turn turn, Response.Ended ended) {
    Attempt attempt = desk.attempt();
    boolean own = ended.txn().id().equals(attempt.id());
    if (!(ended.outcome() instanceof TxnOutcome.Committed committed)) {
      desk.lose(turn, Conflict.of(Conflict.Kind.ABORTED_BY_OTHER, null, null, 0));
      return;
    }
    Value answer = ended.answer();
    if (own) {
      desk.settle(turn, ended.txn(), committed);
    } else {
      attempt.supersede();
      desk.discard(turn, TxnOutcome.Cause.SUPERSEDED, true);
    }
    desk.release(turn);
    desk.finish(
        turn, new Answer.Committed(committed.at(), answer == null ? commit.answer() : answer));
  }

  /// Handles a shard's rejection of a request that is older than its deduplication horizon.
  void tooOld(Turn turn, TxnRef txn) {
    if (unheard && desk.attempt().decisionOpen()) {
      desk.finish(turn, new Answer.Ambiguous(txn));
      return;
    }
    String why = "the transaction is older than the retry window; it was not committed";
    Answer failed = new Answer.Failed(Answer.Reason.TOO_OLD, why, null);
    abort(turn, Calls.Scope.STATEMENT, next -> desk.undo(next, failed));
  }

  /// Fails the attempt with a conflict. The session may restart.
  void abandon(Turn turn, Conflict conflict) {
    abort(turn, Calls.Scope.STATEMENT, next -> desk.lose(next, conflict));
  }

  /// Rolls the transaction back, unless it has already committed.
  void withdraw(Turn turn) {
    withdraw(turn, Calls.Scope.STATEMENT);
  }

  /// Returns `Ambiguous` immediately and rolls back in the background. Otherwise the intents and
  /// locks would remain until the heartbeat timeout.
  void leaveOpen(Turn turn, TxnRef txn) {
    desk.finish(turn, new Answer.Ambiguous(txn));
    withdraw(turn, Calls.Scope.BACKGROUND);
  }

  private void withdraw(Turn turn, Calls.Scope scope) {
    missedAnswer();
    abort(turn, scope, next -> desk.undo(next, new Answer.RolledBack()));
  }

  /// Calls `then` once the attempt can no longer commit.
  private void abort(Turn turn, Calls.Scope scope, Consumer<Turn> then) {
    TxnRef txn = desk.attempt().ref();
    desk.calls().cancelStatement();
    if (txn == null || !desk.attempt().decisionOpen()) {
      then.accept(turn);
      return;
    }
    desk.calls()
        .send(
            turn,
            scope,
            () -> desk.routing().shardOf(txn.anchor()),
            new Request.Abort(txn, TxnOutcome.Cause.COORDINATOR),
            (next, response) -> aborted(next, txn, response, then));
  }

  private void aborted(Turn turn, TxnRef txn, Response response, Consumer<Turn> then) {
    if (!(response instanceof Response.Ended ended)) {
      throw Unexpected.answer(Request.Abort.class, response);
    }
    switch (ended.outcome()) {
      case TxnOutcome.Committed _ -> conclude(turn, ended);
      case TxnOutcome.Aborted(TxnOutcome.Cause cause) -> {
        if (cause == TxnOutcome.Cause.FORGOTTEN && unheard) {
          // A one-phase commit may have succeeded so long ago that its outcome has been discarded.
          desk.finish(turn, new Answer.Ambiguous(txn));
        } else {
          desk.attempt().abortRecorded();
          then.accept(turn);
        }
      }
    }
  }
}
