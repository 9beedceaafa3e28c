package io.halcyon.txn.participant;

import io.halcyon.txn.record.TxnId;

/// The result of pushing an attempt at its anchor. It remains true forever.
public sealed interface Verdict {
  TxnId txn();

  /// The attempt committed at `at`.
  record Committed(TxnId txn, long at) implements Verdict {}

  /// The attempt will never commit.
  record Aborted(TxnId txn) implements Verdict {}

  /// The attempt commits above `pushedTo`, if at all.
  record Above(TxnId txn, long pushedTo) implements Verdict {}
}
