package io.halcyon.cluster.interleaving;

/// What the sessions of a run do. Messages are lost and leaders change, unless stated otherwise.
public enum Scenario {
  /// Serializable transactions read, scan and append to lists, and the router replays them.
  SERIALIZABLE,
  /// The same statements, half of them at `REPEATABLE READ`.
  REPEATABLE_READ,
  /// The same statements, at all three levels.
  READ_COMMITTED,
  /// As `SERIALIZABLE`, but a shard falls silent after a commit until the router gives up.
  UNANSWERED_COMMITS,
  /// Serializable transactions number the entries of a ledger from a sequence.
  LEDGER,
  /// `READ COMMITTED` transactions change one row that has a unique index, and nothing fails.
  UPSERTS
}
