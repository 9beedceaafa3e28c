package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.lock.Blocker;
import io.halcyon.txn.lock.LockMode;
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
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Locks and reads keys. It then advances the snapshot to the timestamp at which they were read, if
/// the earlier reads are still valid there.
final class LockTask {
  /// A callback that runs when the keys are locked.
  interface Then {
    void locked(Turn turn, Map<Key, Row> rows, List<Key> skipped);
  }

  /// @param at the timestamp at which the key was read
  /// @param number the grant number; 0 if the lock is not verified
  private record Grant(long at, long number) {}

  /// The maximum size of the rows of one command.
  private static final long BYTES_MAX = 16 << 20;

  private final Desk desk;
  private final Pusher pusher;
  private final Refresher refresher;
  private final Statement.Lock lock;
  private final Then then;
  private final boolean promised;
  // Whether a blocking request is first sent with `NOWAIT`, because the transaction holds
  // speculative locks.
  private final boolean probes;
  private final LockMode mode;
  // 0 if the locks are not verified.
  private final long sequence;
  private final Map<Key, Row> rows = new LinkedHashMap<>();
  private final Map<Key, Grant> grants = new LinkedHashMap<>();
  private final List<Key> skipped = new ArrayList<>();
  private final List<Key> absent = new ArrayList<>();
  // The chunks that are requested sequentially.
  private final Deque<List<Key>> later = new ArrayDeque<>();
  private long latest;
  private long bytes;
  private int open;

  /// @param promised whether the session relies on the locks; otherwise they only help to avoid a
  ///   restart
  LockTask(
      Desk desk,
      Pusher pusher,
      Refresher refresher,
      Statement.Lock lock,
      boolean promised,
      Then then) {
    this.desk = desk;
    this.pusher = pusher;
    this.refresher = refresher;
    this.lock = lock;
    this.then = then;
    this.promised = promised;
    this.probes = lock.policy() == WaitPolicy.WAIT && !desk.attempt().speculative().isEmpty();
    boolean modes = desk.routing().hasLockModes();
    LockMode coarse = lock.mode().isExclusive() ? LockMode.EXCLUSIVE : LockMode.SHARED;
    this.mode = modes ? lock.mode() : coarse;
    this.sequence = modes && promised ? desk.attempt().locks().nextSequence() : 0;
  }

  void start(Turn turn) {
    if (lock.keys().isEmpty()) {
      then.locked(turn, rows, skipped);
      return;
    }
    // A row that is only referenced is rarely on the shard that the transaction writes.
    Key written = mode == LockMode.KEY_SHARED ? desk.attempt().writes().first() : null;
    desk.attempt().anchoredAt(written == null ? lock.keys().getFirst() : written);
    if (sequence != 0) {
      desk.attempt().locks().asking(lock.keys(), mode);
    }
    Map<ShardId, List<Key>> byShard = new LinkedHashMap<>();
    // Lock in key order, so that transactions that lock the same keys do not deadlock within a
    // shard.
    for (Key key : new TreeSet<>(lock.keys())) {
      if (!takeHeld(key)) {
        byShard.computeIfAbsent(desk.routing().shardOf(key), _ -> new ArrayList<>()).add(key);
      }
    }
    if (byShard.isEmpty()) {
      complete(turn);
      return;
    }
    List<List<Key>> pieces = new ArrayList<>();
    byShard.forEach((shard, keys) -> {
      desk.attempt().lockShards().add(shard);
      pieces.addAll(Pieces.of(keys, Pieces::size, desk.config().pieceBytesMax()));
    });
    open = pieces.size();
    boolean few = lock.policy() == WaitPolicy.WAIT && open <= desk.config().locksInOrderMax();
    if (few || desk.attempt().restarts() > 0) {
      // Locks acquired sequentially in a global order cannot deadlock. That is worth a few round
      // trips, and any number of them after a restart.
      pieces.sort(Comparator.comparingInt(keys -> desk.routing().shardOf(keys.getFirst()).value()));
      later.addAll(pieces);
      send(turn, later.remove());
    } else {
      pieces.forEach(keys -> send(turn, keys));
    }
  }

