package io.halcyon.txn.record;

/// The outcome of an attempt. It never changes once it is replicated.
public sealed interface TxnOutcome {
  /// All writes of the attempt are versions at `at`.
  record Committed(long at) implements TxnOutcome {}

  /// No write of the attempt is or will be visible.
  record Aborted(Cause cause) implements TxnOutcome {}

  /// The reason why an attempt was aborted.
  enum Cause {
    /// The attempt's own coordinator aborted it.
    COORDINATOR,
    /// A push found that the coordinator's heartbeats had timed out.
    COORDINATOR_SILENT,
    /// An operator aborted the attempt.
    OPERATOR,
    /// Another attempt of the same request has committed.
    SUPERSEDED,
    /// The attempt is older than the deduplication horizon, so it can no longer commit.
    FORGOTTEN
  }
}
