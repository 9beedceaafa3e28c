package io.halcyon.router.transact;

import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.Input;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnRef;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One transaction's part in the router's {@link Latches}. Owned by its strand.
final class Contender {
  /// A transaction that writes more keys does without latches: it would seldom get all at once.
  private static final int KEYS_MAX = 16;

  /// Who is not done after so long is waited for at the shards, where deadlocks are found and lock
  /// timeouts count.
  static final long HOLD_MILLIS_MAX = 200;

  private final Transactions transactions;
  private final Latches latches;
  private final Strand strand;
  private final Coordinator coordinator;
  private Latches.@Nullable Claim claim;
  // What follows the wait; null if there is none.
  private @Nullable Runnable restart;
  private long sinceNanos;

  Contender(Transactions transactions, Strand strand, Coordinator coordinator) {
    this.transactions = transactions;
    this.latches = transactions.latches();
    this.strand = strand;
    this.coordinator = coordinator;
  }

  /// Returns who is trying again for a key that a first attempt is about to commit; null if nobody.
  /// The shards would refuse that commit too, but perhaps only after others have prepared it.
  Input.@Nullable Outrun rival() {
    return latches.inUse() && coordinator.restarts() == 0
        ? latches.rival(coordinator.contested(KEYS_MAX))
        : null;
  }

  /// Runs `then` when it is the turn of the attempt that has lost; perhaps at once.
  void queue(Runnable then) {
    leave();
    List<Key> keys = coordinator.contested(KEYS_MAX);
    TxnRef txn = coordinator.ref();
    if (keys.isEmpty() || txn == null) {
      then.run();
      return;
    }
    sinceNanos = transactions.nanos();
    claim = new Latches.Claim(txn, keys, () -> strand.execute(this::waitNoMore));
    if (latches.acquire(claim)) {
      then.run();
    } else {
      restart = then;
    }
  }

  /// Ends the wait, if there is one, and goes on with what follows it.
  private void waitNoMore() {
    Runnable then = restart;
    if (then != null) {
      restart = null;
      long now = transactions.nanos();
      transactions.events().lockWaited(now - sinceNanos);
      sinceNanos = now;
      then.run();
    }
  }

  void tick() {
    if (coordinator.over()) {
      waitNoMore();
      leave();
    } else if (restart == null && transactions.nanos() - sinceNanos > HOLD_MILLIS_MAX * 1_000_000) {
      leave();
    }
  }

  /// Lets go of the keys, or of the place in their queues and of what was to follow.
  void leave() {
    Latches.Claim left = claim;
    claim = null;
    restart = null;
    if (left != null) {
      latches.release(left);
    }
  }
}
