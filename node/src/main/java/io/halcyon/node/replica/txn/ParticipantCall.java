package io.halcyon.node.replica.txn;

import io.halcyon.node.replica.command.PendingWrite;
import io.halcyon.node.replica.command.Reply;
import io.halcyon.node.replica.state.Ownership;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txnwire.LoadClass;

/// A request to the participant, with the callback for its response.
public sealed interface ParticipantCall {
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
  /// @param checked the ownership against which the request's keys were checked
  record Remote(Request request, LoadClass loadClass, Reply reply, Ownership checked)
      implements ParticipantCall {}

  /// A read outside a transaction.
  ///
  /// @param checked the ownership against which the read's keys were checked
  record Read(Request.Read request, RowsReply reply, Ownership checked)
      implements ParticipantCall {}

  /// One attempt of a write outside a transaction. If another transaction aborts the attempt, the
  /// next attempt follows.
  record Write(PendingWrite write, int attempt) implements ParticipantCall {}

  /// Receives the rows of a single read; otherwise like {@link Reply}.
  interface RowsReply {
    void rows(Response.Rows rows);

    /// @param bytes in addition to those of the rows that were delivered before
    boolean reserve(long bytes);

    void fail(io.halcyon.core.failure.Failure failure);
  }
}
