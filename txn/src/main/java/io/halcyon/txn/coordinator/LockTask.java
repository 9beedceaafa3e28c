package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.lock.Blocker;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Version;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/// Locks keys and reads them; then moves the snapshot up to where they were read, if what was read
/// before allows it.
final class LockTask {
  /// What goes on when the keys are locked.
  interface Then {
    void locked(Turn turn, Map<Key, Row> rows, List<Key> skipped);
  }

  /// Of the rows of one statement.
  private static final long BYTES_MAX = 16 << 20;

  private final Desk desk;
  private final Pusher pusher;
  private final Refresher refresher;
  private final Statement.Lock lock;
  private final Then then;
  private final Map<Key, Row> rows = new LinkedHashMap<>();
  private final Map<Key, Long> lockedAt = new LinkedHashMap<>();
  private final List<Key> skipped = new ArrayList<>();
  // Pieces that are asked for one after the other.
  private final Deque<List<Key>> later = new ArrayDeque<>();
  private long latest;
  private long bytes;
  private int open;

  LockTask(Desk desk, Pusher pusher, Refresher refresher, Statement.Lock lock, Then then) {
    this.desk = desk;
    this.pusher = pusher;
    this.refresher = refresher;
    this.lock = lock;
    this.then = then;
  }

  void start(Turn turn) {
    if (lock.keys().isEmpty()) {
      then.locked(turn, rows, skipped);
      return;
    }
    desk.attempt().anchoredAt(lock.keys().getFirst());
    Map<ShardId, List<Key>> byShard = new LinkedHashMap<>();
    // In key order: those who lock the same keys do not meet head-on in one shard.
    for (Key key : new TreeSet<>(lock.keys())) {
      byShard.computeIfAbsent(desk.routing().shardOf(key), _ -> new ArrayList<>()).add(key);
    }
    List<List<Key>> pieces = new ArrayList<>();
    byShard.forEach((shard, keys) -> {
      desk.attempt().lockShards().add(shard);
      pieces.addAll(Pieces.of(keys, Pieces::size, desk.config().pieceBytesMax()));
    });
    open = pieces.size();
    boolean few = lock.policy() == WaitPolicy.WAIT && open <= desk.config().locksInOrderMax();
    if (few || desk.attempt().restarts() > 0) {
      // Taken one after the other, in the same order by all, locks make no cycles. That is worth a
      // few round trips, and any number to one who has lost before.
      pieces.sort(Comparator.comparingInt(keys -> desk.routing().shardOf(keys.getFirst()).value()));
      later.addAll(pieces);
      send(turn, later.remove());
    } else {
      pieces.forEach(keys -> send(turn, keys));
    }
  }

  private void send(Turn turn, List<Key> keys) {
    Attempt attempt = desk.attempt();
    TxnRef txn = attempt.anchoredAt(keys.getFirst());
    long readAt = attempt.isolation() == Isolation.READ_COMMITTED ? 0 : attempt.readAt();
    desk.calls()
        .send(
            turn,
            Calls.Scope.STATEMENT,
            () -> desk.routing().shardOf(keys.getFirst()),
            new Request.Lock(txn, keys, lock.mode(), lock.policy(), readAt),
            new Calls.Reaction() {
              @Override
              public void answered(Turn next, Response response) {
                LockTask.this.answered(next, keys, response);
              }

              @Override
              public boolean again(Turn next) {
                return !moved(next, keys);
              }
            });
  }

  /// Asks each shard for its own if the keys are not together any more.
  private boolean moved(Turn turn, List<Key> keys) {
    Collection<List<Key>> parts = Pieces.byShard(desk.routing(), keys, key -> key);
    parts.forEach(part -> desk.attempt().lockShards().add(desk.routing().shardOf(part.getFirst())));
    if (parts.size() == 1) {
      return false;
    }
    open += parts.size() - 1;
    parts.forEach(part -> send(turn, part));
    return true;
  }

