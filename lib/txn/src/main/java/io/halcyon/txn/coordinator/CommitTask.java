package io.halcyon.txn.coordinator;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.lock.Blocker;
import io.halcyon.txn.participant.PushResult;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Request.Check;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Write;
import io.halcyon.txn.spill.BufferedWrite;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Commits a transaction, in one phase if possible and otherwise in two.
///
/// | phase | response | next |
/// |---|---|---|
/// | one phase (all on the anchor's shard) | `Ended` committed | return the result |
/// | one phase | `MustMove` (reads on other shards, or timestamp too high) | prepare |
/// | one phase or decide, after a ring change separated the writes | `NotDecided` | prepare |
/// | prepare (all shards but the anchor's) | `Prepared` from all, at p | refresh up to the greatest p |
/// | prepare of spilled writes (all shards) | `Prepared` for half of those sent | read and send more |
/// | refresh | `Done` from all | decide |
/// | refresh, beyond an assumption's timestamp | | validate the assumption too |
/// | decide | past the commit deadline | abandon |
/// | decide | `MustMove` | refresh up to that timestamp, which the anchor has reserved |
/// | decide, with the writes on the anchor's shard | `Ended` committed | return the result; resolve intents in the background |
/// | no writes, verifying locks | `Done` from all | return the result |
/// | any | `Changed`, `WriteConflict`, `LockLost`, deadlock | abandon |
/// | abandon, no lock is known to be lost | | verify the locks first |
/// | abandon, a commit may still happen | | record an abort at the anchor; the attempt fails |
/// | abandon otherwise | | the attempt fails |
/// | any | `Ended` aborted | the attempt fails |
/// | any, client gone | `Waiting` | record an abort if a commit may still happen; roll back |
final class CommitTask {
  /// The number of moves that go exactly to the anchor's reserved timestamp.
  private static final int EXACT_MOVES = 3;

  private static final int SHARDS_PER_BATCH = 3;
  private static final int BATCHES_PER_STEP_MAX = 4;

  private final CoordinatorContext context;
  private final Pusher pusher;
  private final Refresher refresher;
  private final TxnCommand.Commit commit;
  private final CommitChecks checks;
  private final CommitFinalizer finalizer;
  private int pendingChunks;
  private long commitTimestamp;
  // The writes that are sent with the commit request and stored in its log entry.
  private List<Write> writesWithCommit = List.of();
  // The spilled writes that are not sent yet. More are sent when `refillAt` or fewer chunks are
  // pending.
  private @Nullable WriteBatches unsent;
  private int refillAt;
  private int moves;
  private boolean clientAbandoned;
  // Whether a prepare was retried, so that a duplicate may still arrive.
  private boolean mayHaveDuplicates;
  private long routingVersion;

  CommitTask(
      CoordinatorContext context, Pusher pusher, Refresher refresher, TxnCommand.Commit commit) {
    this.context = context;
    this.pusher = pusher;
    this.refresher = refresher;
    this.commit = commit;
    this.checks = new CommitChecks(context, commit);
    this.finalizer = new CommitFinalizer(context, refresher, commit);
  }

  void start(CoordinatorStep step) {
    Attempt attempt = context.attempt();
    Key first = attempt.writes().first();
    TxnRef txn = first == null ? attempt.ref() : attempt.ensureAnchor(first);
    if (txn != null && attempt.superseded()) {
      // The request only fetches the result of the attempt that committed.
      commitOnePhase(step, txn, List.of(), attempt.readAt(), List.of());
      return;
    }
    boolean unverified =
        attempt.locks().count() > 0 || (txn != null && refresher.defersLockedRows());
    if (attempt.writes().isEmpty() && unverified) {
      refresher.verifyLocks(step, unlessChanged(next -> onLocksVerified(next, txn)));
    } else {
      onLocksVerified(step, txn);
    }
  }

