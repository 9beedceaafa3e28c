package io.halcyon.txn.participant;

/// What the shell tells a participant.
public sealed interface Input {
  /// A request has arrived.
  ///
  /// @param call names it in `Effect.Reply`; unique in the term
  /// @param untilMillis for how long somebody waits for the answer, on the node's monotonic clock:
  ///   what the request has queued for and was not answered with is given up then; `Long.MAX_VALUE`
  ///   for a coordinator, which releases what it gives up
  record Asked(long call, Request request, long untilMillis) implements Input {
    public Asked(long call, Request request) {
      this(call, request, Long.MAX_VALUE);
    }
  }

  /// A proposal's fate is known: its changes are in the state, or certainly never will be.
  ///
  /// @param proposal see `Effect.Propose`
  record Landed(long proposal, boolean applied) implements Input {}

  /// An `Effect.Read` has run, or failed.
  record ReadDone(AsyncRead read) implements Input {}

  /// An entry that carries a greater bound has been applied.
  record BoundMoved() implements Input {}

  /// Time has passed; to be called about every {@link ParticipantConfig#tickMillis}.
  record Tick() implements Input {}
}
