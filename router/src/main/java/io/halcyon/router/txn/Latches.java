package io.halcyon.router.txn;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.txn.coordinator.Input;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnRef;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// Orders the retries of this router's transactions on contended keys
/// (docs/internals/two-phase-commit.md#contention).
///
/// At the shards, a transaction would lock one key and wait for the next, blocking all transactions
/// that need the first. Wait chains would form in which only the head makes progress. Here a
/// transaction acquires all its keys at once or none, as in conservative two-phase locking
/// (Bernstein, Hadzilacos and Goodman 1987, section 3.4), so transactions with disjoint keys run
/// concurrently. A later transaction may overtake one that still lacks a key, but only a limited
/// number of times.
///
/// Latches affect only performance; the shards' locks provide isolation.
///
/// Thread-safe; never blocks.
final class Latches {
  /// Once the head of a key's queue has been overtaken this often, the key is reserved for it.
  static final int OVERTAKEN_MAX = 8;

  /// The keys that one transaction holds or waits for.
  static final class Claim {
    private final TxnRef txn;
    private final List<Key> keys;
    private final Runnable granted;
    private int overtaken;

    /// @param keys must be distinct
    /// @param granted called at most once, on the thread that released the last missing key,
    ///   outside any lock
    Claim(TxnRef txn, List<Key> keys, Runnable granted) {
      this.txn = txn;
      this.keys = List.copyOf(keys);
      this.granted = granted;
    }
  }

  private static final class Latch {
    private final SequencedSet<Claim> queue = new LinkedHashSet<>();
    private @Nullable Claim holder;

    /// Returns the claim that holds the key or for which it is reserved; null if the key is free.
    @Nullable Claim owner() {
      boolean kept =
          holder == null && !queue.isEmpty() && queue.getFirst().overtaken >= OVERTAKEN_MAX;
      return kept ? queue.getFirst() : holder;
    }
  }

  private final Object lock = new Object();

  @GuardedBy("lock")
  private final Map<Key, Latch> latches = new HashMap<>();

  private volatile boolean inUse;

  /// Returns whether any latch is held or awaited. Takes no lock.
  boolean inUse() {
    return inUse;
  }

  /// Acquires all keys of a claim, or queues it. In both cases the claim must be released.
  ///
  /// @return whether the keys were acquired; if not, the claim's callback runs when they are
  boolean acquire(Claim claim) {
    synchronized (lock) {
      claim.keys.forEach(key -> latch(key).queue.add(claim));
      inUse = !latches.isEmpty();
      return grant(claim);
    }
  }

  /// Releases a claim's keys, or removes it from their queues.
  void release(Claim claim) {
    List<Claim> next = new ArrayList<>();
    synchronized (lock) {
      for (Key key : claim.keys) {
        Latch latch = latch(key);
        latch.queue.remove(claim);
        if (latch.holder == claim) {
          latch.holder = null;
        }
      }
      claim.keys.forEach(key -> grantNext(key, next));
      inUse = !latches.isEmpty();
    }
    next.forEach(granted -> granted.granted.run());
  }

  /// Returns a transaction that holds or has reserved one of the keys; null if there is none.
  Input.@Nullable Preempted findConflicting(List<Key> keys) {
    synchronized (lock) {
      for (Key key : keys) {
        Latch latch = latches.get(key);
        Claim owner = latch == null ? null : latch.owner();
        if (owner != null) {
          return new Input.Preempted(key, owner.txn);
        }
      }
      return null;
    }
  }

  @GuardedBy("lock")
  private Latch latch(Key key) {
    return latches.computeIfAbsent(key, _ -> new Latch());
  }

  @GuardedBy("lock")
  private void grantNext(Key key, List<Claim> next) {
    Latch latch = latch(key);
    if (latch.holder != null) {
      return;
    }
    if (latch.queue.isEmpty()) {
      latches.remove(key);
      return;
    }
    for (Claim waiting : latch.queue) {
      if (grant(waiting)) {
        next.add(waiting);
        return;
      }
    }
  }

  /// All queues are in arrival order, so no key is ever reserved against the oldest claim.
  @GuardedBy("lock")
  private boolean grant(Claim claim) {
    for (Key key : claim.keys) {
      Claim owner = latch(key).owner();
      if (owner != null && owner != claim) {
        return false;
      }
    }
    for (Key key : claim.keys) {
      Latch latch = latch(key);
      latch.queue.getFirst().overtaken++;
      latch.queue.remove(claim);
      latch.holder = claim;
    }
    return true;
  }
}
