package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.lock.Blocker;
import io.halcyon.txn.participant.PushResult;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// Handles the transactions that block this one: pushes them at their anchors, cleans up after
/// those that have ended, and detects deadlocks. It also sends this transaction's heartbeats.
///
/// Deadlock detection uses edge chasing (Chandy, Misra and Haas 1983, without dedicated messages).
/// A waiting coordinator reports its wait-for edges to its own anchor in a heartbeat, and follows
/// the edges of other transactions from anchor to anchor. If the path leads back to it and it is
/// the youngest transaction on the path, it is the victim. Every member of a cycle repeats the
/// search, so the youngest eventually finds the cycle. An anchor reports no edges for an attempt
/// that another party has aborted, so that attempt stops waiting.
final class Pusher {
  private static final int DEADLOCK_SEARCH_MAX = 64;

  /// A transaction with this many intents in one page will probably block the next page too.
  private static final int MANY_INTENTS = 16;

  private static final int REMEMBERED_MAX = 8;

  /// An anchor forgets wait-for edges after 400 ms. At a distance, a lock request and its search
  /// for a deadlock take longer than that.
  private static final long EDGE_RENEWAL_MILLIS = 250;

  private final CoordinatorContext context;
  private final List<PushResult.Above> remembered = new ArrayList<>();
  private long edgesReportedMillis;

  Pusher(CoordinatorContext context) {
    this.context = context;
  }

  /// A callback that runs when all blocking transactions have been pushed.
  interface PushCallback {
    void onPushed(CoordinatorStep step, List<PushResult> pushResults);
  }

  /// Pushes the owners of intents above a read.
  void push(CoordinatorStep step, Response.Blocked blocked, PushCallback then) {
    Map<TxnId, List<Response.Obstacle>> byOwner = new LinkedHashMap<>();
    blocked
        .by()
        .forEach(obstacle ->
            byOwner.computeIfAbsent(obstacle.txn().id(), _ -> new ArrayList<>()).add(obstacle));
    List<PushResult> pushResults = new ArrayList<>();
    int expected = byOwner.size();
    byOwner
        .values()
        .forEach(obstacles -> {
          TxnRef owner = obstacles.getFirst().txn();
          sendPush(
              step,
              owner,
              blocked.readAt(),
              context.config().patienceMillis(),
              (next, response) -> {
                if (response instanceof Response.Ended ended) {
                  List<Key> keys = obstacles.stream().map(Response.Obstacle::key).toList();
                  resolveEnded(next, owner, keys, ended.outcome());
                  pushResults.add(pushResult(owner.id(), ended.outcome()));
                } else {
                  PushResult.Above above = new PushResult.Above(owner.id(), blocked.readAt());
                  pushResults.add(above);
                  if (obstacles.size() >= MANY_INTENTS) {
                    remember(above);
                  }
                }
                if (pushResults.size() == expected) {
                  then.onPushed(next, pushResults);
                }
              });
        });
  }

  private void remember(PushResult.Above above) {
    remembered.removeIf(earlier -> earlier.txn().equals(above.txn()));
    remembered.add(above);
    if (remembered.size() > REMEMBERED_MAX) {
      remembered.removeFirst();
    }
  }

  /// Returns the results of earlier pushes of large transactions. A shard ignores a push below its
  /// read timestamp.
  List<PushResult> earlierPushes() {
    return List.copyOf(remembered);
  }

  private static PushResult pushResult(TxnId owner, TxnOutcome outcome) {
    return switch (outcome) {
      case TxnOutcome.Committed committed -> new PushResult.Committed(owner, committed.at());
      case TxnOutcome.Aborted _ -> new PushResult.Aborted(owner);
    };
  }

  private void sendPush(
      CoordinatorStep step,
      TxnRef target,
      long above,
      long waitMillis,
      PendingRequests.ResponseHandler handler) {
    context
        .requests()
        .send(
            step,
            PendingRequests.Scope.COMMAND,
            () -> context.routing().shardOf(target.anchor()),
            new Request.Push(target, above, waitMillis),
            handler);
  }

  /// Resolves some keys of a transaction that its anchor reports as ended, so that other
  /// transactions need not push it again.
  private void resolveEnded(
      CoordinatorStep step, TxnRef ended, List<Key> keys, TxnOutcome outcome) {
    boolean restarts =
        outcome instanceof TxnOutcome.Aborted(TxnOutcome.Cause cause)
            && cause == TxnOutcome.Cause.COORDINATOR;
    new KeyResolution(context, ended, outcome, !restarts, _ -> {}).start(step, keys);
  }

  /// Removes another transaction's lock or intent from a key if that transaction has ended, without
  /// waiting. Otherwise the leftovers of a dead router would block `NOWAIT` and `SKIP LOCKED`
  /// forever.
  void resolveIfEnded(CoordinatorStep step, TxnRef other, Key key) {
    sendOnce(
        step,
        () -> context.routing().shardOf(other.anchor()),
        new Request.Push(other, 0, 0),
        (next, ended) -> resolveEnded(next, other, List.of(key), ended.outcome()));
  }

  /// Receives the result of a deadlock check.
  interface DeadlockCheckCallback {
    /// No deadlock was found; the caller requests the lock again.
    void onRetry(CoordinatorStep step);

    /// The attempt is a deadlock victim or has been aborted; the caller stops waiting.
    void onConflict(CoordinatorStep step, Conflict conflict);
  }

  /// One traversal of the wait-for graph.
  private final class DeadlockCheck {
    private final TxnRef self;
    private final Response.Waiting waiting;
    private final DeadlockCheckCallback callback;
    private final Set<TxnId> visited = new HashSet<>();
    private int pendingRequests;
    private boolean done;

