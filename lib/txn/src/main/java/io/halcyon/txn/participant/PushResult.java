package io.halcyon.txn.participant;

import io.halcyon.txn.record.TxnId;

/// The result of pushing an attempt at its anchor. It remains true forever.
public sealed interface PushResult {
  TxnId txn();

  /// The attempt committed at `at`.
  record Committed(TxnId txn, long at) implements PushResult {}

  /// The attempt will never commit.
  record Aborted(TxnId txn) implements PushResult {}

  /// The attempt commits above `pushedTo`, if at all.
  record Above(TxnId txn, long pushedTo) implements PushResult {}
}