  private Refresher.RefreshCallback unlessChanged(Continuation then) {
    return new Refresher.RefreshCallback() {
      @Override
      public void onUnchanged(CoordinatorStep next) {
        then.run(next);
      }

      @Override
      public void onChanged(CoordinatorStep next, Conflict conflict) {
        finalizer.abandon(next, conflict);
      }
    };
  }

  /// Continues when the locks are verified, or will be verified together with the writes.
  private void onLocksVerified(CoordinatorStep step, @Nullable TxnRef txn) {
    Attempt attempt = context.attempt();
    if (txn == null || (attempt.writes().isEmpty() && !commit.remember())) {
      // A read-only transaction commits at its snapshot and needs no transaction record.
      context.releaseLocks(step);
      context.finish(step, new TxnResult.Committed(attempt.readAt(), commit.answer()));
      return;
    }
    checks.coverLocks();
    begin(step, txn);
  }

  private void begin(CoordinatorStep step, TxnRef txn) {
    Attempt attempt = context.attempt();
    routingVersion = context.routing().version();
    if (attempt.writes().hasSpilled() && !attempt.mayStillCommit()) {
      unsent = attempt.writes().batches();
      prepare(step, txn, List.of());
      return;
    }
    List<List<Write>> chunks = context.writeChunks();
    ShardId anchor = context.routing().shardOf(txn.anchor());
    boolean local =
        chunks.isEmpty()
            || (chunks.size() == 1
                && context.routing().shardOf(chunks.getFirst().getFirst().key()).equals(anchor));
    if (local && checks.fitInOneRequest(anchor)) {
      List<Write> writes = chunks.isEmpty() ? List.of() : chunks.getFirst();
      commitOnePhase(
          step,
          txn,
          writes,
          writes.isEmpty() ? attempt.readAt() : checks.minTimestamp(),
          List.of());
    } else if (attempt.mayStillCommit() && local) {
      // Only reads or locks have moved. All writes are sent with the commit, so none gets an
      // intent.
      prepare(step, txn, chunks);
    } else if (attempt.mayStillCommit()) {
      // A one-phase commit may have succeeded before the keys were separated. Intents would then
      // write them twice.
      finalizer.abandon(step, Conflict.of(Conflict.Kind.ABORTED_BY_OTHER, null, null, 0));
    } else {
      prepare(step, txn, chunks);
    }
  }

  private void commitOnePhase(
      CoordinatorStep step, TxnRef txn, List<Write> writes, long atLeast, List<PushResult> known) {
    ShardId anchor = context.routing().shardOf(txn.anchor());
    Map<ShardId, List<Check>> unchanged = checks.byShard();
    // Without writes the transaction commits at its snapshot, and only its response is stored.
    List<Check> here = writes.isEmpty() ? List.of() : unchanged.getOrDefault(anchor, List.of());
    boolean mayMove = writes.isEmpty() || unchanged.size() == (here.isEmpty() ? 0 : 1);
    Request.CommitOnePhase request =
        new Request.CommitOnePhase(
            txn, writes, here, atLeast, mayMove, commit.answer(), known, checks.notAfter());
    context.attempt().onCommitRequested(!known.isEmpty());
    context.attempt().lockShards().add(anchor);
    sendDecision(
        step,
        txn,
        request,
        (next, response) -> {
          if (response instanceof Response.MustMove move) {
            commitTimestamp = move.least();
            prepare(next, txn, context.writeChunks());
          } else if (response instanceof Response.Waiting waiting) {
            waitForLock(
                next, txn, waiting, then -> commitOnePhase(then, txn, writes, atLeast, known));
          } else if (response instanceof Response.Blocked blocked) {
            pusher.push(
                next,
                blocked,
                (then, pushResults) -> {
                  List<PushResult> all = new ArrayList<>(known);
                  all.addAll(pushResults);
                  commitOnePhase(then, txn, writes, mayMove ? blocked.readAt() : atLeast, all);
                });
          } else if (!finalizer.failIfConflict(next, response)) {
            throw UnexpectedResponse.error(Request.CommitOnePhase.class, response);
          }
        });
  }

