package io.halcyon.txn.lock;

import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.TxnId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The lock of one key: its holders and its wait queue. Decides who must wait for whom.
///
/// The queue is ordered by age, with the oldest request first. A request that is compatible with
/// the holders still waits behind older conflicting requests, so a stream of shared locks does not
/// starve an exclusive one. A holder that upgrades its lock goes before the others, because they
/// may be waiting for that lock. But a `KEY_SHARED` lock blocks only `EXCLUSIVE` requests and is
/// granted past all others, so a stream of its upgrades would starve those. These upgrades
/// therefore wait by age, unless an `EXCLUSIVE` request or the upgrade of a stronger lock is ahead.
///
/// The queue is ordered by age, not by arrival, because a deadlock victim is also chosen by age
/// (the youngest). The victim's locks then do not pass to another young transaction that would soon
/// be a victim too. Locks move only to older requests, and the oldest request waits only for
/// holders, never for a queue. The age is preserved across restarts and shared by all attempts of a
/// request, and later requests are younger, so no request starves.
///
/// Not thread-safe.
final class LockEntry {
  // In grant order, so that iteration is deterministic.
  private final Map<Owner, Claim> holders = new LinkedHashMap<>();
  // Both are ordered by age. The owners in `upgrades` hold a weaker lock, or did when they
  // queued.
  private final NavigableMap<Owner, Claim> upgrades = new TreeMap<>();
  private final NavigableMap<Owner, Claim> queue = new TreeMap<>();

  @Nullable Claim held(Owner owner) {
    return holders.get(owner);
  }

  @Nullable Claim waiting(Owner owner) {
    Claim upgrade = upgrades.get(owner);
    return upgrade == null ? queue.get(owner) : upgrade;
  }

  /// Returns the claims in a state, as a view.
  Map<Owner, Claim> claims(SavedLock.State state) {
    return switch (state) {
      case HELD -> holders;
      case UPGRADING -> upgrades;
      case QUEUED -> queue;
    };
  }

  /// Queues a claim; as an upgrade if its owner holds the lock.
  void enqueue(Owner owner, Claim claim) {
    (holders.containsKey(owner) ? upgrades : queue).put(owner, claim);
  }

  /// Makes a claim a holder, and returns the owner's weaker lock that it replaces, if any.
  @Nullable Claim hold(Owner owner, Claim claim) {
    leaveQueue(owner);
    return holders.put(owner, claim);
  }

  void release(Owner owner) {
    holders.remove(owner);
  }

  void leaveQueue(Owner owner) {
    upgrades.remove(owner);
    queue.remove(owner);
  }

  boolean isEmpty() {
    return holders.isEmpty() && upgrades.isEmpty() && queue.isEmpty();
  }

  boolean isHeld() {
    return !holders.isEmpty();
  }

  /// Returns whether the lock has one holder and no waiter.
  boolean isUncontended() {
    return holders.size() == 1 && upgrades.isEmpty() && queue.isEmpty();
  }

  /// Returns whether the lock is held in order to delete the key.
  boolean isBeingRemoved() {
    return holders.values().stream()
        .anyMatch(held -> held.removes && held.mode == LockMode.EXCLUSIVE);
  }

  /// Returns whether a later attempt of the same owner holds the lock or waits for it.
  boolean isClaimedAfter(TxnId attempt) {
    Claim held = holders.get(attempt.owner());
    Claim queued = waiting(attempt.owner());
    return (held != null && held.txn.id().attempt() > attempt.attempt())
        || (queued != null && queued.txn.id().attempt() > attempt.attempt());
  }

  /// Returns an owner's blockers: the conflicting holders or, if there are none, the conflicting
  /// waiters ahead of it.
  List<Blocker> blockers(Owner owning, LockMode mode, long nowMillis) {
    List<Blocker> found = new ArrayList<>();
    holders.forEach((holder, claim) -> {
      if (!holder.equals(owning) && !claim.mode.isCompatibleWith(mode)) {
        found.add(new Blocker(claim.txn, claim.mode, false, nowMillis - claim.sinceMillis));
      }
    });
    if (!found.isEmpty()) {
      // The waiters are blocked by the same holders.
      return found;
    }
    Claim held = holders.get(owning);
    if (held == null && !upgrades.containsKey(owning)) {
      boolean byAge =
          !upgrades.isEmpty()
              && waitsByAge(owning, mode)
              && firstConflicting(queue, LockMode.KEY_SHARED, owning).equals(owning);
      before(byAge ? upgrades.headMap(owning) : upgrades, mode, nowMillis, found);
      before(queue.headMap(owning), mode, nowMillis, found);
      return found;
    }
    // Waiting behind an upgrade that waits for this holder, or behind those that follow it, would
    // be a needless deadlock.
    Owner passed = held == null ? owning : firstConflicting(upgrades, held.mode, owning);
    before(upgrades.headMap(passed), mode, nowMillis, found);
    if (waitsByAge(owning, mode)) {
      before(
          queue.headMap(firstConflicting(queue, LockMode.KEY_SHARED, owning)),
          mode,
          nowMillis,
          found);
    }
    return found;
  }

  /// Returns the oldest waiter that a lock in `mode` blocks; `limit` if none is older than that.
  private static Owner firstConflicting(
      NavigableMap<Owner, Claim> waiters, LockMode mode, Owner limit) {
    for (Map.Entry<Owner, Claim> waiter : waiters.headMap(limit).entrySet()) {
      if (!waiter.getValue().mode.isCompatibleWith(mode)) {
        return waiter.getKey();
      }
    }
    return limit;
  }

  private static void before(
      Map<Owner, Claim> queued, LockMode mode, long nowMillis, List<Blocker> found) {
    for (Claim claim : queued.values()) {
      if (!claim.mode.isCompatibleWith(mode) && claim.deadlineMillis >= nowMillis) {
        found.add(new Blocker(claim.txn, claim.mode, true, nowMillis - claim.sinceMillis));
      }
    }
  }

  /// Returns whether neither a request nor any upgrade can wait for the lock of another of them.
  private boolean waitsByAge(Owner owner, LockMode mode) {
    return isWeak(owner, mode)
        && upgrades.entrySet().stream()
            .allMatch(upgrade -> isWeak(upgrade.getKey(), upgrade.getValue().mode));
  }

  private boolean isWeak(Owner owner, LockMode wanted) {
    Claim held = holders.get(owner);
    return wanted != LockMode.EXCLUSIVE && (held == null || held.mode == LockMode.KEY_SHARED);
  }
}
