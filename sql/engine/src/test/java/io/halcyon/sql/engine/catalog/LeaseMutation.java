package io.halcyon.sql.engine.catalog;

/// Removes one clause of the lease protocol. The simulated storage, ids or callers do so, and the
/// production classes run unchanged.
enum LeaseMutation {
  NONE,
  /// A stored fence lacks all but its first class.
  FENCE_TOO_SMALL,
  /// The read that follows the write of a lease finds no fence.
  RENEWS_FENCED_CLASS,
  /// A change of a role fences only the class of its session.
  ROLE_FENCES_ONE_CLASS,
  /// A router's fences all have one key.
  REUSES_FENCE_KEY,
  /// A delayed write of a lease replaces a later one.
  LATE_LEASE_WRITE,
  /// A delayed write of a fence replaces a later one.
  LATE_FENCE_WRITE,
  /// DDL commits after its fence has expired.
  COMMITS_AFTER_FENCE,
  /// DDL removes its fence although its commit may still happen.
  UNFENCES_AMBIGUOUS_COMMIT,
  /// A lease is returned although a commit under it may still happen.
  FORGETS_AMBIGUOUS_COMMIT,
  /// A lease does not store its length.
  UNTIMED_LEASE,
  /// DDL can commit below the snapshot in which it has found no lease.
  POLL_SKIPS_VERSION
}
