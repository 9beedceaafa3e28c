package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.participant.PushResult;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Request.Check;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Validates that a transaction's reads and locked keys are unchanged up to a later timestamp.
final class Refresher {
  /// Receives the result of a refresh.
  interface RefreshCallback {
    void onUnchanged(CoordinatorStep step);

    void onChanged(CoordinatorStep step, Conflict conflict);
  }

  /// The maximum number of checks in one message.
  private static final int CHECKS_MAX = 4_096;

  private final CoordinatorContext context;
  private final Pusher pusher;

  Refresher(CoordinatorContext context, Pusher pusher) {
    this.context = context;
    this.pusher = pusher;
  }

  /// Refreshes for a commit. Written keys are validated by their writes, and the other locks are
  /// verified.
  void refresh(CoordinatorStep step, long upTo, RefreshCallback then) {
    refresh(
        step, upTo, () -> context.attempt().commitChecks(context.routing(), upTo), Set.of(), then);
  }

  /// Verifies that all locks are still held, for a transaction that writes nothing.
  void verifyLocks(CoordinatorStep step, RefreshCallback then) {
    Attempt attempt = context.attempt();
    // Otherwise no key has to be unchanged beyond its read timestamp.
    long upTo = defersLockedRows() ? attempt.readAt() : 0;
    refresh(step, upTo, then);
  }

  /// Asks the shards whether the locks that the session may rely on are still held, and records in
  /// the attempt if one is not. The values are not validated.
  ///
  /// @param verified the keys whose locks need no further verification
  void findLostLocks(
      CoordinatorStep step, Predicate<Key> verified, Consumer<CoordinatorStep> then) {
    refresh(
        step,
        0,
        () -> lockChecks(verified),
        Set.of(),
        new RefreshCallback() {
          @Override
          public void onUnchanged(CoordinatorStep next) {
            then.accept(next);
          }

          @Override
          public void onChanged(CoordinatorStep next, Conflict conflict) {
            context.requests().cancelCommand();
            context.attempt().onLockLost();
            then.accept(next);
          }
        });
  }

  private Map<ShardId, List<Check>> lockChecks(Predicate<Key> verified) {
    Attempt attempt = context.attempt();
    Map<ShardId, List<Check>> byShard = new LinkedHashMap<>();
    attempt
        .locks()
        .forEach((key, grant) -> {
          if (!attempt.isLockedForInsert(key) && !verified.test(key)) {
            byShard
                .computeIfAbsent(context.routing().shardOf(key), _ -> new ArrayList<>())
                .add(new Check(Span.point(key), Check.KEY_ONLY, grant));
          }
        });
    return byShard;
  }

  /// Returns whether a lock advances the snapshot without validating the rows that are already
  /// locked. Those rows can change only if their lock is lost, which the commit or [#checkReads]
  /// detects.
  boolean defersLockedRows() {
    return context.attempt().isolation() == Isolation.SERIALIZABLE;
  }

  /// See {@link TxnCommand.CheckReads}.
  void checkReads(CoordinatorStep step, long upTo) {
    Attempt attempt = context.attempt();
    if (!attempt.hasUncheckedReads(upTo)) {
      context.returnResult(step, new TxnResult.Done());
      return;
    }
    long to = Math.max(attempt.readAt(), upTo);
    boolean afterConflict = context.failure() != null;
    refresh(
        step,
        to,
        () -> attempt.reads().checks(context.routing(), to, _ -> false),
        Set.of(),
        new RefreshCallback() {
          @Override
          public void onUnchanged(CoordinatorStep next) {
            context.returnResult(next, new TxnResult.Done());
          }

          @Override
          public void onChanged(CoordinatorStep next, Conflict conflict) {
            if (afterConflict) {
              context.returnResult(next, new TxnResult.MustRestart(conflict));
            } else {
              context.failAttempt(next, conflict);
            }
          }
        });
  }

  /// @param due supplies the checks; called again if keys move
  /// @param skipped the keys that `due` leaves for the commit to validate
  private void refresh(
      CoordinatorStep step,
      long upTo,
      Supplier<Map<ShardId, List<Check>>> due,
      Set<Key> skipped,
      RefreshCallback then) {
    Map<ShardId, List<Check>> checks = due.get();
    if (checks.isEmpty()) {
      context.attempt().reads().refreshed(upTo, skipped::contains);
      then.onUnchanged(step);
      return;
    }
    Map<ShardId, List<List<Check>>> chunks = new LinkedHashMap<>();
    int count = 0;
    for (Map.Entry<ShardId, List<Check>> ofShard : checks.entrySet()) {
      List<List<Check>> split =
          RequestChunker.split(
              ofShard.getValue(),
              RequestChunker::size,
              context.config().pieceBytesMax(),
              CHECKS_MAX);
      chunks.put(ofShard.getKey(), split);
      count += split.size();
    }
    Run run = new Run(upTo, count, then, due, skipped);
    chunks.forEach(
        (shard, split) -> split.forEach(chunk -> run.send(step, shard, chunk, List.of())));
  }

