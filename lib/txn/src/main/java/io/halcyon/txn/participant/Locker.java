package io.halcyon.txn.participant;

import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.lock.Blocker;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.Lock.ReadsIfLocked;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Version;
import io.halcyon.txn.record.Write;
import java.util.ArrayList;
import java.util.List;

/// Evaluates lock requests, and acquires the locks of writes. A key's intent blocks like a lock,
/// even if the lock table has lost it.
final class Locker {
  /// Limits the reported intents, because the coordinator queries the anchor of each.
  private static final int INTENTS_REPORTED_MAX = 8;

  private final ParticipantContext context;
  private final Reader reader;

  Locker(ParticipantContext context, Reader reader) {
    this.context = context;
    this.reader = reader;
  }

  /// Returns the blockers of `owner`'s lock request: holders, waiters ahead of it, or an intent.
  List<Blocker> blockers(ParticipantStep step, TxnRef owner, Key key, LockMode mode) {
    List<Blocker> blockers = context.locks().blockers(owner, key, mode, step.millis());
    Intent intent = context.state().intent(key);
    if (!blockers.isEmpty() || intent == null || intent.txn().id().equals(owner.id())) {
      return blockers;
    }
    return List.of(new Blocker(intent.txn(), LockMode.EXCLUSIVE, false, 0));
  }

  WaitReason lock(ParticipantStep step, Call call, Request.Lock lock) {
    List<Key> skipped = new ArrayList<>();
    List<Key> locked = new ArrayList<>();
    List<Key> onlyRead = new ArrayList<>(0);
    for (Key key : lock.keys()) {
      if (readsInsteadOfLocking(step, call, lock, key)) {
        locked.add(key);
        onlyRead.add(key);
        continue;
      }
      if (lock.readsIfLocked() == ReadsIfLocked.EXISTING && context.inFlight().isBusy(key)) {
        // The change in flight decides whether the key needs a lock.
        return new WaitReason.ForKey(key);
      }
      List<Blocker> blockers =
          acquire(step, call, lock.txn(), key, lock.mode(), lock.policy() == WaitPolicy.WAIT);
      context.locks().recordSequence(lock.txn().id().owner(), key, lock.sequence());
      if (blockers.isEmpty()) {
        if (lock.removes()) {
          context.locks().markRemoval(lock.txn().id().owner(), key);
        }
        locked.add(key);
        continue;
      }
      if (lock.mode() == LockMode.KEY_SHARED
          && context.locks().heldSince(lock.txn().id().owner(), key, context.locks().lastGrant())) {
        // No lock conflicts, so wait regardless of the policy: only the outcome of a commit is
        // pending.
        return new WaitReason.ForLock(key);
      }
      switch (lock.policy()) {
        case WAIT -> {
          // The request may have queued for these keys while their writers were committing.
          var _ =
              context.locks().unlock(lock.txn().id().owner(), onlyRead, null, lock.sequence() + 1);
          return new WaitReason.ForLock(key);
        }
        case NOWAIT -> {
          return step.reply(call, new Response.LockRefused(key, blockers), 0);
        }
        case SKIP_LOCKED -> skipped.add(key);
      }
    }
    for (Key key : locked) {
      if (context.inFlight().isBusy(key) && context.inFlight().resolving(key) == null) {
        return new WaitReason.ForKey(key);
      }
    }
    return readLocked(step, call, lock, locked, skipped);
  }

  /// Returns whether a request needs only to read a key. A search for a row thus does not wait for
  /// an uncommitted insert of it, and an insert waits only for a holder that deletes the key.
  private boolean readsInsteadOfLocking(
      ParticipantStep step, Call call, Request.Lock lock, Key key) {
    boolean mayRead =
        switch (lock.readsIfLocked()) {
          case NONE -> false;
          // A statement that begins with such a request must leave no lock on an absent row.
          case ABSENT ->
              (lock.policy() == WaitPolicy.SKIP_LOCKED && lock.keys().size() == 1)
                  ? isNeitherHeldNorWritten(lock.txn(), key)
                  : isOnlyLockedByOthers(step, lock.txn(), key, lock.mode());
          // Even a free key: a request that waits for another must not hold this one meanwhile.
          case EXISTING ->
              isNeitherHeldNorWritten(lock.txn(), key) && !context.locks().isBeingRemoved(key);
        };
    if (!mayRead) {
      return false;
    }
    boolean exists = newest(key, leastReadTimestamp(step, call, lock)).exists();
    return exists == (lock.readsIfLocked() == ReadsIfLocked.EXISTING);
  }

  /// Returns the lowest timestamp at which a request may read its keys. One that has waited for the
  /// bound keeps its timestamp: while the HLC leads the bound, no renewal covers a later reading.
  static long leastReadTimestamp(ParticipantStep step, Call call, Request.Lock lock) {
    long assigned = Math.max(call.readAt, lock.readAt());
    return assigned == 0 ? step.hlc() : assigned;
  }

  /// Returns whether a transaction would have to wait for a key's lock, although it holds none on
  /// the key and no commit is writing it.
  private boolean isOnlyLockedByOthers(ParticipantStep step, TxnRef txn, Key key, LockMode mode) {
    return !context.locks().blockers(txn, key, mode, step.millis()).isEmpty()
        && isNeitherHeldNorWritten(txn, key);
  }

  private boolean isNeitherHeldNorWritten(TxnRef txn, Key key) {
    return !context.locks().heldSince(txn.id().owner(), key, context.locks().lastGrant())
        && !context.inFlight().isBusy(key)
        && context.state().intent(key) == null;
  }

