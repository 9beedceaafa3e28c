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

/// The properties that an operator requires of its input.
///
/// @param needed the columns that the operator reads; never modified
/// @param order an interesting order, which the input delivers only if that is cheap; empty for
///   none
/// @param rowsMax the maximum number of rows consumed, if they arrive in that order
/// @param rowsEach the number of rows consumed for each combination of looked-up keys, in that
///   order
/// @param topN allows the input to drop all but the first rows; null if all are needed. It must not
///   reach rows that are still to be filtered or joined
/// @param underLimit whether a limit may stop the operator before it has consumed `rowsMax` rows

record RequiredProperties(
    BitSet needed,
    List<SortKey> order,
    long rowsMax,
    long rowsEach,
    @Nullable TopN topN,
    boolean underLimit) {
  static final long ALL = Long.MAX_VALUE;

  /// Requires some columns of all rows.
  static RequiredProperties of(BitSet needed) {
    return new RequiredProperties(needed, List.of(), ALL, ALL, null, false);
  }

  /// Requires all columns of all rows.
  static RequiredProperties all(BoundQuery query) {
    BitSet needed = new BitSet();
    needed.set(0, query.columns().size());
    return of(needed);
  }

  /// Also requires the columns that the expressions read.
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

  /// Returns the requirements for the input of an operator that drops rows.
  RequiredProperties beforeFilter() {
    return new RequiredProperties(needed, order, ALL, ALL, null, underLimit);
  }

  /// Returns the requirements for the input of a streaming operator that does not preserve order.
  RequiredProperties unordered(BitSet columns) {
    return new RequiredProperties(
        columns, List.of(), ALL, ALL, null, underLimit && order.isEmpty());
  }

  /// Returns the number of rows consumed, depending on whether the input is in the interesting
  /// order.
  long rowsWanted(boolean sorted) {
    return sorted || order.isEmpty() ? rowsMax : ALL;
  }

  /// Returns the top-N relative to a range of columns, or null unless all its keys are columns in
  /// that range.
  @Nullable TopN rankingWithin(int first, int end) {
    List<SortKey> keys = leadingKeysWithin(first, end);
    return topN != null && keys.size() == topN.keys().size() ? new TopN(keys, topN.count()) : null;
  }

  /// Returns the leading keys of the top-N that are columns in a range, relative to that range.
  List<SortKey> leadingKeysWithin(int first, int end) {
    return topN == null
        ? List.of()
        : topN.keys().stream()
            .takeWhile(key ->
                key.expression() instanceof Column column
                    && column.levelsUp() == 0
                    && column.index() >= first
                    && column.index() < end)
            .map(key ->
                new SortKey(
                    BoundTrees.shift(key.expression(), -first), key.descending(), key.nullsFirst()))
            .toList();
  }
}
