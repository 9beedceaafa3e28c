package io.halcyon.txn.participant;

import io.halcyon.txn.cache.ReadCache;
import io.halcyon.txn.lock.LockTable;
import io.halcyon.txn.record.Intent;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;

/// The state that the components of a participant share.
record ParticipantContext(
    TermBound bound,
    EvaluationState state,
    IntentIndex intents,
    TimestampReservations reservations,
    InFlightProposals inFlight,
    LockTable locks,
    RecentWriters writers,
    Patcher patcher) {
  /// Returns the timestamp cache. Every read is recorded through the reservations (T1).
  ReadCache cache() {
    return reservations;
  }

  /// Returns whether the request is older than the deduplication horizon. Such a request must not
  /// be evaluated, because it may already have taken effect.
  boolean isTooOld(TxnRef txn) {
    return txn.id().request().createdMillis() < state.deduplicationHorizonMillis();
  }

  /// Returns whether an attempt has lost a lock since it received a grant number. Once it has
  /// written its intent, the intent replaces the lock.
  ///
  /// @param grant 0 if the lock is not verified
  boolean hasLostLock(TxnId txn, Key key, long grant) {
    if (grant == 0 || locks.heldSince(txn.owner(), key, grant)) {
      return false;
    }
    Intent intent = state.intent(key);
    return intent == null || !intent.txn().id().equals(txn);
  }
}
