package io.halcyon.sql.plan.estimate;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.catalog.ColumnStatistics;
import io.halcyon.sql.statistics.TableProfile;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The estimated value distribution of a plan's column.
///
/// @param distinct the size of the column's value domain. Only predicates on the column itself
///   reduce it, so it may exceed the number of rows
/// @param origin null if the column is computed

public record ColumnEstimate(double distinct, @Nullable Origin origin) {
  /// A column of a stored table.
  public record Origin(BoundQuery.Scan scan, TableProfile table, int ordinal) {}

  @Nullable ColumnStatistics statistics() {
    return origin == null ? null : origin.table().column(origin.ordinal());
  }

  double notNullFraction() {
    ColumnStatistics statistics = statistics();
    return statistics == null ? 1 : 1 - statistics.nullFraction();
  }

  /// Returns the number of distinct value combinations of the columns. For columns of one table,
  /// the table's keys limit that number.
  static double combinations(List<ColumnEstimate> columns) {
    double all = 1;
    IdentityHashMap<BoundQuery.Scan, List<ColumnEstimate>> byScan = new IdentityHashMap<>();
    for (ColumnEstimate column : columns) {
      if (column.origin == null) {
        all *= column.distinct;
      } else {
        byScan.computeIfAbsent(column.origin.scan(), _ -> new ArrayList<>()).add(column);
      }
    }
    // Sorted, so that rounding does not depend on hash codes.
    return byScan.values().stream()
        .mapToDouble(ColumnEstimate::ofOneTable)
        .sorted()
        .reduce(all, (a, b) -> a * b);
  }

  private static double ofOneTable(List<ColumnEstimate> columns) {
    List<Origin> origins = Lists.map(columns, column -> Objects.requireNonNull(column.origin));
    double independent =
        columns.stream().mapToDouble(ColumnEstimate::distinct).reduce(1, (a, b) -> a * b);
    return Math.min(
        independent,
        origins.getFirst().table().distinct(Set.copyOf(Lists.map(origins, Origin::ordinal))));
  }
}
