package io.halcyon.txn.coordinator;

import io.halcyon.core.id.ShardId;
import io.halcyon.txn.participant.Request;

/// An action that the coordinator's driver must execute, in list order.
public sealed interface Effect {
  /// Sends a request to the shard's leader. The driver reports the outcome as an {@link Input}.
  record Send(long call, ShardId shard, Request request) implements Effect {}

  /// Returns the result of the command in progress to the session.
  record ReturnResult(TxnResult result) implements Effect {}
}
