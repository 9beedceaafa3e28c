package io.halcyon.sql.index;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An access path through an inverted index (docs/adr/0073). Rows are read as in a primary index
/// scan, in its order and within its key bounds, but rows that lack the required terms are skipped.
///
/// @param conditions at least one predicate
public record TermScan(IndexLayout index, List<TermCondition> conditions) {
  /// There are no statistics on terms, so this is PostgreSQL's default selectivity for equality.
  public static final double SELECTIVITY = 0.005;

  /// The cost of a row on which a shard evaluates such predicates, relative to reading an entry.
  private static final double SHARD_ROW_COST = 0.25;

  /// A search falls back to a full scan once it has cost this fraction of one. If the matches are
  /// spread evenly, it takes at most 1.6 times as long as the better of the two plans.
  private static final double COST_LIMIT_FRACTION = 0.25;

  private static final double COST_LIMIT_MIN = 8_000;

  /// Returns the scan through an index; null if the index serves none of the predicates.
  public static @Nullable TermScan of(IndexLayout index, List<BoundExpression> conditions) {
    List<TermCondition> served =
        index.index().inverted() && index.index().vector() == null
            ? TermCondition.among(conditions, index)
            : List.of();
    return served.isEmpty() ? null : new TermScan(index, served);
  }

  /// Returns the cost after which a search falls back to scanning all remaining rows.
  ///
  /// @param rows the table's row count
  public double costLimit(double rows, boolean inAnyOrder) {
    // The similarity operator depends on a session setting, so shards cannot evaluate it.
    boolean atShards =
        inAnyOrder && !Lists.any(conditions, each -> each.kind() == TermCondition.Kind.IS_SIMILAR);
    return Math.max(COST_LIMIT_MIN, COST_LIMIT_FRACTION * rows * (atShards ? SHARD_ROW_COST : 1));
  }
}
