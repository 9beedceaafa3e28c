package io.halcyon.sql.fragment;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.stream.Stream;

/// An equi-join that shards can run, because each left row's result is independent of the other
/// left rows.
///
/// @param rightTypes of the right input's columns
/// @param leftKeys over the left row
/// @param rightKeys over the right row
/// @param residual further predicates, over the left row followed by the right row
public record JoinStep(
    Kind kind,
    List<SqlType> rightTypes,
    List<BoundExpression> leftKeys,
    List<BoundExpression> rightKeys,
    List<BoundExpression> residual) {
  /// The join type. Fragments serialize it by name.
  public enum Kind {
    INNER,
    LEFT,
    SEMI,
    ANTI;

    /// Returns whether the right columns are appended to the left ones.
    public boolean pairs() {
      return this == INNER || this == LEFT;
    }
  }

  public List<BoundExpression> expressions() {
    return Stream.of(leftKeys, rightKeys, residual).flatMap(List::stream).toList();
  }
}
