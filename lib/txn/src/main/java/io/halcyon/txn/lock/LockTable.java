package io.halcyon.txn.lock;

import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The lock table of one shard's leader in one term. Each key has a {@link LockEntry}, which orders
/// its waiters by age.
///
/// An owner is a coordinator's transaction across all its attempts, so a restart keeps its locks
/// and queue positions. Each lock names one attempt, whose liveness and wait-for edges its waiters
/// look up; a heartbeat [passes][#touch] it to the current attempt. This class does not notify
/// waiters; {@link #release} returns the keys whose waiters should retry.
///
/// | state of (owner, key) | input | next |
/// |---|---|---|
/// | none | `acquire`, no blocker | holder |
/// | none | `acquire`, `mayQueue` | queued |
/// | none | `acquire` otherwise | none |
/// | queued | `acquire` again | queued; the position's timeout restarts |
/// | queued | `acquire` again, no conflicting holder or older waiter | holder |
/// | queued | `expire`, no recent request or the deadline has passed | none |
/// | holder | `touch` by a later attempt | holder, in that attempt's name |
/// | holder | `expire`, no recent heartbeat or the deadline has passed | none |
/// | holder, queued | `unlock` | holder in a weaker mode, or none |
/// | any | `release` | none |
///
/// Each new lock gets the next *grant number*. An owner that remembers {@link #lastGrant} can later
/// check whether it has held a lock without interruption since then. A lock that is
/// [restored][#restore] from another table keeps the numbers that were valid there.
///
/// Not thread-safe.
public final class LockTable {
  /// The keys that one owner holds or waits for.
  private static final class OwnerLocks {
    private final Set<Key> keys = new LinkedHashSet<>();
    // The keys with a queue position or a deadline, which can expire while the owner is alive.
    private final Set<Key> timed = new LinkedHashSet<>();
    private long heartbeatMillis;
    // No held lock names an earlier attempt, so most heartbeats need not visit the keys.
    private int earliestAttempt = Integer.MAX_VALUE;

    OwnerLocks(long nowMillis) {
      heartbeatMillis = nowMillis;
    }
  }

  /// The approximate heap overhead of a locked key, excluding the key's bytes.
  public static final int LOCK_BYTES = 500;

  private final Map<Key, LockEntry> entries = new HashMap<>();
  // In arrival order, so that iteration is deterministic.
  private final Map<Owner, OwnerLocks> byOwner = new LinkedHashMap<>();
  private long bytes;

  private long lastGrant;

  /// @param firstGrant a positive random number, far from that of any other table
  public LockTable(long firstGrant) {
    this.lastGrant = firstGrant;
  }

  /// Returns an empty table.
  ///
  /// @param seed a random number, so that no other table issues the same grant numbers
  public static LockTable seeded(long seed) {
    return new LockTable((seed >>> 2) + 1);
  }

  /// Acquires a lock, or joins its queue.
  ///
  /// @param untilMillis the request's deadline, after which its queue position blocks no other
  ///   request
  /// @return the blockers; empty if the lock is now held
  public List<Blocker> acquire(
      TxnRef owner, Key key, LockMode mode, boolean mayQueue, long nowMillis, long untilMillis) {
    LockEntry entry = entries.computeIfAbsent(key, this::newEntry);
    Owner owning = owner.id().owner();
    Claim held = entry.held(owning);
    if (held != null && held.mode.covers(mode)) {
      held.renew(owner, nowMillis, untilMillis);
      held.grant = held.grant == 0 ? ++lastGrant : held.grant;
      index(owning, key, entry, nowMillis).heartbeatMillis = nowMillis;
      return List.of();
    }
    Claim waiting = entry.waiting(owning);
    List<Blocker> blockers = entry.blockers(owning, mode, nowMillis);
    if (blockers.isEmpty()) {
      if (waiting != null) {
        waiting.renew(owner, nowMillis, untilMillis);
      }
      Claim claim = waiting == null ? new Claim(owner, mode, nowMillis, untilMillis) : waiting;
      grant(entry, owning, claim, mode);
      index(owning, key, entry, nowMillis).heartbeatMillis = nowMillis;
      return List.of();
    }
    if (held != null && mayQueue) {
      // The queued upgrade keeps this lock, so deadlock detection must follow the attempt that
      // waits.
      held.passTo(owner);
    }
    if (waiting != null) {
      waiting.renew(owner, nowMillis, untilMillis);
      waiting.mode = mode.covers(waiting.mode) ? mode : waiting.mode;
    } else if (mayQueue) {
      entry.enqueue(owning, new Claim(owner, mode, nowMillis, untilMillis));
      index(owning, key, entry, nowMillis);
    } else {
      drop(key, entry);
    }
    return blockers;
  }