  /// Takes a key's row from a lock that the transaction already holds; returns whether there is
  /// such a lock.
  private boolean takeHeld(Key key) {
    if (sequence == 0) {
      return false;
    }
    Attempt attempt = desk.attempt();
    Row row = attempt.rows().under(key, mode);
    if (row != null) {
      rows.put(key, row);
      return true;
    }
    SpeculativeLocks.Granted ahead = attempt.speculative().get(key, mode);
    if (ahead == null) {
      return false;
    }
    HeldRows.Held held = ahead.held();
    // A newer row in the same response must not advance the snapshot for this row.
    long at =
        attempt.readAt() == 0 || attempt.isolation() == Isolation.READ_COMMITTED
            ? held.at()
            : Math.min(held.at(), Math.max(attempt.readAt(), held.from()));
    rows.put(key, held.row());
    grants.put(key, new Grant(at, ahead.grant()));
    latest = Math.max(latest, at);
    return true;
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
            new Request.Lock(
                txn, keys, mode, probes ? WaitPolicy.NOWAIT : lock.policy(), readAt, sequence),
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

  /// Splits and resends a chunk whose keys are now on several shards; returns whether it did.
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
    if ((probes && response instanceof Response.LockRefused)
        || (response instanceof Response.Waiting && !desk.attempt().speculative().isEmpty())) {
      desk.calls().cancelStatement();
      desk.releaseSpeculative(turn);
      // The new task has a higher sequence number, so the release does not apply to its keys.
      new LockTask(desk, pusher, refresher, lock, promised, then).start(turn);
      return;
    }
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
      // As after a refused lock, the keys already locked stay locked until the transaction ends.
      String why = "the values are too many bytes; lock fewer keys at once";
      desk.tell(turn, new Answer.Failed(Answer.Reason.INVALID, why, null));
    } else if (response instanceof Response.Locked locked) {
      locked
          .rows()
          .forEach(row -> {
            rows.put(row.key(), row);
            grants.put(row.key(), new Grant(locked.at(), locked.grant()));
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
    // Record the grants only now: after a refused lock the transaction continues with its old
    // snapshot and without these rows.
    grants.forEach(this::granted);
    long before = attempt.readAt();
    if (mode == LockMode.KEY_SHARED) {
      if (before == 0 && attempt.isolation() != Isolation.READ_COMMITTED) {
        attempt.readAt(latest);
      }
      done(turn);
      return;
    }
    if (attempt.isolation() == Isolation.READ_COMMITTED || grants.isEmpty()) {
      done(turn);
      return;
    }
    if (attempt.isolation() == Isolation.SNAPSHOT && attempt.hasRead() && latest > before) {
      Key changed = grants.keySet().iterator().next();
      desk.lose(turn, Conflict.of(Conflict.Kind.WRITE_CHANGED, null, changed, latest));
      return;
    }
    refresher.advance(turn, Math.max(before, latest), true, this::done);
  }

  private void granted(Key key, Grant grant) {
    Attempt attempt = desk.attempt();
    if (isNeedless(key)) {
      absent.add(key);
    } else if (grant.number != 0) {
      attempt.locks().granted(key, mode, grant.number, grant.at);
      keep(Objects.requireNonNull(rows.get(key)), grant.at);
    }
    if (mode != LockMode.KEY_SHARED) {
      attempt.reads().locked(key, grant.at);
      attempt.lockedAt(grant.at);
    }
  }

  private void keep(Row row, long at) {
    if (!desk.routing().keepsRows()) {
      return;
    }
    Attempt attempt = desk.attempt();
    attempt.speculative().claimed(row.key(), mode);
    attempt.rows().locked(row, at, mode);
    if (mode != LockMode.KEY_SHARED && row.version().exists()) {
      attempt.reads().unchanged(row.key(), row.version().timestamp(), at);
    }
  }

  /// Returns whether a key is absent and was locked only to check its existence.
  private boolean isNeedless(Key key) {
    Attempt attempt = desk.attempt();
    return lock.existingOnly()
        && sequence != 0
        && !Objects.requireNonNull(rows.get(key)).version().exists()
        && !attempt.writes().contains(key)
        && attempt.locks().mode(key) == null
        && attempt.reads().lockedAt(key) == null;
  }

  private void done(Turn turn) {
    Map<Key, @Nullable LockMode> released = new LinkedHashMap<>();
    for (Key key : absent) {
      desk.attempt().unlocked(key);
      if (!desk.attempt().speculative().contains(key)) {
        released.put(key, null);
      }
    }
    new UnlockTask(desk, Calls.Scope.BACKGROUND, _ -> {}).start(turn, released);
    rows.replaceAll((key, row) -> {
      Version own = desk.attempt().writes().get(key);
      return own == null ? row : new Row(key, new Version(row.version().timestamp(), own.value()));
    });
    then.locked(turn, rows, skipped);
  }
}
