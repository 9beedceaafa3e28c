package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Write;
import io.halcyon.txn.spill.BufferedWrite;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The state and operations that a coordinator's tasks share: the attempt, the pending requests,
/// cleanup, and returning results to the session.
final class Desk {
  /// A callback that runs when all intents are resolved, or all locks are released.
  interface Resolved {
    void all(Turn turn);
  }

  private final CoordinatorConfig config;
  private final Routing routing;
  private final Attempt attempt;
  private final Calls calls;
  // The transactions that block this one; reported to the anchor for deadlock detection.
  private List<TxnRef> waitsFor = List.of();
  private @Nullable Key waitsOn;
  private long lockTimeoutMillis;
  // The ring epoch for which the shards of all held locks are known.
  private long locksEpoch;
  private boolean busy;
  private boolean over;

  Desk(CoordinatorConfig config, Routing routing, Attempt attempt) {
    this.config = config;
    this.routing = routing;
    this.attempt = attempt;
    this.locksEpoch = routing.ringEpoch();
    this.calls = new Calls(config.restMillis(), config.piecesAheadMax());
  }

  CoordinatorConfig config() {
    return config;
  }

  /// Returns the lock timeout; 0 for none.
  long lockTimeoutMillis() {
    return lockTimeoutMillis > 0 ? lockTimeoutMillis : config.lockTimeoutMillis();
  }

  void lockTimeout(long millis) {
    lockTimeoutMillis = millis;
  }

  Routing routing() {
    return routing;
  }

  Attempt attempt() {
    return attempt;
  }

  Calls calls() {
    return calls;
  }

  /// Returns whether a command is in progress.
  boolean busy() {
    return busy;
  }

  void begins() {
    busy = true;
  }

  boolean over() {
    return over;
  }

  /// Completes the command in progress with a result.
  void tell(Turn turn, Answer answer) {
    if (busy) {
      busy = false;
      waitsFor = List.of();
      calls.cancelStatement();
      turn.add(new Effect.Tell(answer));
    }
  }

  /// Completes the command in progress and ends the transaction.
  void finish(Turn turn, Answer answer) {
    over = true;
    tell(turn, answer);
  }

  /// Rolls the transaction back. The caller must have ensured that it cannot commit.
  void undo(Turn turn, Answer answer) {
    discard(turn, TxnOutcome.Cause.COORDINATOR, true);
    release(turn);
    finish(turn, answer);
  }

  /// Fails the attempt with a conflict and discards its intents. The session may restart.
  void lose(Turn turn, Conflict conflict) {
    if (conflict.kind() == Conflict.Kind.DEADLOCK) {
      giveUp(turn, conflict);
      return;
    }
    discard(turn, TxnOutcome.Cause.COORDINATOR, false);
    lost(turn, conflict);
  }

  /// Releases all intents and locks of a deadlock victim before it may restart. Otherwise its next
  /// attempt could take the locks again before the waiters have acquired them.
  private void giveUp(Turn turn, Conflict conflict) {
    calls.cancelStatement();
    TxnRef txn = attempt.ref();
    if (txn == null) {
      lost(turn, conflict);
      return;
    }

    TxnOutcome aborted = new TxnOutcome.Aborted(TxnOutcome.Cause.COORDINATOR);
    resolveOwn(
        turn,
        txn,
        aborted,
        true,
        resolved ->
            release(
                resolved,
                released -> {
                  attempt.lockShards().clear();
                  lost(released, conflict);
                }));
  }

  private void lost(Turn turn, Conflict conflict) {
    if (attempt.restarts() >= config.restartsMax()) {
      release(turn);
      finish(turn, new Answer.Failed(Answer.Reason.CONFLICT, conflict.explain(), conflict));
    } else {
      attempt.doom(conflict);
      tell(turn, new Answer.MustRestart(conflict));
    }
  }

