package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Write;
import io.halcyon.txn.spill.BufferedWrite;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The state and operations that a coordinator's tasks share: the attempt, the {@link
/// CoordinatorState}, the pending requests, cleanup, and returning results to the session.
final class CoordinatorContext {
  private static final int SMALL_CHUNK_DIVISOR = 4;

  /// A callback that runs when all intents are resolved, or all locks are released.
  interface CleanupCallback {
    void onComplete(CoordinatorStep step);
  }

  private final CoordinatorConfig config;
  private final Routing routing;
  private final Attempt attempt;
  // Chunks have the configured size divided by this.
  private int chunkDivisor = 1;
  private final PendingRequests requests;
  // The transactions that block this one; reported to the anchor for deadlock detection.
  private List<TxnRef> waitsFor = List.of();
  // The key that they block; meaningless while there are none.
  private @Nullable Key waitsOn;
  // The session's lock timeout; 0 for the configured one.
  private long lockTimeoutMillis;
  // The ring epoch for which the shards of all held locks are known.
  private long locksEpoch;
  private CoordinatorState state = CoordinatorState.Open.INSTANCE;

  CoordinatorContext(CoordinatorConfig config, Routing routing, Attempt attempt) {
    this.config = config;
    this.routing = routing;
    this.attempt = attempt;
    this.locksEpoch = routing.ringEpoch();
    this.requests = new PendingRequests(config.restMillis(), config.piecesAheadMax());
  }

  CoordinatorConfig config() {
    return config;
  }

  /// Returns the lock timeout; 0 for none.
  long lockTimeoutMillis() {
    return lockTimeoutMillis > 0 ? lockTimeoutMillis : config.lockTimeoutMillis();
  }

  void setLockTimeout(long millis) {
    lockTimeoutMillis = millis;
  }

  Routing routing() {
    return routing;
  }

  Attempt attempt() {
    return attempt;
  }

  PendingRequests requests() {
    return requests;
  }

  CoordinatorState state() {
    return state;
  }

  /// Returns whether a command is in progress.
  boolean isBusy() {
    return state.isBusy();
  }

  boolean hasEnded() {
    return state instanceof CoordinatorState.Ended;
  }

  /// Returns why the attempt cannot commit; null if it still can.
  @Nullable Conflict failure() {
    return state.failure();
  }

  void beginCommand() {
    state = state.beginCommand();
  }

  void beginCommit(CommitTask task) {
    state = state.beginCommit(task);
  }

  /// Marks the attempt as failed; the next command returns the conflict.
  void markFailed(Conflict conflict) {
    state = state.fail(conflict);
  }

  /// Begins a new attempt of the same request.
  ///
  /// @param replay see {@link TxnCommand.Restart}
  void restart(boolean replay) {
    state = state.restart();
    attempt.restart(replay);
  }

  /// Completes the command in progress with a result, unless the transaction's end has done so.
  void returnResult(CoordinatorStep step, TxnResult result) {
    if (!hasEnded()) {
      state = state.completeCommand();
      deliver(step, result);
    }
  }

  /// Ends the transaction, and completes the command in progress if there is one.
  void finish(CoordinatorStep step, TxnResult result) {
    boolean wasBusy = isBusy();
    state = state.end(CoordinatorState.Ended.NORMALLY);
    if (wasBusy) {
      deliver(step, result);
    }
  }

  private void deliver(CoordinatorStep step, TxnResult result) {
    waitsFor = List.of();
    requests.cancelCommand();
    step.add(new Effect.ReturnResult(result));
  }

  /// Rolls back a transaction whose session has been silent for too long.
  void rollBackIdle(CoordinatorStep step) {
    discardIntents(step, TxnOutcome.Cause.COORDINATOR, true);
    releaseLocks(step);
    state = state.end(CoordinatorState.Ended.WHILE_IDLE);
  }

  /// Rolls the transaction back. The caller must have ensured that it cannot commit.
  void rollBack(CoordinatorStep step, TxnResult result) {
    discardIntents(step, TxnOutcome.Cause.COORDINATOR, true);
    releaseLocks(step);
    finish(step, result);
  }

  /// Ends a transaction whose request has left the retry window.
  void rollBackTooOld(CoordinatorStep step) {
    String why = "the transaction is older than the retry window; it was not committed";
    rollBack(step, new TxnResult.Failed(TxnResult.Reason.TOO_OLD, why, null));
  }

