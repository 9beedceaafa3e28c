package io.halcyon.txn.participant;

/// An event that the host delivers to a participant.
public sealed interface Input {
  /// A request has arrived.
  ///
  /// @param call identifies the request in `Effect.Reply`; unique within the term
  /// @param deadlineMillis the sender's deadline on the node's monotonic clock, at which the
  ///   request's locks and queue positions expire. `Long.MAX_VALUE` for a coordinator, which
  ///   releases them itself
  record RequestReceived(long call, Request request, long deadlineMillis) implements Input {
    public RequestReceived(long call, Request request) {
      this(call, request, Long.MAX_VALUE);
    }
  }

  /// A proposal has completed: its changes are applied, or certainly never will be.
  ///
  /// @param proposal see `Effect.Propose`
  record ProposalCompleted(long proposal, boolean applied) implements Input {}

  /// An `Effect.Read` has run, or failed.
  record ReadDone(AsyncRead read) implements Input {}

  /// An entry that carries a greater bound has been applied.
  record BoundMoved() implements Input {}

  /// Time has passed. The host delivers this about every {@link ParticipantConfig#tickMillis}.
  record Tick() implements Input {}
}
