package io.halcyon.txn.participant;

import io.halcyon.core.id.RequestId;
import io.halcyon.txn.record.Key;

/// The reason why a call must wait before it is evaluated again.
sealed interface WaitReason {
  /// No wait: the call is answered, or will be when its proposal or read completes.
  record Settled() implements WaitReason {}

  default boolean isSettled() {
    return this instanceof Settled;
  }

  /// Changes of a key are in flight.
  record ForKey(Key key) implements WaitReason {}

  /// A decision about a request is in flight.
  record ForDecision(RequestId request) implements WaitReason {}

  /// The log needs a bound at or above `readAt` (C1).
  record ForBound(long readAt) implements WaitReason {}

  /// The call's records are being prefetched.
  record ForPrefetch() implements WaitReason {}

  /// Another transaction holds the key's lock.
  record ForLock(Key key) implements WaitReason {}

  /// A push, or a read above a reserved timestamp, waits for a decision that has not been proposed
  /// yet.
  record ForOutcome(RequestId request) implements WaitReason {}
}
