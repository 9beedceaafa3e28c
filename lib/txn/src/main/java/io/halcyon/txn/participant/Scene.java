package io.halcyon.txn.participant;

import io.halcyon.txn.cache.ReadCache;
import io.halcyon.txn.lock.LockTable;
import io.halcyon.txn.record.TxnRef;

/// The state that the components of a participant share.
record Scene(
    TermBound bound,
    TurnState state,
    IntentIndex intents,
    ReadCache cache,
    Flights flights,
    LockTable locks,
    RecentWriters writers,
    Patcher patcher) {
  /// Returns whether the request is older than the deduplication horizon. Such a request must not
  /// be evaluated, because it may already have taken effect.
  boolean tooOld(TxnRef txn) {
    return txn.id().request().createdMillis() < state.forgottenBeforeMillis();
  }
}
