package io.halcyon.txn.coordinator;

import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnRef;

/// An event that the driver delivers to a coordinator.
public sealed interface Input {
  record CommandReceived(TxnCommand command) implements Input {}

  /// A shard's leader has responded.
  record ResponseReceived(long call, Response response) implements Input {}

  /// No response will arrive: the request was rejected, lost or timed out. The shard may have
  /// evaluated it.
  record RequestFailed(long call) implements Input {}

  /// Another transaction, which has already restarted, is about to write a key that this attempt
  /// has read and written. This attempt fails without contacting a shard, unless a command is in
  /// progress or it has no restarts left.
  record Preempted(Key key, TxnRef by) implements Input {}

  /// The client no longer waits for the commit in progress, if there is one. The commit continues
  /// unless it must wait for a lock. In that case it is aborted and returns `RolledBack`, unless it
  /// has already succeeded.
  record ClientAbandoned() implements Input {}

  record Tick() implements Input {}
}
