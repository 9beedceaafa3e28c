package io.halcyon.txn.coordinator;

import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import java.util.function.Consumer;

/// The ways in which a {@link CommitTask} ends: what the session is told, and what is removed.
///
/// Once a decision was asked for, a copy of that message may be under way. So whoever gives up from
/// then on has an abort recorded first, and may hear that the commit has happened instead.
final class CommitEnd {
  private final Desk desk;
  private final Statement.Commit commit;
  // Whether a decision was asked for whose answer was not heard.
  private boolean unheard;

  CommitEnd(Desk desk, Statement.Commit commit) {
    this.desk = desk;
    this.commit = commit;
  }

  /// Takes note that the answer to a request for a decision will not be heard.
  void missedAnswer() {
    unheard = true;
  }

  /// Ends the attempt if the response is `Changed`, `WriteConflict` or `LockLost`, and returns
  /// whether it is.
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
      // Else it may have committed in one phase, and what is in its way may be its own write, on
      // a shard that has got the key since.
      desk.attempt().refusedForGood();
    }
    abandon(turn, conflict);
    return true;
  }

  /// Another attempt of the same request has written: it is known at the anchor what it answered.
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

  /// The anchor knows how the request, or this attempt, has ended.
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

  /// A shard refuses what is older than it remembers.
  void tooOld(Turn turn, TxnRef txn) {
    if (unheard && desk.attempt().decisionOpen()) {
      desk.finish(turn, new Answer.Ambiguous(txn));
      return;
    }
    String why = "the transaction is older than the retry window; it was not committed";
    Answer failed = new Answer.Failed(Answer.Reason.TOO_OLD, why, null);
    abort(turn, Calls.Scope.STATEMENT, next -> desk.undo(next, failed));
  }

  /// The attempt has lost; the session may try another.
  void abandon(Turn turn, Conflict conflict) {
    abort(turn, Calls.Scope.STATEMENT, next -> desk.lose(next, conflict));
  }

  /// Ends the transaction without effect, unless the commit has happened.
  void withdraw(Turn turn) {
    withdraw(turn, Calls.Scope.STATEMENT);
  }

  /// Tells at once that the outcome is not known, and withdraws in the background: else its intents
  /// and locks would stay until others have missed its heartbeats.
  void leaveOpen(Turn turn, TxnRef txn) {
    desk.finish(turn, new Answer.Ambiguous(txn));
    withdraw(turn, Calls.Scope.BACKGROUND);
  }

  private void withdraw(Turn turn, Calls.Scope scope) {
    missedAnswer();
    abort(turn, scope, next -> desk.undo(next, new Answer.RolledBack()));
  }

  /// Goes on with `then` when the attempt is certain never to commit.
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
          // It may have committed in one phase so long ago that nobody remembers.
          desk.finish(turn, new Answer.Ambiguous(txn));
        } else {
          desk.attempt().abortRecorded();
          then.accept(turn);
        }
      }
    }
  }
}
