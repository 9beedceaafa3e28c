package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.coordinator.TxnCommand.Lock.Purpose;
import io.halcyon.txn.lock.Blocker;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Request.Lock.ReadsIfLocked;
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
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Locks and reads keys. It then advances the snapshot to the timestamp at which they were read, if
/// the earlier reads are still valid there.
final class LockTask {
  /// A callback that runs when the keys are locked.
  interface LockCallback {
    void onLocked(
        CoordinatorStep step, Map<Key, Row> rows, List<Key> skipped, List<Key> reinserted);
  }

  /// @param at the timestamp at which the key was read
  /// @param number the grant number; 0 if the lock is not verified
  private record Grant(long at, long number) {}

  /// The maximum size of the rows of one command.
  private static final long BYTES_MAX = 16 << 20;

  private final CoordinatorContext context;
  private final Pusher pusher;
  private final Refresher refresher;
  private final TxnCommand.Lock lock;
  private final LockCallback callback;
  private final boolean required;
  private final LockMode mode;
  // 0 if the locks are not verified.
  private final long sequence;
  private final Map<Key, Row> rows = new LinkedHashMap<>();
  private final Map<Key, Grant> grants = new LinkedHashMap<>();
  private final List<Key> skipped = new ArrayList<>();
  private final List<Key> reinserted = new ArrayList<>(0);
  // The keys that were granted, but count only as read.
  private final List<Key> needless = new ArrayList<>();
  // The keys that this task has requested as speculative locks.
  private final Set<Key> probed = new LinkedHashSet<>();
  // The shards to which the attempt has sent no lock request but one of this task, and that once.
  private final Set<ShardId> askedOnce = new HashSet<>();
  // The keys that a leader has only read.
  private final Set<Key> neverLocked = new HashSet<>();
  // The chunks that are requested sequentially.
  private final Deque<List<Key>> queuedChunks = new ArrayDeque<>();
  // Whether a blocking request is first sent with `NOWAIT`, because the transaction holds
  // speculative locks.
  private boolean probes;
  // Whether a probe has met another transaction's lock.
  private boolean contended;
  private boolean beginsSnapshot;
  private long latest;
  private long bytes;
  private int pendingChunks;

  /// @param required whether the session relies on the locks; otherwise they only help to avoid a
  ///   restart
  LockTask(
      CoordinatorContext context,
      Pusher pusher,
      Refresher refresher,
      TxnCommand.Lock lock,
      boolean required,
      LockCallback callback) {
    this.context = context;
    this.pusher = pusher;
    this.refresher = refresher;
    this.lock = lock;
    this.callback = callback;
    this.required = required;
    this.probes = lock.policy() == WaitPolicy.WAIT && !context.attempt().speculative().isEmpty();
    this.mode = lock.mode();
    this.sequence = required ? context.attempt().locks().nextSequence() : 0;
  }

  /// Makes the timestamp at which the shard reads the only key the snapshot; see {@link
  /// TxnCommand.LockFirst}.
  LockTask beginningSnapshot() {
    beginsSnapshot = true;
    return this;
  }