  /// Sends a request that may commit the transaction to the anchor.
  private void sendDecision(
      CoordinatorStep step,
      TxnRef txn,
      Request request,
      PendingRequests.ResponseHandler otherwise) {
    context
        .requests()
        .send(
            step,
            PendingRequests.Scope.COMMAND,
            () -> context.routing().shardOf(txn.anchor()),
            request,
            new PendingRequests.ResponseHandler() {
              @Override
              public void answered(CoordinatorStep next, Response response) {
                if (!(response instanceof Response.Waiting)) {
                  pusher.clearWaitEdges(next);
                }
                if (response instanceof Response.Ended ended) {
                  finalizer.conclude(next, ended);
                } else if (response instanceof Response.TooOld) {
                  finalizer.onTooOld(next, txn);
                } else {
                  otherwise.answered(next, response);
                }
              }

              @Override
              public boolean retryAfterFailure(CoordinatorStep next) {
                finalizer.markResponseMissed();
                if (isSeparatedFromAnchor(txn, request)) {
                  fallBackToTwoPhases(next, txn);
                  return false;
                }
                if (request instanceof Request.Commit
                    || context.routing().version() == routingVersion) {
                  return true;
                }
                // Keys that were on one shard may now be on several. If the transaction has
                // committed, the anchor's current shard reports that.
                begin(next, txn);
                return false;
              }
            });
  }

  /// Returns whether a ring change has separated a write of the commit request from its anchor.
  private boolean isSeparatedFromAnchor(TxnRef txn, Request decision) {
    ShardId anchor = context.routing().shardOf(txn.anchor());
    return Lists.any(
        decision instanceof Request.CommitOnePhase whole ? whole.writes() : writesWithCommit,
        write -> !context.routing().shardOf(write.key()).equals(anchor));
  }

  /// Falls back to two phases, unless the transaction was decided before the keys were separated.
  /// Shards now reject duplicates of the commit request, so the anchor's status is final.
  private void fallBackToTwoPhases(CoordinatorStep step, TxnRef txn) {
    context
        .requests()
        .send(
            step,
            PendingRequests.Scope.COMMAND,
            () -> context.routing().shardOf(txn.anchor()),
            new Request.Status(txn),
            (next, response) -> {
              if (response instanceof Response.Ended ended) {
                finalizer.conclude(next, ended);
              } else if (response instanceof Response.TooOld) {
                finalizer.onTooOld(next, txn);
              } else if (response instanceof Response.NotDecided) {
                mayHaveDuplicates = true;
                context.attempt().intents().markMayHaveIntent(writesWithCommit);
                prepare(next, txn, context.writeChunks());
              } else {
                throw UnexpectedResponse.error(Request.Status.class, response);
              }
            });
  }

  private void prepare(CoordinatorStep step, TxnRef txn, List<List<Write>> chunks) {
    // After the fallback some keys have intents, which only a prepare takes into account.
    boolean again = context.attempt().intents().isPreparing();
    context.attempt().intents().markPreparing();
    commitTimestamp = Math.max(commitTimestamp, checks.lowerBound());
    chunks.forEach(chunk ->
        context.attempt().lockShards().add(context.routing().shardOf(chunk.getFirst().key())));
    writesWithCommit = again ? List.of() : context.writesWithCommit(txn, chunks);
    context.attempt().intents().markWithoutIntent(writesWithCommit);
    finalizer.onWritesPending(writesWithCommit);
    List<List<Write>> prepared = new ArrayList<>(chunks);
    prepared.remove(writesWithCommit);
    if (!again && isLarge(prepared)) {
      context.attempt().intents().useBatches(context.routing());
      prepared = context.merged(prepared);
    }
    pendingChunks = prepared.size();
    prepared.forEach(chunk -> prepareOne(step, txn, chunk));
    proceed(step, txn);
  }

