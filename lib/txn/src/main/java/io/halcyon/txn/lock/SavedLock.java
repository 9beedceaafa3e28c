package io.halcyon.txn.lock;

import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnRef;

/// A lock or queue position that is being transferred from one lock table to another.
///
/// @param ageMillis how long it has been held or waited for; `lock_timeout` continues from this
///   value
/// @param sequence the sequence number of the owner's last command that requested it
public record SavedLock(
    Key key,
    TxnRef txn,
    LockMode mode,
    State state,
    long ageMillis,
    long sequence,
    GrantHistory grants) {
  /// Whether the owner holds the lock or waits for it.
  public enum State {
    HELD,
    /// The owner holds the lock and waits for a stronger mode.
    UPGRADING,
    QUEUED
  }
}
