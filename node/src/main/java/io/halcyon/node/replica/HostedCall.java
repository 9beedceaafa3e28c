package io.halcyon.node.replica;

import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;

/// Who has asked something of a participant, and wants to be answered.
sealed interface HostedCall {
  /// Returns the liveness session in which it arrived (rule C3).
  long session();

  /// Returns the span of the request; a single read has none of its own.
  default TraceSpan span() {
    return switch (this) {
      case Remote remote -> remote.reply().span();
      case Write write -> write.write().span();
      case Read _ -> TraceSpan.NONE;
    };
  }

  /// A coordinator's request.
  ///
  /// @param checked what the shard owned when the request was found to be in place
  record Remote(Request request, Reply reply, long session, Ownership checked)
      implements HostedCall {}

  /// A read of a single operation.
  ///
  /// @param checked what the shard owned when the read was found to be in place
  record Read(Request.Read request, RowsReply reply, long session, Ownership checked)
      implements HostedCall {}

  /// A write of a single operation, under the name of one attempt: an attempt that others have
  /// aborted is followed by the next.
  record Write(PendingWrite write, int attempt, long session) implements HostedCall {}

  /// Receives what a single read has found; otherwise as {@link Reply}.
  interface RowsReply {
    void rows(Response.Rows rows);

    /// @param bytes beside those of the rows that it has been given before
    boolean reserve(long bytes);

    void fail(io.halcyon.core.failure.Failure failure);
  }
}