  /// Returns whether the writes have spilled, or some shard is to prepare many of them.
  private boolean isLarge(List<List<Write>> chunks) {
    Map<ShardId, Integer> keys = new HashMap<>();
    for (List<Write> chunk : chunks) {
      ShardId shard = context.routing().shardOf(chunk.getFirst().key());
      if (keys.merge(shard, chunk.size(), Integer::sum) >= context.config().batchKeysMin()) {
        return true;
      }
    }
    return context.attempt().writes().hasSpilled();
  }

  /// Sends more spilled writes if few are pending, or refreshes if all writes are prepared.
  private void proceed(CoordinatorStep step, TxnRef txn) {
    if (unsent != null && pendingChunks <= refillAt && unsent.hasNext()) {
      List<BufferedWrite> batch = unsent.next(batchesPerStep());
      context.attempt().intents().markPreparedUpTo(batch.getLast().key());
      List<List<Write>> chunks = context.chunks(batch.iterator());
      pendingChunks += chunks.size();
      refillAt = chunks.size() / 2;
      for (List<Write> chunk : chunks) {
        context.attempt().lockShards().add(context.routing().shardOf(chunk.getFirst().key()));
        prepareOne(step, txn, chunk);
      }
    } else if (pendingChunks == 0) {
      refresh(step, txn);
    }
  }

  /// Returns how many batches of spilled writes to read at once, so that each shard's part of them
  /// makes a large prepare.
  private int batchesPerStep() {
    return Math.clamp(
        Math.ceilDiv(context.routing().shards().size(), SHARDS_PER_BATCH), 1, BATCHES_PER_STEP_MAX);
  }

  private void prepareOne(CoordinatorStep step, TxnRef txn, List<Write> chunk) {
    BatchedShards batched = context.attempt().intents().batchedShards();
    finalizer.onWritesPending(chunk);
    context
        .requests()
        .send(
            step,
            PendingRequests.Scope.COMMAND,
            () -> {
              ShardId shard = context.routing().shardOf(chunk.getFirst().key());
              if (batched != null) {
                batched.add(shard);
              }
              return shard;
            },
            new Request.Prepare(txn, chunk, context.attempt().readAt(), batched != null),
            new PendingRequests.ResponseHandler() {
              @Override
              public void answered(CoordinatorStep next, Response response) {
                onPrepareResponse(next, txn, chunk, response);
              }

              @Override
              public boolean retryAfterFailure(CoordinatorStep next) {
                mayHaveDuplicates = true;
                return !resendIfSplit(next, txn, chunk);
              }
            });
  }

  /// Splits and resends a chunk whose keys are now on several shards; returns whether it did.
  private boolean resendIfSplit(CoordinatorStep step, TxnRef txn, List<Write> chunk) {
    Collection<List<Write>> parts = RequestChunker.byShard(context.routing(), chunk, Write::key);
    parts.forEach(part ->
        context.attempt().lockShards().add(context.routing().shardOf(part.getFirst().key())));
    if (parts.size() == 1) {
      return false;
    }
    finalizer.onWritesSettled(chunk);
    pendingChunks += parts.size() - 1;
    parts.forEach(part -> prepareOne(step, txn, part));
    return true;
  }

  private void onPrepareResponse(
      CoordinatorStep step, TxnRef txn, List<Write> chunk, Response response) {
    if (!(response instanceof Response.Waiting)) {
      pusher.clearWaitEdges(step);
    }
    if (response instanceof Response.Prepared prepared) {
      commitTimestamp = Math.max(commitTimestamp, prepared.at());
      finalizer.onWritesSettled(chunk);
      pendingChunks--;
      proceed(step, txn);
    } else if (response instanceof Response.Waiting waiting) {
      waitForLock(step, txn, waiting, next -> prepareOne(next, txn, chunk));
    } else if (response instanceof Response.Ended ended) {
      finalizer.conclude(step, ended);
    } else if (response instanceof Response.TooOld) {
      finalizer.onTooOld(step, txn);
    } else {
      if (!mayHaveDuplicates) {
        context.attempt().intents().markWithoutIntent(chunk);
      }
      if (!finalizer.failIfConflict(step, response)) {
        throw UnexpectedResponse.error(Request.Prepare.class, response);
      }
    }
  }

