package io.halcyon.txn.coordinator;

import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.coordinator.TxnCommand.Lock.Purpose;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Executes the commands that its {@link Coordinator} has admitted: at once, or by starting the
/// task that sends their requests.
final class CommandExecutor {
  /// Locks are not spilled to disk, either here or at the leaders.
  private static final int LOCKS_MAX = 2_000_000;

  private final CoordinatorContext context;
  private final Pusher pusher;
  private final Refresher refresher;

  CommandExecutor(CoordinatorContext context, Pusher pusher) {
    this.context = context;
    this.pusher = pusher;
    this.refresher = new Refresher(context, pusher);
  }

  /// Starts a command, which returns its result in this step or in a later one.
  void execute(CoordinatorStep step, TxnCommand command) {
    Attempt attempt = context.attempt();
    switch (command) {
      case TxnCommand.Get get -> get(step, get);
      case TxnCommand.Scan scan -> {
        newSnapshot();
        new ReadTask(context, pusher).scan(step, scan);
      }
      case TxnCommand.Ranges ranges -> {
        newSnapshot();
        new ReadTask(context, pusher).ranges(step, ranges);
      }
      case TxnCommand.Lock lock when attempt.superseded() -> {
        newSnapshot();
        new ReadTask(context, pusher).readInsteadOfLock(step, lock);
      }
      case TxnCommand.Lock _ when attempt.lockCount() >= LOCKS_MAX -> {
        String why = "a transaction may lock " + LOCKS_MAX + " keys; split it";
        context.rollBack(step, new TxnResult.Failed(TxnResult.Reason.TOO_LARGE, why, null));
      }
      case TxnCommand.Lock lock ->
          new LockTask(
                  context,
                  pusher,
                  refresher,
                  lock,
                  true,
                  (next, rows, skipped, reinserted) ->
                      context.returnResult(
                          next,
                          new TxnResult.Locked(
                              attempt.readAt(), List.copyOf(rows.values()), skipped, reinserted)))
              .start(step);
      case TxnCommand.LockFirst first -> lockFirst(step, first);
      case TxnCommand.Prefetch prefetch -> new PrefetchTask(context).start(step, prefetch);
      case TxnCommand.EndPrefetch _ -> {
        context.releaseSpeculative(step);
        context.returnResult(step, new TxnResult.Done());
      }
      case TxnCommand.LockRemoved removed -> {
        RemovalLocks.send(step, context, removed.keys());
        context.returnResult(step, new TxnResult.Done());
      }
      case TxnCommand.Put put -> put(step, put);
      case TxnCommand.AssumeAbsent presume -> {
        attempt.assumeAbsent(presume.keys());
        context.returnResult(step, new TxnResult.Done());
      }
      case TxnCommand.Patch patch -> {
        attempt.patch(patch.key());
        put(step, new TxnCommand.Put(patch.key(), patch.patch(), false, patch.patch() != null));
      }
      case TxnCommand.NewSnapshot _ -> {
        attempt.snapshot().begin();
        context.returnResult(step, new TxnResult.Done());
      }
      case TxnCommand.SwapSnapshot swap ->
          context.returnResult(
              step, new TxnResult.Rows(attempt.snapshot().swap(swap.to()), List.of(), false));
      case TxnCommand.Advance advance -> advance(step, advance.to());
      case TxnCommand.EndSnapshot _ -> {
        attempt.snapshot().end();
        context.returnResult(step, new TxnResult.Done());
      }
      case TxnCommand.KeepAlive _ -> context.returnResult(step, new TxnResult.Done());
      case TxnCommand.CheckReads check -> refresher.checkReads(step, check.upTo());
      case TxnCommand.VerifyLocks _ ->
          refresher.findLostLocks(
              step, _ -> false, next -> context.returnResult(next, new TxnResult.Done()));
      case TxnCommand.Savepoint savepoint -> {
        attempt.writes().savepoint(savepoint.name());
        attempt.locks().savepoint();
        context.returnResult(step, new TxnResult.Done());
      }
      case TxnCommand.RollbackTo back -> rollbackTo(step, back);
      case TxnCommand.ReleaseSavepoint release -> releaseSavepoint(step, release.name());
      case TxnCommand.Commit commit -> {
        context.releaseSpeculative(step);
        CommitTask task = new CommitTask(context, pusher, refresher, commit);
        context.beginCommit(task);
        task.start(step);
      }
      case TxnCommand.Rollback _ -> {
        context.rollBack(step, new TxnResult.RolledBack());
      }
      case TxnCommand.Restart _ when attempt.isTooOld() -> context.rollBackTooOld(step);
      case TxnCommand.Restart restart -> {
        context.releaseSpeculative(step);
        if (attempt.superseded()) {
          context.releaseLocks(step);
          attempt.onLocksReleased();
        }
        context.restart(restart.replay());
        context.returnResult(step, new TxnResult.Done());
      }
    }
  }

