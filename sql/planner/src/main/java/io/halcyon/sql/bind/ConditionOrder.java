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

/// Orders the conjuncts of a predicate by cost, as PostgreSQL's planner does. SQL guarantees no
/// evaluation order, but applications rely on PostgreSQL's, where `v::int > 5 AND kind = 'number'`
/// casts only numbers. Stateless.
public final class ConditionOrder {
  /// PostgreSQL hashes longer lists, at the cost of two calls.
  private static final int HASHED_ELEMENTS_MIN = 9;

  private static final int HALVES = 2;

  private ConditionOrder() {}

  /// Returns the predicate with its conjuncts stably sorted by cost. The order is unchanged if any
  /// conjunct is volatile.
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

  /// Returns the per-row cost of an expression in units of half a call, or -1 if its value is the
  /// same for all rows.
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
