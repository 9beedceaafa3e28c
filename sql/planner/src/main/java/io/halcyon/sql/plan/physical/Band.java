package io.halcyon.sql.plan.physical;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundExpression.Call;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.plan.logical.Comparisons;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.plan.logical.PlanningContext;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Order;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The range predicates of a band join, which bound a row's matches when there is no equality:
/// `e.at BETWEEN d AND d + 1`, or `ip BETWEEN n.first AND n.last`.
///
/// @param lower bounds a right expression from below by a left expression; null for none
/// @param upper bounds a right expression from above; null for none. At least one bound is present
public record Band(@Nullable Bound lower, @Nullable Bound upper) implements JoinSearch {
  /// One comparison.
  ///
  /// @param left the operand over the left input
  /// @param right the operand over the right input
  /// @param rightFirst whether `right` is the call's first argument
  /// @param fromBelow whether `right` must be the greater operand
  public record Bound(
      Call call,
      BoundExpression left,
      BoundExpression right,
      boolean rightFirst,
      boolean fromBelow) {
    /// Returns the same comparison with other operands.
    public Call of(BoundExpression ofLeft, BoundExpression ofRight) {
      List<BoundExpression> operands =
          rightFirst ? List.of(ofRight, ofLeft) : List.of(ofLeft, ofRight);
      return new Call(call.at(), call.function(), Types.BOOL, -1, operands, false);
    }
  }

  /// Returns null if there are no such comparisons among the conditions of a join.
  public static @Nullable Band of(
      List<BoundExpression> on, int leftWidth, PlanningContext context) {
    List<Bound> bounds =
        on.stream()
            .flatMap(Band::asBounds)
            .map(each -> bound(each, leftWidth, context))
            .filter(Objects::nonNull)
            .toList();
    List<Bound> lowers = Lists.filter(bounds, Bound::fromBelow);
    List<Bound> uppers = Lists.filter(bounds, bound -> !bound.fromBelow());
    return bounds.isEmpty()
        ? null
        : new Band(
            lowers.isEmpty() ? null : lowers.getFirst(),
            uppers.isEmpty() ? null : uppers.getFirst());
  }

  /// An equality between types that cannot share a hash table, such as date and timestamp, becomes
  /// two bounds.
  private static Stream<BoundExpression> asBounds(BoundExpression condition) {
    if (!(condition instanceof Call call) || !"=".equals(Comparisons.symbol(call.function()))) {
      return Stream.of(condition);
    }
    List<BoundExpression> both = new ArrayList<>();
    Comparisons.compare(call.arguments().getFirst(), ">=", call.arguments().getLast(), both);
    Comparisons.compare(call.arguments().getFirst(), "<=", call.arguments().getLast(), both);
    return both.stream();
  }

  private static @Nullable Bound bound(
      BoundExpression condition, int leftWidth, PlanningContext context) {
    if (!(condition instanceof Call call) || !Conjuncts.movable(call)) {
      return null;
    }
    String symbol = Comparisons.symbol(call.function());
    if (symbol == null) {
      return null;
    }
    for (boolean rightFirst : new boolean[] {true, false}) {
      BoundExpression right = call.arguments().get(rightFirst ? 0 : 1);
      BoundExpression left = call.arguments().get(rightFirst ? 1 : 0);
      if (Conjuncts.areApart(left, right, leftWidth)
          && ascendTogether(left.type(), right.type(), context)) {
        boolean fromBelow = symbol.startsWith(">") == rightFirst;
        return new Bound(call, left, BoundTrees.shift(right, -leftWidth), rightFirst, fromBelow);
      }
    }
    return null;
  }

  /// Returns whether a comparison of two types agrees with the order of each. Where a zone's offset
  /// changes, local times are not in the order of their instants.
  private static boolean ascendTogether(SqlType left, SqlType right, PlanningContext context) {
    if (left.equals(right)) {
      return Order.exists(left) && !left.equals(Types.JSONB) && !left.isRow();
    }
    if (Comparisons.TIMES.contains(left) && Comparisons.TIMES.contains(right)) {
      return left.equals(Types.DATE)
          || right.equals(Types.DATE)
          || context.zone().getRules().isFixedOffset();
    }
    return left.isInteger() && right.isInteger();
  }

  @Override
  public String method() {
    return "Band Join";
  }
}
