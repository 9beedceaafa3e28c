package io.halcyon.txn.lock;

import io.halcyon.txn.record.TxnRef;

/// One owner's hold on a key's lock, or its position in the queue. Not thread-safe.
final class Claim {
  TxnRef txn;
  LockMode mode;
  final long sinceMillis;
  long requestedMillis;
  long deadlineMillis;
  // 0 for a restored lock that its owner has not yet requested from this table.
  long grant;
  GrantHistory earlier = GrantHistory.NONE;
  // The sequence number of the last command that requested the lock.
  long sequence;
  // Whether the owner has deleted the key or is about to. A handover does not keep this.
  boolean removes;

  Claim(TxnRef txn, LockMode mode, long nowMillis, long deadlineMillis) {
    this.txn = txn;
    this.mode = mode;
    this.sinceMillis = nowMillis;
    this.requestedMillis = nowMillis;
    this.deadlineMillis = deadlineMillis;
  }

  void renew(TxnRef by, long nowMillis, long until) {
    passTo(by);
    requestedMillis = nowMillis;
    deadlineMillis = until;
  }

  /// A late duplicate from an earlier attempt must not let that attempt's release remove the lock.
  void passTo(TxnRef attempt) {
    txn = attempt.id().attempt() < txn.id().attempt() ? txn : attempt;
  }
}
