package io.halcyon.txn.coordinator;

/// A transaction's isolation level.
public enum Isolation {
  /// Strictly serializable: the transaction appears to run alone, at one instant between begin and
  /// commit.
  SERIALIZABLE,
  /// All reads use one snapshot. If two transactions write the same key, the first committer wins.
  SNAPSHOT,
  /// Each statement has its own snapshot. Locks and writes behave as for `SNAPSHOT`, per key.
  READ_COMMITTED
}
