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

/// Moves what a transaction has read and locked to a later timestamp, if nobody has changed it.
final class Refresher {
  /// What goes on afterwards.
  interface Refreshed {
    void unchanged(Turn turn);

    void changed(Turn turn, Conflict conflict);
  }

  /// Of one message.
  private static final int CHECKS_MAX = 4_096;

  private final Desk desk;
  private final Pusher pusher;

  Refresher(Desk desk, Pusher pusher) {
    this.desk = desk;
    this.pusher = pusher;
  }

  /// Refreshes for a commit: what is written checks itself, and the other locks are verified.
  void refresh(Turn turn, long upTo, Refreshed then) {
    refresh(turn, upTo, () -> desk.attempt().commitChecks(desk.routing(), upTo), Set.of(), then);
  }

  /// Verifies that all locks are still held, for a transaction that writes nothing.
  void verifyLocks(Turn turn, Refreshed then) {
    Attempt attempt = desk.attempt();
    // Else nothing has to be unchanged beyond where it was read.
    long upTo = defersLockedRows() ? attempt.readAt() : 0;
    refresh(turn, upTo, then);
  }

  /// Returns whether a lock moves the snapshot without validating the rows that are locked already.
  /// Only a lost lock lets them change, and the commit finds that out.
  boolean defersLockedRows() {
    return desk.routing().keepsRows() && desk.attempt().isolation() == Isolation.SERIALIZABLE;
  }

  /// @param due asked anew if keys move
  /// @param skipped the keys that `due` leaves to the commit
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

  /// Moves the snapshot up and goes on; or loses.
  ///
  /// @param byLock whether others may be waiting for a lock that it has just taken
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

    /// If keys have moved, their shards are asked; nothing else of the statement is under way.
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