  private OwnerLocks index(Owner owner, Key key, LockEntry entry, long nowMillis) {
    OwnerLocks owned = byOwner.computeIfAbsent(owner, _ -> new OwnerLocks(nowMillis));
    owned.keys.add(key);
    Claim held = entry.held(owner);
    if (held != null) {
      owned.earliestAttempt = Math.min(owned.earliestAttempt, held.txn.id().attempt());
    }
    if (held == null || held.deadlineMillis != Long.MAX_VALUE || entry.waiting(owner) != null) {
      owned.timed.add(key);
    } else {
      owned.timed.remove(key);
    }
    return owned;
  }

  private void grant(LockEntry entry, Owner owning, Claim claim, LockMode mode) {
    claim.mode = mode;
    Claim weaker = entry.hold(owning, claim);
    claim.grant = weaker == null || weaker.grant == 0 ? ++lastGrant : weaker.grant;
    if (weaker != null) {
      claim.earlier = weaker.earlier;
      claim.sequence = Math.max(claim.sequence, weaker.sequence);
    }
  }

  /// Records that an owner holds a key's lock in order to delete the key.
  public void markRemoval(Owner owner, Key key) {
    LockEntry entry = entries.get(key);
    Claim held = entry == null ? null : entry.held(owner);
    if (held != null) {
      held.removes = true;
    }
  }

  /// Returns whether a key's lock is held in order to delete the key.
  public boolean isBeingRemoved(Key key) {
    LockEntry entry = entries.get(key);
    return entry != null && entry.isBeingRemoved();
  }

  /// Returns whether an owner holds or waits for any lock.
  public boolean hasClaims(Owner owner) {
    return byOwner.containsKey(owner);
  }

  /// Returns whether any owner holds or waits for a key's lock.
  public boolean isClaimed(Key key) {
    return entries.containsKey(key);
  }

  /// Returns the grant number of the newest lock.
  public long lastGrant() {
    return lastGrant;
  }

  /// Returns whether an owner has held a lock without interruption since {@link #lastGrant}
  /// returned `grant`; here, or in a table from which the lock was restored.
  public boolean heldSince(Owner owner, Key key, long grant) {
    LockEntry entry = entries.get(key);
    Claim held = entry == null ? null : entry.held(owner);
    return held != null
        && ((held.grant != 0 && held.grant <= grant && grant <= lastGrant)
            || held.earlier.contains(grant));
  }

  /// Records the sequence number of the command that requested a key, for {@link #unlock}.
  public void recordSequence(Owner owner, Key key, long sequence) {
    LockEntry entry = entries.get(key);
    if (entry == null) {
      return;
    }
    Claim held = entry.held(owner);
    if (held != null) {
      held.sequence = Math.max(held.sequence, sequence);
    }
    Claim waiting = entry.waiting(owner);
    if (waiting != null) {
      waiting.sequence = Math.max(waiting.sequence, sequence);
    }
  }

  /// Releases or downgrades an owner's locks on some keys, and removes it from their queues. Locks
  /// requested by a later command are kept, because this message may be late.
  ///
  /// @param keep the mode that the owner keeps; null for none
  /// @return the keys whose queues may advance
  public Set<Key> unlock(Owner owner, List<Key> keys, @Nullable LockMode keep, long sequence) {
    Set<Key> moved = new LinkedHashSet<>();
    for (Key key : keys) {
      LockEntry entry = entries.get(key);
      if (entry == null) {
        continue;
      }
      Claim held = entry.held(owner);
      Claim waiting = entry.waiting(owner);
      if (waiting != null && waiting.sequence < sequence) {
        leave(owner, key, true, moved);
      }
      if (held == null || held.sequence >= sequence) {
        continue;
      }
      if (keep == null) {
        leave(owner, key, false, moved);
      } else if (!keep.covers(held.mode)) {
        held.mode = keep;
        moved.add(key);
      }
    }
    return moved;
  }

  /// Returns the blockers of a lock that the owner waits for.
  public List<Blocker> blockers(TxnRef owner, Key key, LockMode mode, long nowMillis) {
    LockEntry entry = entries.get(key);
    return entry == null ? List.of() : entry.blockers(owner.id().owner(), mode, nowMillis);
  }