  /// Advances the snapshot and calls `then`, or fails the attempt if a read has changed.
  ///
  /// @param byLock whether the transaction has just acquired a lock that others may be waiting for
  void advance(CoordinatorStep step, long to, boolean byLock, Consumer<CoordinatorStep> then) {
    Attempt attempt = context.attempt();
    boolean defers = byLock && defersLockedRows();
    if (defers && to == attempt.readAt()) {
      then.accept(step);
      return;
    }
    Set<Key> skipped = defers ? attempt.reads().protectedBy(attempt.locks()) : Set.of();
    refresh(
        step,
        to,
        () -> attempt.reads().checks(context.routing(), to, skipped::contains),
        skipped,
        new RefreshCallback() {
          @Override
          public void onUnchanged(CoordinatorStep next) {
            attempt
                .rows()
                .onSnapshotAdvanced(
                    attempt.readAt(),
                    to,
                    key ->
                        attempt.reads().lockedAt(key) == null
                            && attempt.reads().since(key) != null);
            attempt.snapshot().moveTo(to);
            then.accept(next);
          }

          @Override
          public void onChanged(CoordinatorStep next, Conflict conflict) {
            context.failAttempt(next, conflict);
          }
        });
  }

  private final class Run {
    private final long upTo;
    private final RefreshCallback callback;
    private final Supplier<Map<ShardId, List<Check>>> due;
    private final Set<Key> skipped;
    private final long routingVersion = context.routing().version();
    private int pendingRequests;
    private boolean failed;

    Run(
        long upTo,
        int pendingRequests,
        RefreshCallback callback,
        Supplier<Map<ShardId, List<Check>>> due,
        Set<Key> skipped) {
      this.skipped = skipped;
      this.upTo = upTo;
      this.pendingRequests = pendingRequests;
      this.callback = callback;
      this.due = due;
    }

    void send(CoordinatorStep step, ShardId shard, List<Check> checks, List<PushResult> known) {
      context
          .requests()
          .send(
              step,
              PendingRequests.Scope.COMMAND,
              () -> shard,
              new Request.Refresh(context.attempt().id(), checks, upTo, known),
              new PendingRequests.ResponseHandler() {
                @Override
                public void answered(CoordinatorStep next, Response response) {
                  Run.this.onResponse(next, shard, checks, known, response);
                }

                @Override
                public boolean retryAfterFailure(CoordinatorStep next) {
                  return !restartIfKeysMoved(next);
                }
              });
    }

    /// Restarts the refresh on the new shards if keys have moved. The command has no other requests
    /// in flight.
    private boolean restartIfKeysMoved(CoordinatorStep step) {
      if (context.routing().version() == routingVersion) {
        return false;
      }
      context.requests().cancelCommand();
      refresh(step, upTo, due, skipped, callback);
      return true;
    }

    private void onResponse(
        CoordinatorStep step,
        ShardId shard,
        List<Check> checks,
        List<PushResult> known,
        Response response) {
      if (failed || restartIfKeysMoved(step)) {
        return;
      }
      if (response instanceof Response.Done) {
        pendingRequests--;
        if (pendingRequests == 0) {
          context.attempt().reads().refreshed(upTo, skipped::contains);
          callback.onUnchanged(step);
        }
      } else if (response instanceof Response.Changed changed) {
        failed = true;
        callback.onChanged(
            step,
            Conflict.of(Conflict.Kind.READ_CHANGED, changed.by(), changed.key(), changed.at()));
      } else if (response instanceof Response.LockLost(Key key)) {
        failed = true;
        callback.onChanged(step, Conflict.of(Conflict.Kind.LOCK_LOST, null, key, 0));
      } else if (response instanceof Response.Blocked blocked) {
        pusher.push(
            step,
            blocked,
            (next, pushResults) -> {
              List<PushResult> all = new ArrayList<>(known);
              all.addAll(pushResults);
              send(next, shard, checks, all);
            });
      } else {
        throw UnexpectedResponse.error(Request.Refresh.class, response);
      }
    }
  }
}