  /// Fails the attempt with a conflict and discards its intents. The session may restart.
  void failAttempt(CoordinatorStep step, Conflict conflict) {
    if (conflict.kind() == Conflict.Kind.DEADLOCK || wouldKeepSomeLocks()) {
      releaseBeforeRestart(step, conflict);
      return;
    }
    discardIntents(step, TxnOutcome.Cause.COORDINATOR, false);
    reportConflict(step, conflict);
  }

  /// Returns whether a `READ_COMMITTED` attempt has prepared. Removing its intents releases its
  /// locks, except on shards that the next attempt's heartbeat reaches first. That attempt would
  /// then hold locks out of the order in which it requests them, and could deadlock.
  private boolean wouldKeepSomeLocks() {
    return attempt.isolation() == Isolation.READ_COMMITTED
        && attempt.intents().isPreparing()
        && !attempt.writes().hasSpilled();
  }

  /// Releases all intents and locks before the attempt may restart. Otherwise a deadlock victim
  /// could take the locks again before the waiters have acquired them.
  private void releaseBeforeRestart(CoordinatorStep step, Conflict conflict) {
    requests.cancelCommand();
    TxnRef txn = attempt.ref();
    if (txn == null) {
      reportConflict(step, conflict);
      return;
    }

    TxnOutcome aborted = new TxnOutcome.Aborted(TxnOutcome.Cause.COORDINATOR);
    resolveOwn(
        step,
        txn,
        aborted,
        true,
        resolved ->
            releaseLocks(
                resolved,
                released -> {
                  attempt.onLocksReleased();
                  reportConflict(released, conflict);
                }));
  }

  private void reportConflict(CoordinatorStep step, Conflict conflict) {
    if (attempt.restarts() >= config.restartsMax()) {
      releaseLocks(step);
      finish(step, new TxnResult.Failed(TxnResult.Reason.CONFLICT, conflict.explain(), conflict));
    } else {
      markFailed(conflict);
      returnResult(step, new TxnResult.MustRestart(conflict));
    }
  }

  /// Removes the attempt's intents in the background. The caller must have ensured that the attempt
  /// cannot commit. On shards without intents only locks are released, which needs no log entry.
  void discardIntents(CoordinatorStep step, TxnOutcome.Cause cause, boolean ended) {
    TxnRef txn = attempt.ref();
    if (txn == null || !attempt.intents().isPreparing()) {
      return;
    }
    if (!attempt.writes().hasSpilled()) {
      Set<ShardId> locked = new LinkedHashSet<>();
      attempt.writes().keys().forEach(key -> locked.add(routing.shardOf(key)));
      BatchedShards batched = attempt.intents().batchedShards();
      if (batched == null) {
        attempt.intents().keys().forEach(key -> locked.remove(routing.shardOf(key)));
      } else {
        batched.current().forEach(locked::remove);
      }
      for (ShardId shard : locked) {
        requests.send(
            step,
            PendingRequests.Scope.BACKGROUND,
            () -> shard,
            new Request.Release(txn),
            (_, _) -> {});
      }
    }
    resolveOwn(step, txn, new TxnOutcome.Aborted(cause), ended, _ -> {});
  }

  /// Resolves the intents of a committed attempt, then removes its transaction record.
  void resolveCommitted(CoordinatorStep step, TxnRef txn, TxnOutcome.Committed committed) {
    // A one-phase commit and intent resolution also release the locks on their shard.
    if (!attempt.writes().hasSpilled()) {
      attempt.writes().keys().forEach(key -> attempt.lockShards().remove(routing.shardOf(key)));
    }
    if (!attempt.intents().isPreparing()) {
      return;
    }
    resolveOwn(
        step,
        txn,
        committed,
        true,
        next ->
            requests.send(
                next,
                PendingRequests.Scope.BACKGROUND,
                () -> routing.shardOf(txn.anchor()),
                new Request.Forget(txn),
                (_, _) -> {}));
  }

