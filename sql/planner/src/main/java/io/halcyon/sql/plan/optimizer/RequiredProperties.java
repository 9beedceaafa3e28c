package io.halcyon.sql.plan.optimizer;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Column;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.plan.logical.Conjuncts;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What an operator asks of its input.
///
/// @param needed the columns that it reads; never modified
/// @param order an interesting order, which the input delivers only if that is cheap; empty for
///   none
/// @param rowsMax how many rows it takes at most, if they come in that order
/// @param rowsEach how many rows it takes for each combination of looked-up keys, in that order
/// @param topN allows the input to drop all but the first rows; null if all are needed. It must not
///   reach rows that are still to be filtered or joined
/// @param underLimit whether a limit may stop it sooner than `rowsMax` says

record RequiredProperties(
    BitSet needed,
    List<SortKey> order,
    long rowsMax,
    long rowsEach,
    @Nullable TopN topN,
    boolean underLimit) {
  static final long ALL = Long.MAX_VALUE;

  /// Asks for some columns of all rows.
  static RequiredProperties of(BitSet needed) {
    return new RequiredProperties(needed, List.of(), ALL, ALL, null, false);
  }

  /// Asks for all columns of all rows.
  static RequiredProperties all(BoundQuery query) {
    BitSet needed = new BitSet();
    needed.set(0, query.columns().size());
    return of(needed);
  }

  /// Also asks for the columns that expressions read.
  RequiredProperties reading(List<? extends BoundExpression> expressions) {
    BitSet all = Conjuncts.columns(expressions);
    all.or(needed);
    return new RequiredProperties(all, order, rowsMax, rowsEach, topN, underLimit);
  }

  RequiredProperties ordered(List<SortKey> keys) {
    return new RequiredProperties(needed, keys, rowsMax, rowsEach, topN, underLimit)
        .reading(Lists.map(keys, SortKey::expression));
  }

  RequiredProperties limited(long count) {
    return new RequiredProperties(needed, order, count, rowsEach, topN, underLimit || count < ALL);
  }

  RequiredProperties limitedForEachKey(long count) {
    return new RequiredProperties(needed, order, rowsMax, count, topN, underLimit);
  }

  RequiredProperties ranked(@Nullable TopN by) {
    return new RequiredProperties(needed, order, rowsMax, rowsEach, by, underLimit);
  }

  /// Returns what may be asked of the input of an operator that drops rows.
  RequiredProperties beforeFilter() {
    return new RequiredProperties(needed, order, ALL, ALL, null, underLimit);
  }

  /// Returns what may be asked of the input of a streaming operator that keeps no order.
  RequiredProperties unordered(BitSet columns) {
    return new RequiredProperties(
        columns, List.of(), ALL, ALL, null, underLimit && order.isEmpty());
  }

  /// Returns how many rows are taken of an input that is, or is not, in the interesting order.
  long rowsWanted(boolean sorted) {
    return sorted || order.isEmpty() ? rowsMax : ALL;
  }

  /// Returns the ranking over a range of the columns; null unless all its keys are columns there.
  @Nullable TopN rankingWithin(int first, int end) {
    return topN != null
            && topN.expressions().stream()
                .allMatch(key ->
                    key instanceof Column column
                        && column.levelsUp() == 0
                        && column.index() >= first
                        && column.index() < end)
        ? topN.with(key -> BoundTrees.shift(key, -first))
        : null;
  }
}