    DeadlockCheck(TxnRef self, Response.Waiting waiting, DeadlockCheckCallback callback) {
      this.self = self;
      this.waiting = waiting;
      this.callback = callback;
    }

    /// @param youngest the youngest transaction on the path from this transaction to `target`
    /// @param first the direct blocker at which this path starts
    void visit(CoordinatorStep step, TxnRef target, TxnId youngest, TxnRef first) {
      if (!visited.add(target.id()) || visited.size() > DEADLOCK_SEARCH_MAX) {
        return;
      }
      pendingRequests++;
      TxnId younger = younger(youngest, target.id());
      sendPush(
          step,
          target,
          0,
          0,
          (next, response) -> {
            pendingRequests--;
            if (response instanceof Response.Ended ended && target.equals(first)) {
              resolveEnded(next, target, List.of(waiting.key()), ended.outcome());
            } else if (response instanceof Response.Pending pending) {
              follow(next, pending.waitsFor(), younger, first);
            }
            finish(next);
          });
    }

    private void follow(CoordinatorStep step, List<TxnRef> edges, TxnId youngest, TxnRef first) {
      for (TxnRef edge : edges) {
        if (!edge.id().equals(self.id())) {
          visit(step, edge, youngest, first);
        } else if (youngest.equals(self.id()) && !done) {
          done = true;
          callback.onConflict(
              step,
              new Conflict(
                  Conflict.Kind.DEADLOCK, first, waiting.key(), 0, waiting.waitedMillis()));
        }
      }
    }

    void finish(CoordinatorStep step) {
      if (pendingRequests == 0 && !done) {
        done = true;
        Conflict failure = context.failure();
        if (failure == null) {
          callback.onRetry(step);
        } else {
          callback.onConflict(step, failure);
        }
      }
    }
  }

  private static TxnId younger(TxnId one, TxnId other) {
    return one.compareTo(other) >= 0 ? one : other;
  }

  /// Checks the transactions that block a lock for deadlock and for liveness.
  void checkDeadlock(
      CoordinatorStep step, TxnRef self, Response.Waiting waiting, DeadlockCheckCallback then) {
    List<TxnRef> blockers = waiting.blockers().stream().map(Blocker::txn).toList();
    context.waitsFor(blockers);
    context.waitsOn(waiting.key());
    if (context.attempt().restarts() == 0) {
      heartbeatAnchor(step, self);
    } else {
      // A cycle through an inherited lock is visible only once that lock names this attempt.
      heartbeat(step, self);
    }
    DeadlockCheck chase = new DeadlockCheck(self, waiting, then);
    for (TxnRef blocker : blockers) {
      chase.visit(step, blocker, self.id(), blocker);
    }
    chase.finish(step);
  }

  /// Clears this transaction's wait-for edges after a wait has ended, so that deadlock detection no
  /// longer follows them.
  void clearWaitEdges(CoordinatorStep step) {
    TxnRef self = context.attempt().ref();
    if (self != null && !context.waitsFor().isEmpty()) {
      context.waitsFor(List.of());
      heartbeatAnchor(step, self);
    }
  }

  /// Reports this transaction's wait-for edges again before the anchor forgets them.
  void renewWaitEdges(CoordinatorStep step, TxnRef self) {
    if (!context.waitsFor().isEmpty()
        && step.millis() - edgesReportedMillis >= EDGE_RENEWAL_MILLIS) {
      heartbeatAnchor(step, self);
    }
  }

  /// Sends a heartbeat to the anchor and to the other shards with locks.
  void heartbeat(CoordinatorStep step, TxnRef self) {
    context.followMovedLocks();
    ShardId anchor = heartbeatAnchor(step, self);
    for (ShardId shard : context.attempt().lockShards()) {
      if (!shard.equals(anchor)) {
        sendHeartbeat(step, shard, new Request.Touch(self));
      }
    }
  }

  /// Sends a heartbeat with the wait-for edges to the anchor, and returns the anchor's shard.
  private ShardId heartbeatAnchor(CoordinatorStep step, TxnRef self) {
    ShardId anchor = context.routing().shardOf(self.anchor());
    edgesReportedMillis = step.millis();
    sendHeartbeat(step, anchor, new Request.Heartbeat(self, context.waitsFor()));
    return anchor;
  }

  private void sendHeartbeat(CoordinatorStep step, ShardId shard, Request request) {
    sendOnce(
        step,
        () -> shard,
        request,
        (_, ended) -> {
          if (ended.txn().id().equals(context.attempt().id())
              && ended.outcome() instanceof TxnOutcome.Aborted(TxnOutcome.Cause cause)) {
            if (cause == TxnOutcome.Cause.SUPERSEDED) {
              context.attempt().supersede();
            } else if (cause == TxnOutcome.Cause.FORGOTTEN) {
              context.attempt().markTooOld();
            }
            context.markFailed(Conflict.of(Conflict.Kind.ABORTED_BY_OTHER, null, null, 0));
          }
        });
  }

  /// Sends a background request without retries. The caller sends a new one soon enough.
  private void sendOnce(
      CoordinatorStep step,
      Supplier<ShardId> route,
      Request request,
      BiConsumer<CoordinatorStep, Response.Ended> ifEnded) {
    PendingRequests.ResponseHandler handler =
        new PendingRequests.ResponseHandler() {
          @Override
          public void answered(CoordinatorStep next, Response response) {
            if (response instanceof Response.Ended ended) {
              ifEnded.accept(next, ended);
            }
          }

          @Override
          public boolean retryAfterFailure(CoordinatorStep next) {
            return false;
          }
        };
    context.requests().send(step, PendingRequests.Scope.BACKGROUND, route, request, handler);
  }
}