  void start(CoordinatorStep step) {
    if (lock.keys().isEmpty()) {
      callback.onLocked(step, rows, skipped, reinserted);
      return;
    }
    // A row that is only referenced is rarely on the shard that the transaction writes.
    Key written = mode == LockMode.KEY_SHARED ? context.attempt().writes().first() : null;
    context.attempt().ensureAnchor(written == null ? lock.keys().getFirst() : written);
    if (sequence != 0) {
      context.attempt().locks().onRequested(lock.keys(), mode);
    }
    Map<ShardId, List<Key>> byShard = new LinkedHashMap<>();
    // Lock in key order, so that transactions that lock the same keys do not deadlock within a
    // shard.
    for (Key key : new TreeSet<>(lock.keys())) {
      if (!takeHeld(key)) {
        byShard.computeIfAbsent(context.routing().shardOf(key), _ -> new ArrayList<>()).add(key);
      }
    }
    if (byShard.isEmpty()) {
      complete(step);
      return;
    }
    List<List<Key>> chunks = new ArrayList<>();
    byShard.forEach((shard, keys) -> {
      List<List<Key>> ofShard =
          RequestChunker.split(keys, RequestChunker::size, context.config().pieceBytesMax());
      if (context.attempt().lockShards().add(shard) && ofShard.size() == 1) {
        askedOnce.add(shard);
      }
      chunks.addAll(ofShard);
    });
    pendingChunks = chunks.size();
    if (mayProbeInParallel()) {
      probes = true;
      SpeculativeLocks speculative = context.attempt().speculative();
      chunks.forEach(
          keys -> keys.stream().filter(key -> !speculative.contains(key)).forEach(probed::add));
      probed.forEach(key -> speculative.onRequested(key, mode));
      chunks.forEach(keys -> send(step, keys));
    } else if (isWorthOrdering()) {
      chunks.sort(
          Comparator.comparingInt(keys -> context.routing().shardOf(keys.getFirst()).value()));
      queuedChunks.addAll(chunks);
      send(step, queuedChunks.remove());
    } else {
      chunks.forEach(keys -> send(step, keys));
    }
  }

  /// Returns whether to try all shards at once without waiting. If one refuses, the task releases
  /// what it got and locks in order. An insert always tries, because its keys are usually free.
  private boolean mayProbeInParallel() {
    return lock.policy() == WaitPolicy.WAIT
        && mode != LockMode.KEY_SHARED
        && sequence != 0
        && !contended
        && context.attempt().restarts() == 0
        && pendingChunks > (lock.purpose().inserts() ? 1 : context.config().locksInOrderMax());
  }

  /// Locks acquired sequentially in a global order cannot deadlock. That is worth a few round
  /// trips, and any number of them under contention.
  private boolean isWorthOrdering() {
    return contended
        || context.attempt().restarts() > 0
        || (lock.policy() == WaitPolicy.WAIT
            && pendingChunks <= context.config().locksInOrderMax());
  }