  /// Returns the time at which the owner began to wait for `key`; `nowMillis` if it is not waiting.
  public long waitingSince(TxnRef owner, Key key, long nowMillis) {
    LockEntry entry = entries.get(key);
    Claim claim = entry == null ? null : entry.waiting(owner.id().owner());
    return claim == null ? nowMillis : claim.sinceMillis;
  }

  /// Releases all locks and queue positions of an attempt and of its owner's earlier attempts.
  /// Those requested by a later attempt are kept, because this message may be late.
  ///
  /// @return the keys whose queues may advance; their waiters must retry
  public Set<Key> release(TxnId attempt) {
    Owner owner = attempt.owner();
    Set<Key> moved = new LinkedHashSet<>();
    OwnerLocks owned = byOwner.get(owner);
    if (owned == null) {
      return moved;
    }
    for (Key key : List.copyOf(owned.keys)) {
      LockEntry entry = entries.get(key);
      if (entry == null || entry.isClaimedAfter(attempt)) {
        continue;
      }
      entry.release(owner);
      entry.leaveQueue(owner);
      forget(owner, key);
      drop(key, entry);
      moved.add(key);
    }
    return moved;
  }

  /// Grants a lock to the owner of an intent found in the replicated state, ahead of all waiters.
  /// Does nothing if the key has a holder.
  public void adopt(TxnRef owner, Key key, long nowMillis) {
    LockEntry entry = entries.computeIfAbsent(key, this::newEntry);
    Owner owning = owner.id().owner();
    if (!entry.isHeld()) {
      Claim claim = new Claim(owner, LockMode.EXCLUSIVE, nowMillis, Long.MAX_VALUE);
      grant(entry, owning, claim, LockMode.EXCLUSIVE);
      index(owning, key, entry, nowMillis);
    }
  }

  /// Drops an owner's lock unless other transactions share it or wait for it. The intent replaces
  /// the lock until it is [adopted][#adopt].
  public void replaceWithIntent(Owner owner, Key key) {
    LockEntry entry = entries.get(key);
    if (entry != null && entry.isUncontended()) {
      entry.release(owner);
      forget(owner, key);
      drop(key, entry);
    }
  }

  /// Extends an owner's locks after a heartbeat, and passes those of its earlier attempts to `txn`.
  /// An earlier attempt sends no heartbeats, so a waiter would see none of its wait-for edges and
  /// finally abort it. Queue positions are left alone, because the owner may have abandoned them.
  public void touch(TxnRef txn, long nowMillis) {
    Owner owner = txn.id().owner();
    OwnerLocks owned = byOwner.get(owner);
    if (owned == null) {
      return;
    }
    owned.heartbeatMillis = nowMillis;
    if (owned.earliestAttempt < txn.id().attempt()) {
      owned.earliestAttempt = txn.id().attempt();
      for (Key key : owned.keys) {
        Claim held = Objects.requireNonNull(entries.get(key)).held(owner);
        if (held != null) {
          held.passTo(txn);
        }
      }
    }
  }

  /// Drops queue positions without a request since `queuedBefore`, locks without a heartbeat since
  /// `heldBefore`, and both kinds if their deadline has passed.
  ///
  /// @return the keys whose queues may advance
  public Set<Key> expire(long queuedBefore, long heldBefore, long nowMillis) {
    List<Map.Entry<Owner, Key>> places = new ArrayList<>();
    List<Map.Entry<Owner, Key>> locks = new ArrayList<>();
    byOwner.forEach((owner, owned) -> {
      boolean silent = owned.heartbeatMillis < heldBefore;
      for (Key key : silent ? owned.keys : owned.timed) {
        LockEntry entry = entries.get(key);
        if (entry != null) {
          if (stale(entry.waiting(owner), queuedBefore, nowMillis)) {
            places.add(Map.entry(owner, key));
          }
          Claim held = entry.held(owner);
          if (held != null && (silent || held.deadlineMillis < nowMillis)) {
            locks.add(Map.entry(owner, key));
          }
        }
      }
    });
    Set<Key> moved = new LinkedHashSet<>();
    places.forEach(place -> leave(place.getKey(), place.getValue(), true, moved));
    locks.forEach(lock -> leave(lock.getKey(), lock.getValue(), false, moved));
    return moved;
  }

  private static boolean stale(@Nullable Claim claim, long before, long nowMillis) {
    return claim != null && (claim.requestedMillis < before || claim.deadlineMillis < nowMillis);
  }

