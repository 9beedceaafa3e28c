package io.halcyon.router.txn;

import io.halcyon.txn.coordinator.Conflict;

/// The events that transactions report to their metrics. Called by many threads.
public interface TransactionEvents {
  /// How a transaction ended.
  enum End {
    COMMITTED,
    ROLLED_BACK,
    CONFLICTED,
    TIMED_OUT,
    AMBIGUOUS,
    FAILED
  }

  /// The parts of a commit that are timed.
  enum Phase {
    /// From the first prepare until all shards have responded and the reads are refreshed.
    PREPARE,
    /// The decision, or the one-phase commit: its log entry, and the wait for the floor.
    DECISION,
    /// From the response to the client until all intents are resolved.
    RESOLVE
  }

  void ended(End end);

  void restarted(Conflict.Kind cause);

  /// A lock wait has ended, whether or not the lock was granted.
  void lockWaited(long nanos);

  void phase(Phase phase, long nanos);

  /// Counts nothing.
  TransactionEvents NONE =
      new TransactionEvents() {
        @Override
        public void ended(End end) {}

        @Override
        public void restarted(Conflict.Kind cause) {}

        @Override
        public void lockWaited(long nanos) {}

        @Override
        public void phase(Phase phase, long nanos) {}
      };
}