  /// Removes the attempt's intents in the background. The caller must have ensured that the attempt
  /// cannot commit. On shards without intents only locks are released, which needs no log entry.
  void discard(Turn turn, TxnOutcome.Cause cause, boolean ended) {
    TxnRef txn = attempt.ref();
    if (txn == null || !attempt.preparing()) {
      return;
    }
    if (attempt.writes().hasSpilled()) {
      resolveOwn(turn, txn, new TxnOutcome.Aborted(cause), ended, _ -> {});

      return;
    }
    List<Key> laid = attempt.mayHaveLaid();
    Set<ShardId> locked = new LinkedHashSet<>();
    attempt.writes().keys().forEach(key -> locked.add(routing.shardOf(key)));
    laid.forEach(key -> locked.remove(routing.shardOf(key)));
    for (ShardId shard : locked) {
      calls.send(turn, Calls.Scope.BACKGROUND, () -> shard, new Request.Release(txn), (_, _) -> {});
    }
    resolve(turn, txn, laid, new TxnOutcome.Aborted(cause), ended, _ -> {});
  }

  /// Resolves the intents of a committed attempt, then removes its transaction record.
  void settle(Turn turn, TxnRef txn, TxnOutcome.Committed committed) {
    // A one-phase commit and intent resolution also release the locks on their shard.
    if (!attempt.writes().hasSpilled()) {
      attempt.writes().keys().forEach(key -> attempt.lockShards().remove(routing.shardOf(key)));
    }
    if (!attempt.preparing()) {
      return;
    }
    resolveOwn(
        turn,
        txn,
        committed,
        true,
        next ->
            calls.send(
                next,
                Calls.Scope.BACKGROUND,
                () -> routing.shardOf(txn.anchor()),
                new Request.Forget(txn),
                (_, _) -> {}));
  }

  /// Resolves the intents that the attempt may have, in the background.
  private void resolveOwn(Turn turn, TxnRef txn, TxnOutcome outcome, boolean ended, Resolved done) {
    if (!attempt.writes().hasSpilled()) {
      resolve(
          turn, txn, attempt.preparing() ? attempt.mayHaveLaid() : List.of(), outcome, ended, done);
      return;
    }
    WriteBatches prepared = attempt.takePrepared();
    if (prepared == null) {
      done.all(turn);
      return;
    }
    if (outcome instanceof TxnOutcome.Aborted(TxnOutcome.Cause cause)) {
      // Removing the intents takes long. Meanwhile the abort record lets other transactions ignore
      // them.
      calls.send(
          turn,
          Calls.Scope.BACKGROUND,
          () -> routing.shardOf(txn.anchor()),
          new Request.Abort(txn, cause),
          (_, _) -> {});
    }
    new BatchedResolution(this, prepared, txn, outcome, ended, done).proceed(turn);
  }

  /// Resolves intents in the background. A key may be listed twice, for example if a read met its
  /// intent in two spans.
  void resolve(
      Turn turn, TxnRef txn, List<Key> keys, TxnOutcome outcome, boolean ended, Resolved done) {
    List<List<Key>> pieces = new ArrayList<>();
    for (List<Key> all :
        Pieces.byShard(routing, List.copyOf(new LinkedHashSet<>(keys)), key -> key)) {
      pieces.addAll(Pieces.of(all, Pieces::size, config.pieceBytesMax(), config.pieceKeysMax()));
    }
    Set<List<Key>> open = new HashSet<>(pieces);
    for (List<Key> piece : pieces) {
      resolve(turn, new Request.Resolve(txn, piece, outcome, ended), open, done);
    }
    if (pieces.isEmpty()) {
      done.all(turn);
    }
  }

