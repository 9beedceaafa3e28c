package io.halcyon.sql.execute;

import io.halcyon.sql.access.Ranking;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.SortKey;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What is asked of a query by what stands above it.
///
/// @param conditions over its columns, all of which its rows must meet
/// @param needed which of its columns will be looked at; the others may hold anything
/// @param order in which rows would be welcome, by columns; empty for any
/// @param rowsMax how many rows will be taken at most, as far as known
/// @param rowsEach of rows for which each condition names the same value only so many are looked
///   at, the first in the welcome order; more may come, and in any order
/// @param ranking which rows are looked at; null for all. Unlike the hints before it must not be
///   passed on to rows that are yet to be filtered or joined, so every other request is made
///   without
record Request(
    List<BoundExpression> conditions,
    BitSet needed,
    List<SortKey> order,
    long rowsMax,
    long rowsEach,
    @Nullable Ranking ranking) {
  Request(
      List<BoundExpression> conditions,
      BitSet needed,
      List<SortKey> order,
      long rowsMax,
      long rowsEach) {
    this(conditions, needed, order, rowsMax, rowsEach, null);
  }

  Request(List<BoundExpression> conditions, BitSet needed, List<SortKey> order, long rowsMax) {
    this(conditions, needed, order, rowsMax, Long.MAX_VALUE);
  }

  /// All rows, whole, in any order.
  static Request all(int width) {
    BitSet needed = new BitSet();
    needed.set(0, width);
    return new Request(List.of(), needed, List.of(), Long.MAX_VALUE);
  }

  static Request of(BitSet needed) {
    return new Request(List.of(), needed, List.of(), Long.MAX_VALUE);
  }

  Request with(List<BoundExpression> more, BitSet columns) {
    List<BoundExpression> all = new ArrayList<>(conditions);
    all.addAll(more);
    BitSet both = (BitSet) needed.clone();
    both.or(columns);
    return new Request(List.copyOf(all), both, order, rowsMax, rowsEach);
  }

  Request withConditions(List<BoundExpression> others) {
    return new Request(List.copyOf(others), needed, order, rowsMax, rowsEach);
  }

  Request withRowsMax(long count) {
    return new Request(conditions, needed, order, count, rowsEach);
  }

  Request ranked(@Nullable Ranking by) {
    return new Request(conditions, needed, order, rowsMax, rowsEach, by);
  }

  Request withRowsEach(long count) {
    return new Request(conditions, needed, order, rowsMax, count);
  }
}