  private void lockFirst(CoordinatorStep step, TxnCommand.LockFirst first) {
    Attempt attempt = context.attempt();
    Key key = first.key();
    // A row that is locked at a later time may not exist at the snapshot. A speculative lock has
    // the timestamp of an earlier statement.
    if (attempt.isolation() != Isolation.READ_COMMITTED
        || attempt.readAt() != 0
        || attempt.speculative().contains(key)
        || attempt.writes().contains(key)
        || attempt.superseded()
        || attempt.lockCount() >= LOCKS_MAX) {
      context.returnResult(step, new TxnResult.Done());
      return;
    }
    Purpose purpose = first.removes() ? Purpose.REMOVAL : Purpose.ROWS;
    new LockTask(
            context,
            pusher,
            refresher,
            new TxnCommand.Lock(List.of(key), first.mode(), WaitPolicy.SKIP_LOCKED, purpose),
            true,
            (next, _, _, _) -> context.returnResult(next, new TxnResult.Done()))
        .beginningSnapshot()
        .start(step);
  }

  private void rollbackTo(CoordinatorStep step, TxnCommand.RollbackTo back) {
    Attempt attempt = context.attempt();
    context.releaseSpeculative(step);
    attempt.deletedSpans().clear();
    int depth = attempt.writes().depthOf(back.name());
    if (!attempt.writes().rollbackTo(back.name())) {
      noSuchSavepoint(step, back.name());
    } else if (back.unlocks()) {
      Map<Key, @Nullable LockMode> kept = attempt.locks().rollbackTo(depth);
      kept.forEach((key, mode) -> {
        attempt.rows().onUnlocked(key);
        attempt.lockedForRemoval().remove(key);
        if (mode == null || mode == LockMode.KEY_SHARED) {
          attempt.onUnlocked(key);
        }
      });
      new UnlockTask(
              context,
              PendingRequests.Scope.COMMAND,
              next -> context.returnResult(next, new TxnResult.Done()))
          .start(step, kept);
    } else {
      attempt.locks().release(depth + 1);
      context.returnResult(step, new TxnResult.Done());
    }
  }

  private void releaseSavepoint(CoordinatorStep step, String name) {
    int depth = context.attempt().writes().depthOf(name);
    if (context.attempt().writes().release(name)) {
      context.attempt().locks().release(depth);
      context.returnResult(step, new TxnResult.Done());
    } else {
      noSuchSavepoint(step, name);
    }
  }

  private void noSuchSavepoint(CoordinatorStep step, String name) {
    String why = "savepoint \"" + name + "\" does not exist";
    context.returnResult(step, new TxnResult.Failed(TxnResult.Reason.INVALID, why, null));
  }

  /// Under `READ_COMMITTED`, gives the command its own snapshot unless reads share one.
  private void newSnapshot() {
    if (context.attempt().isolation() == Isolation.READ_COMMITTED
        && !context.attempt().snapshot().isShared()) {
      context.attempt().snapshot().moveTo(0);
    }
  }

  private void advance(CoordinatorStep step, long to) {
    Attempt attempt = context.attempt();
    attempt.snapshot().begin();
    boolean stays = attempt.isolation() == Isolation.SNAPSHOT && attempt.snapshot().hasRead();
    if (stays || attempt.readAt() == 0 || attempt.readAt() >= to) {
      context.returnResult(step, new TxnResult.Done());
    } else {
      refresher.advance(step, to, false, next -> context.returnResult(next, new TxnResult.Done()));
    }
  }

  private void get(CoordinatorStep step, TxnCommand.Get get) {
    newSnapshot();
    Attempt attempt = context.attempt();
    List<Key> contended =
        Lists.filter(
            get.keys(),
            key ->
                attempt.contended(key)
                    && attempt.writes().get(key) == null
                    && attempt.reads().lockedAt(key) == null);
    if (contended.isEmpty()
        || attempt.superseded()
        || attempt.isolation() == Isolation.READ_COMMITTED) {
      new ReadTask(context, pusher).get(step, get, Map.of());
      return;
    }
    // An earlier attempt wrote these keys and failed. Lock them to avoid the same conflict.
    TxnCommand.Lock lock = new TxnCommand.Lock(contended, LockMode.EXCLUSIVE, WaitPolicy.WAIT);
    new LockTask(
            context,
            pusher,
            refresher,
            lock,
            false,
            (next, rows, _, _) ->
                new ReadTask(context, pusher).get(next, get, new HashMap<Key, Row>(rows)))
        .start(step);
  }

  private void put(CoordinatorStep step, TxnCommand.Put put) {
    WriteBuffer writes = context.attempt().writes();
    context.attempt().write(put);
    CoordinatorConfig config = context.config();
    if (writes.count() <= config.writesMax() && writes.bytes() <= config.writeBytesMax()) {
      context.returnResult(step, new TxnResult.Done());
      return;
    }
    context.rollBack(
        step, new TxnResult.Failed(TxnResult.Reason.TOO_LARGE, config.describeWriteLimits(), null));
  }
}
