package io.halcyon.core.config;

import java.util.Map;
import java.util.stream.Collectors;

/// The names and values of cluster-wide settings, which are part of the replicated cluster state.
public final class ClusterSettings {
  /// The replication factor. Absent in clusters created by early versions, where the current
  /// replica count applies.
  public static final String REPLICATION = "replication";

  /// Controls replica moves whose only purpose is balance. The value is absent (enabled) or {@link
  /// #PAUSED}.
  public static final String REBALANCE = "rebalance";

  public static final String PAUSED = "paused";

  /// The prefix of the settings stored by `ALTER SYSTEM`.
  public static final String SQL_PREFIX = "sql.";

  private ClusterSettings() {}

  /// Returns the settings of `ALTER SYSTEM`, by their names in SQL.
  public static Map<String, String> ofSql(Map<String, String> all) {
    return all.entrySet().stream()
        .filter(each -> each.getKey().startsWith(SQL_PREFIX))
        .collect(
            Collectors.toMap(
                each -> each.getKey().substring(SQL_PREFIX.length()), Map.Entry::getValue));
  }
}
