package io.halcyon.router.transact;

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

/// The order in which this router's transactions try again for keys that they have lost
/// (docs/internals/two-phase-commit.md#contention).
///
/// At the shards they would lock one key and wait for the next, in the way of all who want the
/// first: chains form, of which only the head is at work. Here a transaction gets all its keys at
/// once or none, as in conservative two-phase locking (Bernstein, Hadzilacos and Goodman 1987,
/// section 3.4), so as many are at work as have no key in common. Later ones overtake who still
/// lacks a key, but only so often.
///
/// Latches are about speed alone: what is isolated from what is up to the shards' locks.
///
/// Thread-safe; never blocks.
final class Latches {
  /// Who is first in a key's queue and was overtaken so often has that key kept for it.
  static final int OVERTAKEN_MAX = 8;

  /// What one transaction holds or waits for.
  static final class Claim {
    private final TxnRef txn;
    private final List<Key> keys;
    private final Runnable granted;
    private int overtaken;

    /// @param keys no two of them equal
    /// @param granted called at most once, on the thread that has made way, outside of any lock
    Claim(TxnRef txn, List<Key> keys, Runnable granted) {
      this.txn = txn;
      this.keys = List.copyOf(keys);
      this.granted = granted;
    }
  }

  private static final class Latch {
    private final SequencedSet<Claim> queue = new LinkedHashSet<>();
    private @Nullable Claim holder;

    /// Returns who has the key or has it kept; null if anybody may take it.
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

  /// Returns whether anything is held or waited for; costs no lock.
  boolean inUse() {
    return inUse;
  }

  /// Takes all keys of a claim, or queues it; either way it must be released.
  ///
  /// @return whether it has them now; if not it will be told
  boolean acquire(Claim claim) {
    synchronized (lock) {
      claim.keys.forEach(key -> latch(key).queue.add(claim));
      inUse = !latches.isEmpty();
      return grant(claim);
    }
  }

  /// Lets go of what a claim holds or waits for.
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
      claim.keys.forEach(key -> handOn(key, next));
      inUse = !latches.isEmpty();
    }
    next.forEach(granted -> granted.granted.run());
  }

  /// Returns who has one of the keys, or has it kept; null if nobody has.
  Input.@Nullable Outrun rival(List<Key> keys) {
    synchronized (lock) {
      for (Key key : keys) {
        Latch latch = latches.get(key);
        Claim owner = latch == null ? null : latch.owner();
        if (owner != null) {
          return new Input.Outrun(key, owner.txn);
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
  private void handOn(Key key, List<Claim> next) {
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

  /// All queues are in the order of coming, so nothing is kept from the one who came first of all.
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