  /// A callback that continues the commit.
  private interface Continuation {
    void run(CoordinatorStep step);
  }

  private void waitForLock(
      CoordinatorStep step, TxnRef txn, Response.Waiting waiting, Continuation again) {
    if (clientAbandoned) {
      finalizer.rollBack(step);
      return;
    }
    long timeout = context.lockTimeoutMillis();
    if (timeout > 0 && waiting.waitedMillis() >= timeout) {
      TxnRef other = waiting.blockers().stream().findFirst().map(Blocker::txn).orElse(null);
      finalizer.abandon(
          step,
          new Conflict(
              Conflict.Kind.LOCK_TIMEOUT, other, waiting.key(), 0, waiting.waitedMillis()));
      return;
    }
    pusher.checkDeadlock(
        step,
        txn,
        waiting,
        new Pusher.DeadlockCheckCallback() {
          @Override
          public void onRetry(CoordinatorStep next) {
            again.run(next);
          }

          @Override
          public void onConflict(CoordinatorStep next, Conflict conflict) {
            finalizer.abandon(next, conflict);
          }
        });
  }

  private void refresh(CoordinatorStep step, TxnRef txn) {
    checks.raiseTimestamp(commitTimestamp);
    refresher.refresh(step, commitTimestamp, unlessChanged(next -> decide(next, txn, true)));
  }

  /// @param altered whether this commit request differs from the previous one
  private void decide(CoordinatorStep step, TxnRef txn, boolean altered) {
    if (commitTimestamp > commit.notAfter()) {
      finalizer.abandon(step, Conflict.of(Conflict.Kind.TOO_LATE, null, null, commitTimestamp));
      return;
    }
    context.attempt().onCommitRequested(altered);
    sendDecision(
        step,
        txn,
        new Request.Commit(
            txn,
            commitTimestamp,
            checks.maxTimestamp(commitTimestamp),
            commit.answer(),
            writesWithCommit),
        (next, response) -> {
          if (response instanceof Response.Waiting waiting) {
            waitForLock(next, txn, waiting, then -> decide(then, txn, false));
            return;
          }
          if (finalizer.failIfConflict(next, response)) {
            return;
          }
          if (!(response instanceof Response.MustMove move)) {
            throw UnexpectedResponse.error(Request.Commit.class, response);
          }
          moves++;
          if (moves > context.config().movesMax()) {
            finalizer.abandon(next, Conflict.of(Conflict.Kind.PUSHED, null, null, move.least()));
            return;
          }
          commitTimestamp = Math.max(commitTimestamp, move.least()) + margin();
          refresh(next, txn);
        });
  }

  /// Returns how far to go beyond the timestamp that the anchor asks for. A new leader has lost the
  /// reservation, so readers may keep pushing during the refresh.
  private long margin() {
    return moves <= EXACT_MOVES ? 0 : HlcTimestamp.packMillis(1L << Math.min(moves - 1, 6));
  }

  /// Records that the client no longer waits for the result; see {@link Input.ClientAbandoned}.
  void onClientAbandoned(CoordinatorStep step) {
    if (!clientAbandoned && !context.waitsFor().isEmpty()) {
      finalizer.rollBack(step);
    }
    clientAbandoned = true;
  }

  /// Handles a timeout after a commit request was sent.
  void finishAmbiguous(CoordinatorStep step, TxnRef txn) {
    finalizer.finishAmbiguous(step, txn);
  }
}