  private void leave(Owner owner, Key key, boolean place, Set<Key> moved) {
    LockEntry entry = entries.get(key);
    if (entry == null) {
      return;
    }
    if (place) {
      entry.leaveQueue(owner);
    } else {
      entry.release(owner);
    }
    if (entry.held(owner) == null && entry.waiting(owner) == null) {
      forget(owner, key);
    }
    moved.add(key);
    drop(key, entry);
  }

  private void forget(Owner owner, Key key) {
    OwnerLocks owned = byOwner.get(owner);
    if (owned != null) {
      owned.timed.remove(key);
      if (owned.keys.remove(key) && owned.keys.isEmpty()) {
        byOwner.remove(owner);
      }
    }
  }

  /// Returns the locks and queue positions of the selected keys, starting with owners that have few
  /// locks. The table must not change during the iteration.
  public Iterator<SavedLock> save(Predicate<Key> which, long nowMillis) {
    List<Map.Entry<Owner, Key>> all = new ArrayList<>();
    byOwner.entrySet().stream()
        .sorted(Comparator.comparingInt(each -> each.getValue().keys.size()))
        .forEachOrdered(
            each -> each.getValue().keys.forEach(key -> all.add(Map.entry(each.getKey(), key))));
    return all.stream()
        .filter(each -> which.test(each.getValue()))
        .flatMap(each -> saved(each.getKey(), each.getValue(), nowMillis).stream())
        .iterator();
  }

  private List<SavedLock> saved(Owner owner, Key key, long nowMillis) {
    LockEntry entry = Objects.requireNonNull(entries.get(key));
    List<SavedLock> saved = new ArrayList<>(1);
    for (SavedLock.State state : SavedLock.State.values()) {
      Claim claim = entry.claims(state).get(owner);
      // A claim with a deadline belongs to a single operation, whose call ends with its
      // participant.
      if (claim != null && claim.deadlineMillis == Long.MAX_VALUE) {
        GrantHistory grants =
            claim.grant == 0 ? claim.earlier : claim.earlier.with(claim.grant, lastGrant);
        long age = nowMillis - claim.sinceMillis;
        saved.add(new SavedLock(key, claim.txn, claim.mode, state, age, claim.sequence, grants));
      }
    }
    return saved;
  }

  /// Adds a lock that another table has saved. This table must not have served the key since then.
  public void restore(SavedLock lock, long nowMillis) {
    Claim claim = new Claim(lock.txn(), lock.mode(), nowMillis - lock.ageMillis(), Long.MAX_VALUE);
    claim.sequence = lock.sequence();
    claim.earlier = lock.grants();
    Owner owner = lock.txn().id().owner();
    LockEntry entry = entries.computeIfAbsent(lock.key(), this::newEntry);
    entry.claims(lock.state()).put(owner, claim);
    index(owner, lock.key(), entry, nowMillis);
  }

  /// Prepares the table for a new participant. Drops the claims of single operations and of keys
  /// that are not `owned`. The other claims get a full timeout, because no heartbeat could arrive
  /// in the meantime.
  public void resume(Predicate<Key> owned, long nowMillis) {
    for (Key key : List.copyOf(entries.keySet())) {
      LockEntry entry = Objects.requireNonNull(entries.get(key));
      boolean stays = owned.test(key);
      for (SavedLock.State state : SavedLock.State.values()) {
        for (Claim claim : List.copyOf(entry.claims(state).values())) {
          claim.requestedMillis = nowMillis;
          if (!stays || claim.deadlineMillis != Long.MAX_VALUE) {
            leave(claim.txn.id().owner(), key, state != SavedLock.State.HELD, new HashSet<>());
          }
        }
      }
    }
    byOwner.values().forEach(each -> each.heartbeatMillis = nowMillis);
  }

  private LockEntry newEntry(Key key) {
    bytes += LOCK_BYTES + key.bytes().length;
    return new LockEntry();
  }

  private void drop(Key key, LockEntry entry) {
    if (entry.isEmpty() && entries.remove(key) != null) {
      bytes -= LOCK_BYTES + key.bytes().length;
    }
  }

  /// Returns the approximate heap usage.
  public long bytes() {
    return bytes;
  }

  /// Returns the transactions that hold locks, for `txn list`.
  public List<TxnRef> holders() {
    Iterator<LockEntry> all = entries.values().iterator();
    Set<TxnRef> found = new LinkedHashSet<>();
    while (all.hasNext()) {
      all.next().claims(SavedLock.State.HELD).values().forEach(claim -> found.add(claim.txn));
    }
    return List.copyOf(found);
  }

  /// Returns how many keys are locked or waited for.
  public int size() {
    return entries.size();
  }
}
