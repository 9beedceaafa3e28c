package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.bound.OuterReferences;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/// Puts the cheap parts of a condition first, as PostgreSQL's planner does. SQL promises no order,
/// but statements rely on that one: `v::int > 5 AND kind = 'number'` converts only numbers there.
/// Stateless.
public final class ConditionOrder {
  /// PostgreSQL hashes longer lists, at the cost of two calls.
  private static final int HASHED_ELEMENTS_MIN = 9;

  private static final int HALVES = 2;

  private ConditionOrder() {}

  /// Returns a condition whose parts are in the order of their costs; equal ones stay in theirs,
  /// and all if one is volatile.
  public static BoundExpression cheapFirst(BoundExpression condition) {
    if (!(condition instanceof BoundExpression.And and)
        || !DeterminismAnalyzer.isDeterministic(condition)) {
      return condition;
    }
    record Part(BoundExpression condition, int cost) {}
    List<Part> parts = new ArrayList<>();
    forEachPart(and, part -> parts.add(new Part(part, Math.max(0, cost(part)))));
    parts.sort(Comparator.comparingInt(Part::cost));
    return new BoundExpression.And(and.at(), Lists.map(parts, Part::condition));
  }

  private static void forEachPart(BoundExpression condition, Consumer<BoundExpression> taker) {
    if (condition instanceof BoundExpression.And(_, var operands)) {
      operands.forEach(operand -> forEachPart(operand, taker));
    } else {
      taker.accept(condition);
    }
  }

  /// Returns how many halves of a call an expression takes for each row; -1 if it is the same for
  /// all.
  private static int cost(BoundExpression expression) {
    if (expression instanceof BoundExpression.Column) {
      return 0;
    }
    if (expression instanceof BoundExpression.Subquery subquery) {
      return OuterReferences.in(subquery.query()) ? 1_000 * HALVES : -1;
    }
    int operands = -1;
    for (BoundExpression child : BoundTrees.children(expression)) {
      int cost = cost(child);
      operands = cost < 0 ? operands : Math.max(0, operands) + cost;
    }
    return operands < 0 ? -1 : operands + own(expression);
  }

  private static int own(BoundExpression expression) {
    return switch (expression) {
      case BoundExpression.Call _,
          BoundExpression.DistinctFrom _,
          BoundExpression.NullIf _,
          BoundExpression.Extreme _,
          BoundExpression.RowComparison _,
          BoundExpression.DomainValue _ ->
          HALVES;
      case BoundExpression.TextConversion _, BoundExpression.ElementConversion _ -> 2 * HALVES;
      case BoundExpression.QuantifiedArray in ->
          in.array() instanceof BoundExpression.ArrayConstructor list
                  && BoundTrees.children(list).size() < HASHED_ELEMENTS_MIN
              ? BoundTrees.children(list).size()
              : 2 * HALVES;
      default -> 0;
    };
  }
}
