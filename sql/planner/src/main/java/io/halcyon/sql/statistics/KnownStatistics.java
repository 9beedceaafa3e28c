package io.halcyon.sql.statistics;

import io.halcyon.sql.catalog.TableStatistics;
import org.jspecify.annotations.Nullable;

/// Looks up table statistics. Thread-safe.
@FunctionalInterface
public interface KnownStatistics {
  /// Has no statistics for any table.
  KnownStatistics NONE = _ -> null;

  /// Returns the statistics of a table, or null if it was never analyzed.
  @Nullable TableStatistics of(long table);
}
