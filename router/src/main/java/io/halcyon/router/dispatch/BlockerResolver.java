package io.halcyon.router.dispatch;

import io.halcyon.core.failure.Failure;

/// Resolves the transactions that block single-key and other non-transactional operations.
/// Thread-safe; never blocks.
@FunctionalInterface
public interface BlockerResolver {
  /// Checks whether the blocking transactions are still in progress, and resolves the intents and
  /// locks of those that have ended.
  ///
  /// @param shard the shard on which they block the operation
  /// @param then called exactly once, on any thread
  void resolveBlockers(int shard, Failure.Blocked blocked, Callback then);

  /// The callback for the end of a resolution.
  @FunctionalInterface
  interface Callback {
    /// @param known whether every blocker was resolved or found to be alive; if not, the caller
    ///   should back off before it retries
    void done(boolean known);
  }
}
