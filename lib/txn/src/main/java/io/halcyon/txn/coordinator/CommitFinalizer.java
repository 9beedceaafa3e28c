package io.halcyon.txn.coordinator;

import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Finishes a {@link CommitTask}: returns the result to the session and cleans up intents and
/// locks.
///
/// Once a commit request has been sent, a duplicate may still be in flight. To give up after that,
/// the coordinator must first record an abort at the anchor, and may learn that the commit
/// succeeded instead.
///
/// A conflict may come before some locks are verified, and the cleanup releases them. They are
/// therefore verified first, so that a replay cannot hide that one was lost.
final class CommitFinalizer {
  private final CoordinatorContext context;
  private final Refresher refresher;
  private final TxnCommand.Commit commit;
  // The writes whose prepare or commit request has not succeeded, and so not verified their locks.
  private final Set<List<Write>> unconfirmed = Collections.newSetFromMap(new IdentityHashMap<>(4));
  // Whether the response to a commit request was missed.
  private boolean responseMissed;

  CommitFinalizer(CoordinatorContext context, Refresher refresher, TxnCommand.Commit commit) {
    this.context = context;
    this.refresher = refresher;
    this.commit = commit;
  }

  /// Records writes that are sent as a prepare, or will be sent with the commit request.
  void onWritesPending(List<Write> writes) {
    unconfirmed.add(writes);
  }

  /// Records that pending writes were prepared, or replaced by their parts.
  void onWritesSettled(List<Write> writes) {
    unconfirmed.remove(writes);
  }

  /// Records that the response to a commit request will not be received.
  void markResponseMissed() {
    responseMissed = true;
  }

  /// Fails the attempt if the response is `Changed`, `WriteConflict` or `LockLost`, and returns
  /// whether it was one of these.
  boolean failIfConflict(CoordinatorStep step, Response response) {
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
    TxnRef txn = context.attempt().ref();
    TxnRef other = conflict.other();
    if (txn != null && other != null && other.id().request().equals(txn.id().request())) {
      fetchOutcome(step, txn, conflict);
      return true;
    }
    if (lasting && !responseMissed) {
      // After a missed response, a one-phase commit may have succeeded. The conflict may then be
      // with the transaction's own write, on a shard to which the key has moved.
      context.attempt().onCommitRejected();
    }
    abandon(step, conflict);
    return true;
  }

  /// Handles a conflict with another attempt of the same request by fetching that attempt's result
  /// from the anchor.
  private void fetchOutcome(CoordinatorStep step, TxnRef txn, Conflict conflict) {
    context.requests().cancelCommand();
    context
        .requests()
        .send(
            step,
            PendingRequests.Scope.COMMAND,
            () -> context.routing().shardOf(txn.anchor()),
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
  void conclude(CoordinatorStep step, Response.Ended ended) {
    Attempt attempt = context.attempt();
    boolean own = ended.txn().id().equals(attempt.id());
    if (!(ended.outcome() instanceof TxnOutcome.Committed committed)) {
      context.failAttempt(step, Conflict.of(Conflict.Kind.ABORTED_BY_OTHER, null, null, 0));
      return;
    }
    Value answer = ended.answer();
    if (own) {
      context.resolveCommitted(step, ended.txn(), committed);
    } else {
      attempt.supersede();
      context.discardIntents(step, TxnOutcome.Cause.SUPERSEDED, true);
    }
    context.releaseLocks(step);
    context.finish(
        step, new TxnResult.Committed(committed.at(), answer == null ? commit.answer() : answer));
  }

  /// Handles a shard's rejection of a request that is older than its deduplication horizon.
  void onTooOld(CoordinatorStep step, TxnRef txn) {
    if (responseMissed && context.attempt().mayStillCommit()) {
      context.finish(step, new TxnResult.Ambiguous(txn));
      return;
    }
    abort(step, PendingRequests.Scope.COMMAND, context::rollBackTooOld);
  }

  /// Fails the attempt with a conflict. The session may restart.
  void abandon(CoordinatorStep step, Conflict conflict) {
    if (conflict.kind().losesLocks()) {
      fail(step, conflict);
      return;
    }
    context.requests().cancelCommand();
    Set<Key> open = new HashSet<>();
    unconfirmed.forEach(writes -> writes.forEach(write -> open.add(write.key())));
    refresher.findLostLocks(
        step,
        key -> !open.contains(key) && context.attempt().intents().isPrepareStarted(key),
        next -> fail(next, conflict));
  }

  private void fail(CoordinatorStep step, Conflict conflict) {
    context.attempt().stopVerifyingLocks();
    abort(step, PendingRequests.Scope.COMMAND, next -> context.failAttempt(next, conflict));
  }

  /// Rolls the transaction back, unless it has already committed.
  void rollBack(CoordinatorStep step) {
    rollBack(step, PendingRequests.Scope.COMMAND);
  }

  /// Returns `Ambiguous` immediately and rolls back in the background. Otherwise the intents and
  /// locks would remain until the heartbeat timeout.
  void finishAmbiguous(CoordinatorStep step, TxnRef txn) {
    context.finish(step, new TxnResult.Ambiguous(txn));
    rollBack(step, PendingRequests.Scope.BACKGROUND);
  }

  private void rollBack(CoordinatorStep step, PendingRequests.Scope scope) {
    markResponseMissed();
    abort(step, scope, next -> context.rollBack(next, new TxnResult.RolledBack()));
  }

  /// Calls `then` once the attempt can no longer commit.
  private void abort(
      CoordinatorStep step, PendingRequests.Scope scope, Consumer<CoordinatorStep> then) {
    TxnRef txn = context.attempt().ref();
    context.requests().cancelCommand();
    if (txn == null || !context.attempt().mayStillCommit()) {
      then.accept(step);
      return;
    }
    context
        .requests()
        .send(
            step,
            scope,
            () -> context.routing().shardOf(txn.anchor()),
            new Request.Abort(txn, TxnOutcome.Cause.COORDINATOR),
            (next, response) -> onAbortResponse(next, txn, response, then));
  }

  private void onAbortResponse(
      CoordinatorStep step, TxnRef txn, Response response, Consumer<CoordinatorStep> then) {
    if (!(response instanceof Response.Ended ended)) {
      throw UnexpectedResponse.error(Request.Abort.class, response);
    }
    switch (ended.outcome()) {
      case TxnOutcome.Committed _ -> conclude(step, ended);
      case TxnOutcome.Aborted(TxnOutcome.Cause cause) -> {
        if (cause == TxnOutcome.Cause.FORGOTTEN && responseMissed) {
          // A one-phase commit may have succeeded so long ago that its outcome has been discarded.
          context.finish(step, new TxnResult.Ambiguous(txn));
        } else {
          context.attempt().onAbortRecorded();
          then.accept(step);
        }
      }
    }
  }
}