  private void resolve(Turn turn, Request.Resolve request, Set<List<Key>> open, Resolved done) {
    List<Key> piece = request.keys();
    calls.send(
        turn,
        Calls.Scope.BACKGROUND,
        () -> routing.shardOf(piece.getFirst()),
        request,
        new Calls.Reaction() {
          @Override
          public void answered(Turn next, Response response) {
            open.remove(piece);
            if (open.isEmpty()) {
              done.all(next);
            }
          }

          @Override
          public boolean again(Turn next) {
            Collection<List<Key>> parts = Pieces.byShard(routing, piece, key -> key);
            if (parts.size() == 1) {
              return true;
            }
            // The keys are now on several shards.
            open.remove(piece);
            open.addAll(parts);
            parts.forEach(part ->
                resolve(
                    next,
                    new Request.Resolve(request.txn(), part, request.outcome(), request.over()),
                    open,
                    done));
            return false;
          }
        });
  }

  /// Adds the shards to which locks have moved with their tokens.
  void followMovedLocks() {
    if (routing.ringEpoch() != locksEpoch) {
      attempt.locks().forEach((key, _) -> attempt.lockShards().add(routing.shardOf(key)));
      attempt.speculative().keys().forEach(key -> attempt.lockShards().add(routing.shardOf(key)));
      // A running command may still add locks that were granted before the move.
      locksEpoch = busy ? locksEpoch : routing.ringEpoch();
    }
  }

  /// Releases the prefetched locks that no command has claimed, in the background.
  void releaseSpeculative(Turn turn) {
    if (!attempt.speculative().isEmpty()) {
      new UnlockTask(this, Calls.Scope.BACKGROUND, _ -> {})
          .start(turn, attempt.speculative().drain(attempt.locks()));
    }
  }

  /// Releases all locks, in the background.
  void release(Turn turn) {
    release(turn, _ -> {});
  }

  private void release(Turn turn, Resolved done) {
    followMovedLocks();
    TxnRef txn = attempt.ref();
    Set<ShardId> open = new HashSet<>(attempt.lockShards());
    if (txn == null || open.isEmpty()) {
      done.all(turn);
      return;
    }
    long epoch = routing.ringEpoch();
    for (ShardId shard : attempt.lockShards()) {
      calls.send(
          turn,
          Calls.Scope.BACKGROUND,
          () -> shard,
          new Request.Release(txn),
          (next, _) -> {
            open.remove(shard);
            if (!open.isEmpty()) {
              return;
            }
            if (routing.fencesByEpoch() && routing.ringEpoch() != epoch) {
              // Some locks may have moved to another shard before the release arrived.
              release(next, done);
            } else {
              done.all(next);
            }
          });
    }
  }

  /// Returns the writes by shard, in chunks that each fit in one message and one log entry.
  List<List<Write>> writePieces() {
    return pieces(attempt.writes().all());
  }

  /// Splits the given writes into chunks by shard.
  List<List<Write>> pieces(Iterator<BufferedWrite> some) {
    List<List<Write>> pieces = new ArrayList<>();
    // Each intent contains the anchor, so its size counts for every write.
    TxnRef txn = attempt.ref();
    long anchor = txn == null ? 0 : Pieces.size(txn.anchor());
    for (List<Write> writes : attempt.byShard(some, routing).values()) {
      pieces.addAll(
          Pieces.of(
              writes,
              write -> anchor + Pieces.size(write),
              config.pieceBytesMax(),
              config.pieceKeysMax()));
    }
    return pieces;
  }

  /// Returns the writes to send with the commit request: those on the anchor's shard, if they form
  /// a single chunk.
  List<Write> alongWithDecision(TxnRef txn, List<List<Write>> pieces) {
    if (!routing.writesWithDecision()) {
      return List.of();
    }
    ShardId anchor = routing.shardOf(txn.anchor());
    List<List<Write>> there =
        pieces.stream()
            .filter(piece -> routing.shardOf(piece.getFirst().key()).equals(anchor))
            .toList();
    return there.size() == 1 ? there.getFirst() : List.of();
  }

  List<TxnRef> waitsFor() {
    return waitsFor;
  }

  void waitsFor(List<TxnRef> others) {
    waitsFor = List.copyOf(others);
  }

  @Nullable Key waitsOn() {
    return waitsOn;
  }

  void waitsOn(Key key) {
    waitsOn = key;
  }
}
