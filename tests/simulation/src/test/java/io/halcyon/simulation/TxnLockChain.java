package io.halcyon.simulation;

import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.txn.lock.GrantHistory;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.lock.LockTable;
import io.halcyon.txn.lock.SavedLock;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnRef;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Checks the initial locks of each participant against those of the participant that last served
/// the key.
///
/// - L3: the predecessor held every lock when it stopped serving, with the same mode and grants.
/// - L4: no lock is missing if the predecessor reported its locks as saved and the pages were still
///   stored.
/// - L5: the participant has no lock on a key that another shard may serve.
final class TxnLockChain {
  private record Held(TxnRef txn, LockMode mode, GrantHistory grants) {}

  /// The period during which one participant serves.
  static final class Service {
    private final long epoch;
    private final long term;
    private LockTable locks;
    private boolean saved;

    Service(long epoch, long term, LockTable locks) {
      this.epoch = epoch;
      this.term = term;
      this.locks = locks;
    }

    /// Copies the lock table, because the handover continues to use the original.
    void ended() {
      locks = copy(locks);
    }

    void saved() {
      saved = true;
    }

    private Set<Held> held(Key key) {
      Set<Held> held = new HashSet<>();
      locks
          .save(key::equals, 0)
          .forEachRemaining(lock -> {
            if (lock.state() == SavedLock.State.HELD) {
              held.add(new Held(lock.txn(), lock.mode(), lock.grants()));
            }
          });
      return held;
    }
  }

  private final Map<Key, Service> last = new HashMap<>();

  static LockTable copy(LockTable locks) {
    LockTable copy = new LockTable(1);
    locks.save(_ -> true, 0).forEachRemaining(lock -> copy.restore(lock, 0));
    return copy;
  }

  /// @param loaded whether the participant's handover found stored pages
  void begins(Service next, Set<Key> owned, boolean loaded) {
    for (Key key : TxnSimulationContext.KEYS) {
      if (owned.contains(key)) {
        takesOver(next, key, loaded);
      } else if (!next.held(key).isEmpty()) {
        throw new InvariantViolation("L5: " + key + " is locked in a shard that gave it up");
      }
    }
  }

  private void takesOver(Service next, Key key, boolean loaded) {
    Service before = last.get(key);
    if (before != null) {
      if (next.epoch < before.epoch || (next.epoch == before.epoch && next.term < before.term)) {
        return; // deposed already
      }
      Set<Held> had = before.held(key);
      Set<Held> has = next.held(key);
      if (!had.containsAll(has)) {
        throw new InvariantViolation("L3: a lock of " + key + " was revived: " + had + has);
      }
      if (before.saved && loaded && !has.containsAll(had)) {
        throw new InvariantViolation("L4: a saved lock of " + key + " is lost: " + had + has);
      }
    }
    last.put(key, next);
  }
}
