package io.halcyon.core.config;

/// Names and values in the settings of a whole cluster, which are part of its replicated state.
public final class ClusterSettings {
  /// How many replicas each shard has, a number; absent in a cluster of an early version: as many
  /// as there are.
  public static final String REPLICATION = "replication";

  /// Whether replicas move for balance only: absent, or {@link #PAUSED}.
  public static final String REBALANCE = "rebalance";

  public static final String PAUSED = "paused";

  /// Precedes the name of each setting that `ALTER SYSTEM` has stored.
  public static final String SQL_PREFIX = "sql.";

  private ClusterSettings() {}
}