  private void answered(Turn turn, List<Key> keys, Response response) {
    if (!(response instanceof Response.Waiting)) {
      pusher.waitsNoMore(turn);
    }
    if (response instanceof Response.Locked locked) {
      bytes += ReadTask.size(locked.rows());
    }
    if (response instanceof Response.TooLarge && keys.size() > 1) {
      open++;
      later.addFirst(keys.subList(keys.size() / 2, keys.size()));
      send(turn, keys.subList(0, keys.size() / 2));
    } else if (response instanceof Response.TooLarge || bytes > BYTES_MAX) {
      // As after a refusal, what is locked stays so until the transaction ends.
      String why = "the values are too many bytes; lock fewer keys at once";
      desk.tell(turn, new Answer.Failed(Answer.Reason.INVALID, why, null));
    } else if (response instanceof Response.Locked locked) {
      locked
          .rows()
          .forEach(row -> {
            rows.put(row.key(), row);
            lockedAt.put(row.key(), locked.at());
          });
      skipped.addAll(locked.skipped());
      locked.intents().forEach(intent -> pusher.cleanIfOver(turn, intent.txn(), intent.key()));
      latest = locked.rows().isEmpty() ? latest : Math.max(latest, locked.at());
      open--;
      if (open == 0) {
        complete(turn);
      } else if (!later.isEmpty()) {
        send(turn, later.remove());
      }
    } else if (response instanceof Response.Waiting waiting) {
      long timeout = desk.lockTimeoutMillis();
      if (timeout > 0 && waiting.waitedMillis() >= timeout) {
        refuse(turn, Conflict.Kind.LOCK_TIMEOUT, waiting);
        return;
      }
      wait(turn, keys, waiting);
    } else if (response instanceof Response.LockRefused refused) {
      refused.blockers().stream()
          .limit(1)
          .forEach(first -> pusher.cleanIfOver(turn, first.txn(), refused.key()));
      refuse(
          turn,
          Conflict.Kind.LOCK_NOT_AVAILABLE,
          new Response.Waiting(refused.key(), refused.blockers(), 0));
    } else {
      throw Unexpected.answer(Request.Lock.class, response);
    }
  }

  private void wait(Turn turn, List<Key> keys, Response.Waiting waiting) {
    TxnRef self = desk.attempt().anchoredAt(keys.getFirst());
    pusher.chase(
        turn,
        self,
        waiting,
        new Pusher.Chased() {
          @Override
          public void again(Turn next) {
            send(next, keys);
          }

          @Override
          public void lost(Turn next, Conflict conflict) {
            desk.lose(next, conflict);
          }
        });
  }

  private void refuse(Turn turn, Conflict.Kind kind, Response.Waiting waiting) {
    TxnRef other = waiting.blockers().stream().findFirst().map(Blocker::txn).orElse(null);
    Conflict conflict = new Conflict(kind, other, waiting.key(), 0, waiting.waitedMillis());
    desk.tell(turn, new Answer.Refused(conflict));
  }

  private void complete(Turn turn) {
    Attempt attempt = desk.attempt();
    // Not before: after a refusal the transaction goes on with its snapshot, and without these
    // rows.
    lockedAt.forEach(attempt.reads()::locked);
    long before = attempt.readAt();
    if (attempt.isolation() == Isolation.READ_COMMITTED || rows.isEmpty()) {
      done(turn);
      return;
    }
    if (attempt.isolation() == Isolation.SNAPSHOT && attempt.hasRead() && latest > before) {
      Key changed = rows.keySet().iterator().next();
      desk.lose(turn, Conflict.of(Conflict.Kind.WRITE_CHANGED, null, changed, latest));
      return;
    }
    refresher.advance(turn, Math.max(before, latest), this::done);
  }

  private void done(Turn turn) {
    rows.replaceAll((key, row) -> {
      Version own = desk.attempt().writes().get(key);
      return own == null ? row : new Row(key, new Version(row.version().timestamp(), own.value()));
    });
    then.locked(turn, rows, skipped);
  }
}
