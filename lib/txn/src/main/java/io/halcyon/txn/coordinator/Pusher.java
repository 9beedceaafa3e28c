package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.lock.Blocker;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.participant.Verdict;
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
  private static final int CHASE_MAX = 64;

  /// A transaction with this many intents in one page will probably block the next page too.
  private static final int MANY_INTENTS = 16;

  private static final int REMEMBERED_MAX = 8;

  private final Desk desk;
  private final List<Verdict.Above> remembered = new ArrayList<>();

  Pusher(Desk desk) {
    this.desk = desk;
  }

  /// A callback that runs when all blocking transactions have been pushed.
  interface Pushed {
    void go(Turn turn, List<Verdict> verdicts);
  }

  /// Pushes the owners of intents above a read.
  void push(Turn turn, Response.Blocked blocked, Pushed then) {
    Map<TxnId, List<Response.Obstacle>> byOwner = new LinkedHashMap<>();
    blocked
        .by()
        .forEach(obstacle ->
            byOwner.computeIfAbsent(obstacle.txn().id(), _ -> new ArrayList<>()).add(obstacle));
    List<Verdict> verdicts = new ArrayList<>();
    int expected = byOwner.size();
    byOwner
        .values()
        .forEach(obstacles -> {
          TxnRef owner = obstacles.getFirst().txn();
          ask(
              turn,
              owner,
              blocked.readAt(),
              desk.config().patienceMillis(),
              (next, response) -> {
                if (response instanceof Response.Ended ended) {
                  List<Key> keys = obstacles.stream().map(Response.Obstacle::key).toList();
                  clean(next, owner, keys, ended.outcome());
                  verdicts.add(verdict(owner.id(), ended.outcome()));
                } else {
                  Verdict.Above above = new Verdict.Above(owner.id(), blocked.readAt());
                  verdicts.add(above);
                  if (obstacles.size() >= MANY_INTENTS) {
                    remember(above);
                  }
                }
                if (verdicts.size() == expected) {
                  then.go(next, verdicts);
                }
              });
        });
  }

  private void remember(Verdict.Above above) {
    remembered.removeIf(earlier -> earlier.txn().equals(above.txn()));
    remembered.add(above);
    if (remembered.size() > REMEMBERED_MAX) {
      remembered.removeFirst();
    }
  }

  /// Returns the results of earlier pushes of large transactions. A shard ignores a push below its
  /// read timestamp.
  List<Verdict> pushed() {
    return List.copyOf(remembered);
  }

  private static Verdict verdict(TxnId owner, TxnOutcome outcome) {
    return switch (outcome) {
      case TxnOutcome.Committed committed -> new Verdict.Committed(owner, committed.at());
      case TxnOutcome.Aborted _ -> new Verdict.Aborted(owner);
    };
  }

  private void ask(
      Turn turn, TxnRef target, long above, long patienceMillis, Calls.Reaction reaction) {
    desk.calls()
        .send(
            turn,
            Calls.Scope.STATEMENT,
            () -> desk.routing().shardOf(target.anchor()),
            new Request.Push(target, above, patienceMillis),
            reaction);
  }

  /// Resolves some keys of a transaction that its anchor reports as ended, so that other
  /// transactions need not push it again.
  private void clean(Turn turn, TxnRef ended, List<Key> keys, TxnOutcome outcome) {
    boolean restarts =
        outcome instanceof TxnOutcome.Aborted(TxnOutcome.Cause cause)
            && cause == TxnOutcome.Cause.COORDINATOR;
    desk.resolve(turn, ended, keys, outcome, !restarts, _ -> {});
  }

  /// Removes another transaction's lock or intent from a key if that transaction has ended, without
  /// waiting. Otherwise the leftovers of a dead router would block `NOWAIT` and `SKIP LOCKED`
  /// forever.
  void cleanIfOver(Turn turn, TxnRef other, Key key) {
    sendOnce(
        turn,
        () -> desk.routing().shardOf(other.anchor()),
        new Request.Push(other, 0, 0),
        (next, ended) -> clean(next, other, List.of(key), ended.outcome()));
  }

  /// Receives the result of a deadlock check.
  interface Chased {
    /// No deadlock was found; the caller requests the lock again.
    void again(Turn turn);

    /// The attempt is a deadlock victim or has been aborted; the caller stops waiting.
    void lost(Turn turn, Conflict conflict);
  }

  /// One traversal of the wait-for graph.
  private final class Chase {
    private final TxnRef self;
    private final Response.Waiting waiting;
    private final Chased then;
    private final Set<TxnId> asked = new HashSet<>();
    private int open;
    private boolean done;

    Chase(TxnRef self, Response.Waiting waiting, Chased then) {
      this.self = self;
      this.waiting = waiting;
      this.then = then;
    }

    /// @param youngest the youngest transaction on the path from this transaction to `target`
    /// @param first the direct blocker at which this path starts
    void look(Turn turn, TxnRef target, TxnId youngest, TxnRef first) {
      if (!asked.add(target.id()) || asked.size() > CHASE_MAX) {
        return;
      }
      open++;
      TxnId younger = younger(youngest, target.id());
      ask(
          turn,
          target,
          0,
          0,
          (next, response) -> {
            open--;
            if (response instanceof Response.Ended ended && target.equals(first)) {
              clean(next, target, List.of(waiting.key()), ended.outcome());
            } else if (response instanceof Response.Pending pending) {
              follow(next, pending.waitsFor(), younger, first);
            }
            finish(next);
          });
    }

    private void follow(Turn turn, List<TxnRef> edges, TxnId youngest, TxnRef first) {
      for (TxnRef edge : edges) {
        if (!edge.id().equals(self.id())) {
          look(turn, edge, youngest, first);
        } else if (youngest.equals(self.id()) && !done) {
          done = true;
          then.lost(
              turn,
              new Conflict(
                  Conflict.Kind.DEADLOCK, first, waiting.key(), 0, waiting.waitedMillis()));
        }
      }
    }

    void finish(Turn turn) {
      if (open == 0 && !done) {
        done = true;
        Conflict doom = desk.attempt().doomed();
        if (doom == null) {
          then.again(turn);
        } else {
          then.lost(turn, doom);
        }
      }
    }
  }

  private static TxnId younger(TxnId one, TxnId other) {
    return one.compareTo(other) >= 0 ? one : other;
  }

  /// Checks the transactions that block a lock for deadlock and for liveness.
  void chase(Turn turn, TxnRef self, Response.Waiting waiting, Chased then) {
    List<TxnRef> blockers = waiting.blockers().stream().map(Blocker::txn).toList();
    desk.waitsFor(blockers);
    desk.waitsOn(waiting.key());
    tellAnchor(turn, self);
    Chase chase = new Chase(self, waiting, then);
    for (TxnRef blocker : blockers) {
      chase.look(turn, blocker, self.id(), blocker);
    }
    chase.finish(turn);
  }

  /// Clears this transaction's wait-for edges after a wait has ended, so that deadlock detection no
  /// longer follows them.
  void waitsNoMore(Turn turn) {
    TxnRef self = desk.attempt().ref();
    if (self != null && !desk.waitsFor().isEmpty()) {
      desk.waitsFor(List.of());
      tellAnchor(turn, self);
    }
  }

  /// Sends a heartbeat to the anchor and to the other shards with locks.
  void heartbeat(Turn turn, TxnRef self) {
    desk.followMovedLocks();
    ShardId anchor = tellAnchor(turn, self);
    for (ShardId shard : desk.attempt().lockShards()) {
      if (!shard.equals(anchor)) {
        beat(turn, shard, new Request.Touch(self));
      }
    }
  }

  /// Sends a heartbeat with the wait-for edges to the anchor, and returns the anchor's shard.
  private ShardId tellAnchor(Turn turn, TxnRef self) {
    ShardId anchor = desk.routing().shardOf(self.anchor());
    beat(turn, anchor, new Request.Heartbeat(self, desk.waitsFor()));
    return anchor;
  }

  private void beat(Turn turn, ShardId shard, Request request) {
    sendOnce(
        turn,
        () -> shard,
        request,
        (_, ended) -> {
          if (ended.txn().id().equals(desk.attempt().id())
              && ended.outcome() instanceof TxnOutcome.Aborted(TxnOutcome.Cause cause)) {
            if (cause == TxnOutcome.Cause.SUPERSEDED) {
              desk.attempt().supersede();
            }
            desk.attempt().doom(Conflict.of(Conflict.Kind.ABORTED_BY_OTHER, null, null, 0));
          }
        });
  }

  /// Sends a background request without retries. The caller sends a new one soon enough.
  private void sendOnce(
      Turn turn,
      Supplier<ShardId> route,
      Request request,
      BiConsumer<Turn, Response.Ended> ifEnded) {
    Calls.Reaction reaction =
        new Calls.Reaction() {
          @Override
          public void answered(Turn next, Response response) {
            if (response instanceof Response.Ended ended) {
              ifEnded.accept(next, ended);
            }
          }

          @Override
          public boolean again(Turn next) {
            return false;
          }
        };
    desk.calls().send(turn, Calls.Scope.BACKGROUND, route, request, reaction);
  }
}