  /// Takes a key's row from a lock that the transaction already holds; returns whether there is
  /// such a lock.
  private boolean takeHeld(Key key) {
    if (sequence == 0) {
      return false;
    }
    Attempt attempt = context.attempt();
    // The shard may only read a key that exists there, and the commit would verify that as a lock.
    boolean needsNoLockIfWritten = isOptional() || lock.purpose() == Purpose.INSERT_IF_ABSENT;
    Version own = needsNoLockIfWritten ? attempt.writes().get(key) : null;
    Row row = own == null ? attempt.rows().lockedRow(key, mode) : new Row(key, own);
    if (row != null && mayBeReinserted(row)) {
      return false;
    }
    if (row != null) {
      rows.put(key, row);
      return true;
    }
    SpeculativeLocks.Granted ahead = attempt.speculative().get(key, mode);
    if (ahead == null || mayBeReinserted(ahead.held().row())) {
      return false;
    }
    TxnRowCache.CachedRow held = ahead.held();
    if (mode == LockMode.EXCLUSIVE) {
      attempt.lockedForRemoval().add(key);
    }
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

  /// Returns whether only the shard can tell if a held row is the one that the snapshot has.
  private boolean mayBeReinserted(Row row) {
    long after = reinsertedAfter();
    return after != 0 && row.version().exists() && row.version().timestamp() > after;
  }

  private long reinsertedAfter() {
    Attempt attempt = context.attempt();
    return lock.findsReinserted() && attempt.isolation() == Isolation.READ_COMMITTED
        ? attempt.readAt()
        : 0;
  }

  /// Returns whether the locks only make other inserters wait. With a fixed snapshot the write of a
  /// key is validated in any case, so the transaction needs no lock on a key that it has written,
  /// and can commit if the lock is lost.
  private boolean isOptional() {
    return lock.purpose().inserts() && context.attempt().isolation() != Isolation.READ_COMMITTED;
  }

  private void send(CoordinatorStep step, List<Key> keys) {
    Attempt attempt = context.attempt();
    TxnRef txn = attempt.ensureAnchor(keys.getFirst());
    long readAt = attempt.isolation() == Isolation.READ_COMMITTED ? 0 : attempt.readAt();
    ShardId shard = context.routing().shardOf(keys.getFirst());
    ReadsIfLocked reads = mustLockAll(keys) ? ReadsIfLocked.NONE : readsIfLocked();
    boolean removes =
        lock.purpose() == Purpose.REMOVAL
            || (mode == LockMode.EXCLUSIVE && reads == ReadsIfLocked.NONE);
    context
        .requests()
        .send(
            step,
            PendingRequests.Scope.COMMAND,
            () -> context.routing().shardOf(keys.getFirst()),
            new Request.Lock(
                txn,
                keys,
                mode,
                probes ? WaitPolicy.NOWAIT : lock.policy(),
                readAt,
                sequence,
                reads,
                removes,
                reinsertedAfter()),
            new PendingRequests.ResponseHandler() {
              @Override
              public void answered(CoordinatorStep next, Response response) {
                if (response instanceof Response.Locked locked) {
                  recordClaims(shard, locked, removes);
                } else {
                  askedOnce.clear();
                }
                LockTask.this.onResponse(next, keys, response);
              }

              @Override
              public boolean retryAfterFailure(CoordinatorStep next) {
                askedOnce.clear();
                return !resendIfSplit(next, keys);
              }
            });
  }

  /// Records what a leader already knows, which spares later requests that would tell it.
  private void recordClaims(ShardId shard, Response.Locked locked, boolean removes) {
    List<Key> keys = Lists.map(locked.rows(), Row::key);
    if (locked.holdsNone() && askedOnce.remove(shard)) {
      context.attempt().lockShards().remove(shard);
      neverLocked.addAll(keys);
    } else if (removes) {
      context.attempt().lockedForRemoval().addAll(keys);
    }
  }

  private ReadsIfLocked readsIfLocked() {
    return switch (sequence == 0 ? Purpose.KEYS : lock.purpose()) {
      case ROWS, REMOVAL -> ReadsIfLocked.ABSENT;
      case INSERT_IF_ABSENT -> ReadsIfLocked.EXISTING;
      case KEYS, INSERT -> ReadsIfLocked.NONE;
    };
  }

  /// Returns whether some key keeps its lock whether or not it exists, because it is written. The
  /// response would not tell if the shard had only read it.
  private boolean mustLockAll(List<Key> keys) {
    Attempt attempt = context.attempt();
    return readsIfLocked() != ReadsIfLocked.NONE
        && Lists.any(
            keys, key -> attempt.writes().contains(key) && attempt.locks().mode(key) == null);
  }

  /// Splits and resends a chunk whose keys are now on several shards; returns whether it did.
  private boolean resendIfSplit(CoordinatorStep step, List<Key> keys) {
    Collection<List<Key>> parts = RequestChunker.byShard(context.routing(), keys, key -> key);
    parts.forEach(
        part -> context.attempt().lockShards().add(context.routing().shardOf(part.getFirst())));
    if (parts.size() == 1) {
      return false;
    }
    pendingChunks += parts.size() - 1;
    parts.forEach(part -> send(step, part));
    return true;
  }

  private void onResponse(CoordinatorStep step, List<Key> keys, Response response) {
    if ((probes && response instanceof Response.LockRefused)
        || (response instanceof Response.Waiting && !context.attempt().speculative().isEmpty())) {
      context.requests().cancelCommand();
      context.releaseSpeculative(step);
      // The new task has a higher sequence number, so the release does not apply to its keys.
      LockTask inOrder = new LockTask(context, pusher, refresher, lock, required, callback);
      inOrder.contended = true;
      inOrder.start(step);
      return;
    }
    if (!(response instanceof Response.Waiting)) {
      pusher.clearWaitEdges(step);
    }
    if (response instanceof Response.Locked locked) {
      bytes += ReadTask.size(locked.rows());
    }
    if (response instanceof Response.TooLarge && keys.size() > 1) {
      pendingChunks++;
      queuedChunks.addFirst(keys.subList(keys.size() / 2, keys.size()));
      send(step, keys.subList(0, keys.size() / 2));
    } else if (response instanceof Response.TooLarge || bytes > BYTES_MAX) {
      // As after a refused lock, the keys already locked stay locked until the transaction ends.
      String why = "the values are too many bytes; lock fewer keys at once";
      context.returnResult(step, new TxnResult.Failed(TxnResult.Reason.INVALID, why, null));
    } else if (response instanceof Response.Locked locked) {
      locked
          .rows()
          .forEach(row -> {
            rows.put(row.key(), row);
            grants.put(row.key(), new Grant(locked.at(), locked.grant()));
          });
      skipped.addAll(locked.skipped());
      reinserted.addAll(locked.reinserted());
      locked.intents().forEach(intent -> pusher.resolveIfEnded(step, intent.txn(), intent.key()));
      latest = locked.rows().isEmpty() ? latest : Math.max(latest, locked.at());
      pendingChunks--;
      if (pendingChunks == 0) {
        complete(step);
      } else if (!queuedChunks.isEmpty()) {
        send(step, queuedChunks.remove());
      }
    } else if (response instanceof Response.Waiting waiting) {
      long timeout = context.lockTimeoutMillis();
      if (timeout > 0 && waiting.waitedMillis() >= timeout) {
        refuse(step, Conflict.Kind.LOCK_TIMEOUT, waiting);
        return;
      }
      wait(step, keys, waiting);
    } else if (response instanceof Response.LockRefused refused) {
      refused.blockers().stream()
          .limit(1)
          .forEach(first -> pusher.resolveIfEnded(step, first.txn(), refused.key()));
      refuse(
          step,
          Conflict.Kind.LOCK_NOT_AVAILABLE,
          new Response.Waiting(refused.key(), refused.blockers(), 0));
    } else {
      throw UnexpectedResponse.error(Request.Lock.class, response);
    }
  }

  private void wait(CoordinatorStep step, List<Key> keys, Response.Waiting waiting) {
    TxnRef self = context.attempt().ensureAnchor(keys.getFirst());
    pusher.checkDeadlock(
        step,
        self,
        waiting,
        new Pusher.DeadlockCheckCallback() {
          @Override
          public void onRetry(CoordinatorStep next) {
            send(next, keys);
          }

          @Override
          public void onConflict(CoordinatorStep next, Conflict conflict) {
            context.failAttempt(next, conflict);
          }
        });
  }

  private void refuse(CoordinatorStep step, Conflict.Kind kind, Response.Waiting waiting) {
    TxnRef other = waiting.blockers().stream().findFirst().map(Blocker::txn).orElse(null);
    Conflict conflict = new Conflict(kind, other, waiting.key(), 0, waiting.waitedMillis());
    context.returnResult(step, new TxnResult.Refused(conflict));
  }

  private void complete(CoordinatorStep step) {
    Attempt attempt = context.attempt();
    long before = attempt.readAt();
    boolean snapshot = attempt.isolation() == Isolation.SNAPSHOT;
    boolean newer = snapshot && attempt.snapshot().hasRead() && latest > before;
    if (newer && hasFoundDuplicate()) {
      finish(step);
      return;
    }
    // Record the grants only now: after a refused lock the transaction continues with its old
    // snapshot and without these rows.
    grants.forEach(this::recordGrant);
    if (beginsSnapshot && !grants.isEmpty()) {
      attempt.snapshot().moveTo(latest);
      attempt
          .rows()
          .read(Lists.map(needless, key -> Objects.requireNonNull(rows.get(key))), latest);
    }
    if (mode == LockMode.KEY_SHARED) {
      if (before == 0 && attempt.isolation() != Isolation.READ_COMMITTED) {
        attempt.snapshot().moveTo(latest);
      }
      finish(step);
    } else if (attempt.isolation() == Isolation.READ_COMMITTED || grants.isEmpty()) {
      finish(step);
    } else if (newer) {
      Key changed = grants.keySet().iterator().next();
      context.failAttempt(step, Conflict.of(Conflict.Kind.WRITE_CHANGED, null, changed, latest));
    } else if (snapshot && attempt.snapshot().hasRead()) {
      finish(step);
    } else if (snapshot && holdsOnlyNewKeys()) {
      // Each of these keys is validated from its own lock, so there is nothing to refresh.
      attempt.snapshot().moveTo(Math.max(before, latest));
      finish(step);
    } else {
      refresher.advance(step, Math.max(before, latest), true, this::finish);
    }
  }

  private boolean hasFoundDuplicate() {
    return lock.purpose().inserts() && grants.keySet().stream().anyMatch(this::exists);
  }

  /// Returns whether the transaction's only locks are this command's, on keys that it will insert.
  private boolean holdsOnlyNewKeys() {
    Attempt attempt = context.attempt();
    return attempt.reads().locks() == grants.size()
        && grants.keySet().stream().allMatch(attempt::isLockedForInsert);
  }

  private boolean exists(Key key) {
    return Objects.requireNonNull(rows.get(key)).version().exists();
  }

  private void recordGrant(Key key, Grant grant) {
    Attempt attempt = context.attempt();
    Row row = Objects.requireNonNull(rows.get(key));
    if (isNeedless(key)) {
      needless.add(key);
      if (exists(key)) {
        attempt.rows().read(List.of(row), grant.at);
      }
    } else if (grant.number != 0) {
      if (isOptional() && !exists(key) && attempt.locks().mode(key) == null) {
        attempt.markLockedForInsert(key);
      }
      long at = grant.at;
      if (isReference(key)) {
        at = attempt.readAt();
        if (row.version().timestamp() > at) {
          attempt.newerReferences().add(key, at, row.version().timestamp());
        }
      }
      attempt.locks().onGranted(key, mode, grant.number, at);
      cacheRow(row, grant.at);
    }
    if (mode != LockMode.KEY_SHARED) {
      attempt.reads().locked(key, grant.at);
      attempt.snapshot().recordLockTimestamp(grant.at);
    }
  }

  /// Returns whether the commit decides later if it must follow the version that the lock returned.
  private boolean isReference(Key key) {
    return mode == LockMode.KEY_SHARED
        && context.attempt().isolation() == Isolation.SERIALIZABLE
        && context.attempt().readAt() != 0
        && exists(key);
  }

  private void cacheRow(Row row, long at) {
    Attempt attempt = context.attempt();
    attempt.speculative().claim(row.key(), mode);
    attempt.rows().locked(row, at, mode);
    if (mode != LockMode.KEY_SHARED && row.version().exists()) {
      attempt.reads().unchanged(row.key(), row.version().timestamp(), at);
    }
  }

  /// Returns whether a key was locked only to learn whether it exists.
  private boolean isNeedless(Key key) {
    Attempt attempt = context.attempt();
    return readsIfLocked() == (exists(key) ? ReadsIfLocked.EXISTING : ReadsIfLocked.ABSENT)
        && !attempt.writes().contains(key)
        && attempt.locks().mode(key) == null
        && attempt.reads().lockedAt(key) == null;
  }

  private void finish(CoordinatorStep step) {
    Attempt attempt = context.attempt();
    Map<Key, @Nullable LockMode> released = new LinkedHashMap<>();
    for (Key key : needless) {
      attempt.onUnlocked(key);
      if (probed.contains(key)) {
        attempt.speculative().claim(key, mode);
      }
      if (!attempt.speculative().contains(key) && !neverLocked.contains(key)) {
        released.put(key, null);
      }
    }
    new UnlockTask(context, PendingRequests.Scope.BACKGROUND, _ -> {}).start(step, released);
    if (isOptional()) {
      // The check that a key is free fixes the snapshot, as any other read does.
      attempt.snapshot().markRead();
    }
    rows.replaceAll((key, row) -> {
      Version own = attempt.writes().get(key);
      return own == null ? row : new Row(key, new Version(row.version().timestamp(), own.value()));
    });
    callback.onLocked(step, rows, skipped, reinserted);
  }
}
