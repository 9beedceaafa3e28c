package io.halcyon.sql.bound;

import java.util.List;
import java.util.function.UnaryOperator;

/// A hint that only the first few rows in an order are needed. The producer may omit the other
/// rows, but need not, and may return rows in any order.
///
/// @param keys deterministic sort keys over the rows' columns
/// @param count how many rows are needed
public record TopN(List<SortKey> keys, int count) {
  public TopN {
    keys = List.copyOf(keys);
  }

  /// Returns the expressions by which rows are ordered.
  public List<BoundExpression> expressions() {
    return keys.stream().map(SortKey::expression).toList();
  }

  /// Returns this hint with its key expressions rewritten.
  public TopN with(UnaryOperator<BoundExpression> change) {
    return new TopN(
        keys.stream()
            .map(key ->
                new SortKey(change.apply(key.expression()), key.descending(), key.nullsFirst()))
            .toList(),
        count);
  }
}
