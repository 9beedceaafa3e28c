package io.halcyon.sql.plan.logical;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Call;
import io.halcyon.sql.bound.BoundExpression.QuantifiedArray;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.RowIdentifiers;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An equality between the inputs of a join.
///
/// @param left the operand over the left input
/// @param right the operand over the right input
/// @param function the equality function that takes `right` as its first argument; null if there is
///   none

public record JoinKey(
    BoundExpression left, BoundExpression right, SqlType type, @Nullable Function function) {
  /// Returns the keys among the conjuncts of a join condition.
  public static List<JoinKey> among(List<BoundExpression> on, int leftWidth) {
    return on.stream().map(each -> of(each, leftWidth)).filter(Objects::nonNull).toList();
  }

  /// Returns the conjunct as a join key, or null if it is not one.
  public static @Nullable JoinKey of(BoundExpression conjunct, int leftWidth) {
    return Conjuncts.movable(conjunct) ? withSubqueries(conjunct, leftWidth) : null;
  }

  /// As {@link #of}, but either side may have correlated subqueries.
  public static @Nullable JoinKey withSubqueries(BoundExpression conjunct, int leftWidth) {
    if (!(conjunct instanceof Call call)
        || call.arguments().size() != 2
        || !Operators.isEquality(call.function().id())) {
      return null;
    }
    BoundExpression first = call.arguments().getFirst();
    BoundExpression second = call.arguments().getLast();
    if (!Comparisons.hashable(first.type(), second.type())) {
      return null;
    }
    if (Conjuncts.areApart(first, second, leftWidth)) {
      return new JoinKey(
          first,
          BoundTrees.shift(second, -leftWidth),
          first.type(),
          Comparisons.swapped(call.function()));
    }
    return Conjuncts.areApart(second, first, leftWidth)
        ? new JoinKey(second, BoundTrees.shift(first, -leftWidth), first.type(), call.function())
        : null;
  }

  /// Returns whether the right input can be restricted to an array of the left input's key values.
  public boolean canRestrict() {
    return canBeListed() && Comparisons.columnIndex(right) >= 0;
  }

  /// Returns whether there is a {@link #restriction}, whatever the right operand is.
  public boolean canBeListed() {
    return function != null && !left.type().isArray() && Types.arrayOf(left.type()) != null;
  }

  /// Returns whether the right operand is a `ctid`, which can be restricted in the same way.
  public boolean identifiesRightRows() {
    return RowIdentifiers.is(right);
  }

  /// Returns the type of that array.
  public SqlType arrayType() {
    return Objects.requireNonNull(Types.arrayOf(left.type()));
  }

  /// Returns the predicate `right = ANY (values)`.
  public BoundExpression restriction(BoundExpression values) {
    return new QuantifiedArray(right.at(), Objects.requireNonNull(function), false, right, values);
  }
}
