package io.halcyon.txn.lock;

import io.halcyon.txn.record.TxnRef;

/// A transaction that blocks a lock request.
///
/// @param queued true if it does not hold the lock but is ahead in the queue
/// @param forMillis how long it has held the lock or waited for it
public record Blocker(TxnRef txn, LockMode mode, boolean queued, long forMillis) {
  /// Returns a message for users that names the blocker and a remedy.
  public String explain() {
    return "transaction "
        + txn
        + (queued ? " waits before it for a " : " holds a ")
        + (mode.isExclusive() ? "write" : "shared")
        + " lock since "
        + forMillis
        + " ms; wait for it to finish, end it with `txn abort`, or use NOWAIT or SKIP LOCKED";
  }
}
