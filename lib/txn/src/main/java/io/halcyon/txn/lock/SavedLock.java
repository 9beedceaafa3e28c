package io.halcyon.txn.lock;

import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnRef;

/// A lock, or a place in its queue, on the way from one lock table to another.
///
/// @param ageMillis how long it has been held or waited for; `lock_timeout` goes on from there
/// @param sequence the owner's last statement that asked for it
public record SavedLock(
    Key key, TxnRef txn, LockMode mode, State state, long ageMillis, long sequence, Grants grants) {
  /// What the owner has.
  public enum State {
    HELD,
    /// A place among the holders that wait for a stronger mode.
    UPGRADING,
    QUEUED
  }
}
