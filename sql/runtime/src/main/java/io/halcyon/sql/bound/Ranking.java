package io.halcyon.sql.bound;

import java.util.List;
import java.util.function.UnaryOperator;

/// Says that of some rows nobody will look at any but the first few in an order, so that others may
/// be left out. They may come all the same, and all in any order.
///
/// @param keys over the rows' columns; each gives the same whenever it is asked
/// @param count how many rows are looked at
public record Ranking(List<SortKey> keys, int count) {
  public Ranking {
    keys = List.copyOf(keys);
  }

  /// Returns the expressions by which rows are ordered.
  public List<BoundExpression> expressions() {
    return keys.stream().map(SortKey::expression).toList();
  }

  /// Returns the same order, said by other expressions.
  public Ranking with(UnaryOperator<BoundExpression> change) {
    return new Ranking(
        keys.stream()
            .map(key ->
                new SortKey(change.apply(key.expression()), key.descending(), key.nullsFirst()))
            .toList(),
        count);
  }
}