  /// Resolves the intents that the attempt may have, in the background.
  private void resolveOwn(
      CoordinatorStep step, TxnRef txn, TxnOutcome outcome, boolean ended, CleanupCallback done) {
    BatchedShards batched = attempt.intents().batchedShards();
    if (batched != null) {
      new ShardResolution(this, batched, new Request.ResolveAll(txn, outcome), done).start(step);
      return;
    }
    new KeyResolution(this, txn, outcome, ended, done).start(step, attempt.intents().keys());
  }

  /// Adds the shards to which locks have moved with their tokens.
  void followMovedLocks() {
    if (routing.ringEpoch() != locksEpoch) {
      attempt.possiblyLockedKeys().forEach(key -> attempt.lockShards().add(routing.shardOf(key)));
      // A running command may still add locks that were granted before the move.
      locksEpoch = isBusy() ? locksEpoch : routing.ringEpoch();
    }
  }

  /// Releases the prefetched locks that no command has claimed, in the background.
  void releaseSpeculative(CoordinatorStep step) {
    if (!attempt.speculative().isEmpty()) {
      new UnlockTask(this, PendingRequests.Scope.BACKGROUND, _ -> {})
          .start(step, attempt.speculative().drain(attempt.locks()));
    }
  }

  /// Releases all locks, in the background.
  void releaseLocks(CoordinatorStep step) {
    releaseLocks(step, _ -> {});
  }

  private void releaseLocks(CoordinatorStep step, CleanupCallback done) {
    followMovedLocks();
    TxnRef txn = attempt.ref();
    Set<ShardId> open = new HashSet<>(attempt.lockShards());
    if (txn == null || open.isEmpty()) {
      done.onComplete(step);
      return;
    }
    long epoch = routing.ringEpoch();
    for (ShardId shard : attempt.lockShards()) {
      requests.send(
          step,
          PendingRequests.Scope.BACKGROUND,
          () -> shard,
          new Request.Release(txn),
          (next, _) -> {
            open.remove(shard);
            if (!open.isEmpty()) {
              return;
            }
            if (routing.ringEpoch() != epoch) {
              // Some locks may have moved to another shard before the release arrived.
              releaseLocks(next, done);
            } else {
              done.onComplete(next);
            }
          });
    }
  }

  /// Returns the writes by shard, in chunks that each fit in one message and one log entry.
  List<List<Write>> writeChunks() {
    return chunks(attempt.writes().all());
  }

  /// Splits the given writes into chunks by shard.
  List<List<Write>> chunks(Iterator<BufferedWrite> some) {
    return split(attempt.byShard(some, routing).values());
  }

  /// Merges chunks up to the size that intent batches allow.
  List<List<Write>> merged(List<List<Write>> chunks) {
    Map<ShardId, List<Write>> byShard = new LinkedHashMap<>();
    for (List<Write> chunk : chunks) {
      byShard
          .computeIfAbsent(routing.shardOf(chunk.getFirst().key()), _ -> new ArrayList<>())
          .addAll(chunk);
    }
    return split(byShard.values());
  }

  private List<List<Write>> split(Collection<List<Write>> byShard) {
    boolean large = attempt.intents().batchedShards() != null && chunkDivisor == 1;
    int keysMax = large ? config.batchedKeysMax() : chunkKeysMax();
    List<List<Write>> chunks = new ArrayList<>();
    // Each intent contains the anchor, so its size counts for every write.
    TxnRef txn = attempt.ref();
    long anchor = txn == null ? 0 : RequestChunker.size(txn.anchor());
    for (List<Write> writes : byShard) {
      chunks.addAll(
          RequestChunker.split(
              writes, write -> anchor + RequestChunker.size(write), chunkBytesMax(), keysMax));
    }
    return chunks;
  }

  void useSmallChunks() {
    chunkDivisor = SMALL_CHUNK_DIVISOR;
  }

  long chunkBytesMax() {
    return Math.ceilDiv(config.pieceBytesMax(), chunkDivisor);
  }

  int chunkKeysMax() {
    return Math.ceilDiv(config.pieceKeysMax(), chunkDivisor);
  }

  /// Returns the writes to send with the commit request: those on the anchor's shard, if they form
  /// a single chunk.
  List<Write> writesWithCommit(TxnRef txn, List<List<Write>> chunks) {
    ShardId anchor = routing.shardOf(txn.anchor());
    List<List<Write>> there =
        chunks.stream()
            .filter(chunk -> routing.shardOf(chunk.getFirst().key()).equals(anchor))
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
