package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Request.Check;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.participant.Verdict;
import io.halcyon.txn.record.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Validates that a transaction's reads and locked keys are unchanged up to a later timestamp.
final class Refresher {
  /// Receives the result of a refresh.
  interface Refreshed {
    void unchanged(Turn turn);

    void changed(Turn turn, Conflict conflict);
  }

  /// The maximum number of checks in one message.
  private static final int CHECKS_MAX = 4_096;

  private final Desk desk;
  private final Pusher pusher;

  Refresher(Desk desk, Pusher pusher) {
    this.desk = desk;
    this.pusher = pusher;
  }

  /// Refreshes for a commit. Written keys are validated by their writes, and the other locks are
  /// verified.
  void refresh(Turn turn, long upTo, Refreshed then) {
    refresh(turn, upTo, () -> desk.attempt().commitChecks(desk.routing(), upTo), Set.of(), then);
  }

  /// Verifies that all locks are still held, for a transaction that writes nothing.
  void verifyLocks(Turn turn, Refreshed then) {
    Attempt attempt = desk.attempt();
    // Otherwise no key has to be unchanged beyond its read timestamp.
    long upTo = defersLockedRows() ? attempt.readAt() : 0;
    refresh(turn, upTo, then);
  }

  /// Returns whether a lock advances the snapshot without validating the rows that are already
  /// locked. Those rows can change only if their lock is lost, and the commit detects that.
  boolean defersLockedRows() {
    return desk.routing().keepsRows() && desk.attempt().isolation() == Isolation.SERIALIZABLE;
  }

  /// @param due supplies the checks; called again if keys move
  /// @param skipped the keys that `due` leaves for the commit to validate
  private void refresh(
      Turn turn,
      long upTo,
      Supplier<Map<ShardId, List<Check>>> due,
      Set<Key> skipped,
      Refreshed then) {
    Map<ShardId, List<Check>> checks = due.get();
    if (checks.isEmpty()) {
      desk.attempt().reads().refreshed(upTo, skipped::contains);
      then.unchanged(turn);
      return;
    }
    Map<ShardId, List<List<Check>>> pieces = new LinkedHashMap<>();
    int count = 0;
    for (Map.Entry<ShardId, List<Check>> ofShard : checks.entrySet()) {
      List<List<Check>> split =
          Pieces.of(ofShard.getValue(), Pieces::size, desk.config().pieceBytesMax(), CHECKS_MAX);
      pieces.put(ofShard.getKey(), split);
      count += split.size();
    }
    Run run = new Run(upTo, count, then, due, skipped);
    pieces.forEach(
        (shard, split) -> split.forEach(piece -> run.send(turn, shard, piece, List.of())));
  }

  /// Advances the snapshot and calls `then`, or fails the attempt if a read has changed.
  ///
  /// @param byLock whether the transaction has just acquired a lock that others may be waiting for
  void advance(Turn turn, long to, boolean byLock, Consumer<Turn> then) {
    Attempt attempt = desk.attempt();
    boolean defers = byLock && defersLockedRows();
    if (defers && to == attempt.readAt()) {
      then.accept(turn);
      return;
    }
    Set<Key> skipped = defers ? attempt.reads().protectedBy(attempt.locks()) : Set.of();
    refresh(
        turn,
        to,
        () -> attempt.reads().checks(desk.routing(), to, skipped::contains),
        skipped,
        new Refreshed() {
          @Override
          public void unchanged(Turn next) {
            attempt
                .rows()
                .advanced(
                    attempt.readAt(),
                    to,
                    key ->
                        attempt.reads().lockedAt(key) == null
                            && attempt.reads().since(key) != null);
            attempt.readAt(to);
            then.accept(next);
          }

          @Override
          public void changed(Turn next, Conflict conflict) {
            desk.lose(next, conflict);
          }
        });
  }

  private final class Run {
    private final long upTo;
    private final Refreshed then;
    private final Supplier<Map<ShardId, List<Check>>> due;
    private final Set<Key> skipped;
    private final long version = desk.routing().version();
    private int open;
    private boolean failed;

    Run(
        long upTo,
        int open,
        Refreshed then,
        Supplier<Map<ShardId, List<Check>>> due,
        Set<Key> skipped) {
      this.skipped = skipped;
      this.upTo = upTo;
      this.open = open;
      this.then = then;
      this.due = due;
    }

    void send(Turn turn, ShardId shard, List<Check> checks, List<Verdict> known) {
      desk.calls()
          .send(
              turn,
              Calls.Scope.STATEMENT,
              () -> shard,
              new Request.Refresh(desk.attempt().id(), checks, upTo, known),
              new Calls.Reaction() {
                @Override
                public void answered(Turn next, Response response) {
                  Run.this.answered(next, shard, checks, known, response);
                }

                @Override
                public boolean again(Turn next) {
                  return !beginsAnew(next);
                }
              });
    }

    /// Restarts the refresh on the new shards if keys have moved. The command has no other requests
    /// in flight.
    private boolean beginsAnew(Turn turn) {
      if (desk.routing().version() == version) {
        return false;
      }
      desk.calls().cancelStatement();
      refresh(turn, upTo, due, skipped, then);
      return true;
    }

    private void answered(
        Turn turn, ShardId shard, List<Check> checks, List<Verdict> known, Response response) {
      if (failed || beginsAnew(turn)) {
        return;
      }
      if (response instanceof Response.Done) {
        open--;
        if (open == 0) {
          desk.attempt().reads().refreshed(upTo, skipped::contains);
          then.unchanged(turn);
        }
      } else if (response instanceof Response.Changed changed) {
        failed = true;
        then.changed(
            turn,
            Conflict.of(Conflict.Kind.READ_CHANGED, changed.by(), changed.key(), changed.at()));
      } else if (response instanceof Response.LockLost(Key key)) {
        failed = true;
        then.changed(turn, Conflict.of(Conflict.Kind.LOCK_LOST, null, key, 0));
      } else if (response instanceof Response.Blocked blocked) {
        pusher.push(
            turn,
            blocked,
            (next, verdicts) -> {
              List<Verdict> all = new ArrayList<>(known);
              all.addAll(verdicts);
              send(next, shard, checks, all);
            });
      } else {
        throw Unexpected.answer(Request.Refresh.class, response);
      }
    }
  }
}