  private Version newest(Key key, long atLeast) {
    return context.state().at(key, Math.max(atLeast, context.state().lastWriteAfter(key, atLeast)));
  }

  /// Acquires a lock and returns the blockers; empty on success.
  private List<Blocker> acquire(
      ParticipantStep step, Call call, TxnRef txn, Key key, LockMode mode, boolean mayQueue) {
    call.mode = mode;
    Intent intent = context.inFlight().resolving(key) == null ? context.state().intent(key) : null;
    boolean foreign = intent != null && !intent.txn().id().equals(txn.id());
    if (intent != null && foreign) {
      context.locks().adopt(intent.txn(), key, step.millis());
    }
    TxnRef preparing = context.inFlight().batchOwner(key);
    if (preparing != null && !preparing.id().equals(txn.id())) {
      // The batch takes the place of its keys' locks.
      context.locks().adopt(preparing, key, step.millis());
    }
    List<Blocker> blockers =
        context.locks().acquire(txn, key, mode, mayQueue, step.millis(), call.deadlineMillis);
    // An intent blocks even if its lock was lost.
    return blockers.isEmpty() && foreign ? blockers(step, txn, key, mode) : blockers;
  }

  /// Reads the newest versions of locked keys, which no other transaction can change meanwhile.
  private WaitReason readLocked(
      ParticipantStep step, Call call, Request.Lock lock, List<Key> locked, List<Key> skipped) {
    long at = leastReadTimestamp(step, call, lock);
    for (Key key : locked) {
      Version resolving = context.inFlight().resolving(key);
      long last =
          resolving == null ? context.state().lastWriteAfter(key, at) : resolving.timestamp();
      at = Math.max(at, last);
    }
    // A key-share lock does not protect the value, and must not push transactions that update it.
    if (lock.mode() != LockMode.KEY_SHARED) {
      // With SKIP LOCKED, the locked keys may differ from those of the last evaluation. Record all
      // of them again.
      reader.recordRead(Lists.map(locked, Span::point), at, lock.txn().id().owner());
    }
    call.readAt = at;
    if (!context.bound().covers(at)) {
      return new WaitReason.ForBound(at);
    }
    long shown = 0;
    long bytes = 0;
    List<Row> rows = new ArrayList<>();
    List<Key> reinserted = new ArrayList<>(0);
    for (Key key : locked) {
      Version resolving = context.inFlight().resolving(key);
      Version version = resolving == null ? context.state().at(key, at) : resolving;
      shown = Math.max(shown, version.timestamp());
      Row row = new Row(key, version);
      bytes += row.bytes();
      if (bytes > Request.Lock.BYTES_MAX) {
        return step.reply(call, new Response.TooLarge(), shown);
      }
      rows.add(row);
      if (lock.reinsertedAfter() != 0 && isReinserted(row, lock.reinsertedAfter())) {
        reinserted.add(key);
      }
    }
    long grant = lock.sequence() == 0 ? 0 : context.locks().lastGrant();
    boolean holdsNone = !context.locks().hasClaims(lock.txn().id().owner());
    return step.reply(
        call,
        new Response.Locked(at, rows, skipped, intentsOn(skipped), grant, holdsNone, reinserted),
        shown);
  }

  /// Returns whether a key was deleted after a timestamp, and has had another version since.
  private boolean isReinserted(Row newest, long after) {
    if (newest.version().timestamp() <= after) {
      return false;
    }
    long deleted = context.state().firstDeletionAfter(newest.key(), after);
    return deleted != 0
        && (newest.version().exists()
            || context.state().lastWriteAfter(newest.key(), after) > deleted);
  }

  private List<Response.Obstacle> intentsOn(List<Key> keys) {
    List<Response.Obstacle> found = new ArrayList<>();
    for (int i = 0; i < keys.size() && found.size() < INTENTS_REPORTED_MAX; i++) {
      Intent intent = context.state().intent(keys.get(i));
      if (intent != null) {
        found.add(new Response.Obstacle(intent.txn(), keys.get(i)));
      }
    }
    return found;
  }

  /// Acquires the locks of writes, whether or not their keys have changes in flight.
  WaitReason acquireAll(ParticipantStep step, Call call, TxnRef txn, List<Write> writes) {
    for (Write write : writes) {
      if (!acquire(step, call, txn, write.key(), modeOf(write), true).isEmpty()) {
        return new WaitReason.ForLock(write.key());
      }
    }
    return ParticipantStep.SETTLED;
  }

  /// Acquires the locks of writes, and waits for the changes in flight on their keys.
  WaitReason lockAll(ParticipantStep step, Call call, TxnRef txn, List<Write> writes) {
    WaitReason wait = acquireAll(step, call, txn, writes);
    if (!wait.isSettled()) {
      return wait;
    }
    for (Write write : writes) {
      if (context.inFlight().isBusy(write.key())) {
        return new WaitReason.ForKey(write.key());
      }
    }
    return ParticipantStep.SETTLED;
  }

  private static LockMode modeOf(Write write) {
    return write.keepsKey() ? LockMode.NO_KEY_EXCLUSIVE : LockMode.EXCLUSIVE;
  }

  /// Returns whether a write would wait for the lock of a row that does not exist.
  boolean wouldWaitForAbsentRow(ParticipantStep step, TxnRef txn, Write write) {
    return isOnlyLockedByOthers(step, txn, write.key(), modeOf(write))
        && !newest(write.key(), step.hlc()).exists();
  }
}
