package io.halcyon.router.txn;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.Input;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnRef;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Manages one transaction's claim on the router's {@link Latches}. Owned by the transaction's
/// strand.
final class LatchHolder {
  /// A transaction that writes more keys uses no latches, because it would seldom get all of them
  /// at once.
  private static final int KEYS_MAX = 16;

  /// Latches are released after this time. Waiters then wait at the shards, where deadlocks are
  /// detected and lock timeouts apply.
  static final long HOLD_MILLIS_MAX = 200;

  private final Latches latches;
  private final PhysicalClock clock;
  private final TransactionEvents events;
  private final Strand strand;
  private final Coordinator coordinator;
  private Latches.@Nullable Claim claim;
  // The restart to run once the latches are granted; null if the transaction is not waiting.
  private @Nullable Runnable restart;
  private long sinceNanos;

  LatchHolder(
      Latches latches,
      PhysicalClock clock,
      TransactionEvents events,
      Strand strand,
      Coordinator coordinator) {
    this.latches = latches;
    this.clock = clock;
    this.events = events;
    this.strand = strand;
    this.coordinator = coordinator;
  }

  /// Returns a retrying transaction that has latched a key which this first attempt is about to
  /// commit; null if there is none. The shards would reject the commit too, but perhaps only after
  /// other shards have prepared it.
  Input.@Nullable Preempted findConflicting() {
    return latches.inUse() && coordinator.restarts() == 0
        ? latches.findConflicting(coordinator.contendedKeys(KEYS_MAX))
        : null;
  }

  /// Runs `then` once the restarting transaction has its latches, possibly at once.
  void acquireThen(Runnable then) {
    release();
    List<Key> keys = coordinator.contendedKeys(KEYS_MAX);
    TxnRef txn = coordinator.ref();
    if (keys.isEmpty() || txn == null) {
      then.run();
      return;
    }
    sinceNanos = clock.monotonicNanos();
    claim = new Latches.Claim(txn, keys, () -> strand.execute(this::endWait));
    if (latches.acquire(claim)) {
      then.run();
    } else {
      restart = then;
    }
  }

  /// Ends the wait, if any, and runs the pending restart.
  private void endWait() {
    Runnable then = restart;
    if (then != null) {
      restart = null;
      long now = clock.monotonicNanos();
      events.lockWaited(now - sinceNanos);
      sinceNanos = now;
      then.run();
    }
  }

  void tick() {
    if (coordinator.hasEnded()) {
      endWait();
      release();
    } else if (restart == null
        && clock.monotonicNanos() - sinceNanos > HOLD_MILLIS_MAX * 1_000_000) {
      release();
    }
  }

  /// Releases the latches, or leaves their queues and drops the pending restart.
  void release() {
    Latches.Claim left = claim;
    claim = null;
    restart = null;
    if (left != null) {
      latches.release(left);
    }
  }
}
