package io.halcyon.sql.bound;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.function.Function;
import java.util.Set;

/// Determines whether a query or expression is deterministic within a statement: every evaluation
/// has the same result and no side effects. Stateless.
public final class Repeatable {
  private static final Set<String> IN_ANY_ORDER = Set.of("count", "min", "max");

  private Repeatable() {}

  public static boolean is(BoundQuery query) {
    return !depends(query, true);
  }

  /// Returns whether the query is deterministic under any plan: nothing in it depends on the order
  /// of rows, as a `LIMIT` may.
  public static boolean byAnyPlan(BoundQuery query) {
    return is(query) && !mindsOrder(query);
  }

  private static boolean mindsOrder(BoundQuery query) {
    return query instanceof BoundQuery.Limit
        || query instanceof BoundQuery.DistinctOn
        || query instanceof BoundQuery.Windows
        || Lists.any(QueryParts.expressions(query), Repeatable::mindsOrder)
        || Lists.any(QueryParts.inputs(query), input -> mindsOrder(input.query()));
  }

  private static boolean mindsOrder(BoundExpression expression) {
    return switch (expression) {
      case BoundExpression.Subquery subquery -> mindsOrder(subquery.query());
      case BoundExpression.Aggregate aggregate
          when !IN_ANY_ORDER.contains(aggregate.function().builtInName()) ->
          true;
      default -> BoundTrees.anyChild(expression, Repeatable::mindsOrder);
    };
  }

  public static boolean is(BoundExpression expression) {
    return !depends(expression, true);
  }

  /// Returns whether a query locks rows or calls a volatile function.
  public static boolean hasEffects(BoundQuery query) {
    return depends(query, false);
  }

  /// Returns whether the query has side effects or, if `onPassingRows` is set, reads a work table
  /// or the result of DML.
  private static boolean depends(BoundQuery query, boolean onPassingRows) {
    return switch (query) {
      case BoundQuery.Scan scan -> scan.lock() != null;
      case BoundQuery.Changed _, BoundQuery.Working _ -> onPassingRows;
      default ->
          Lists.any(QueryParts.expressions(query), each -> depends(each, onPassingRows))
              || Lists.any(
                  QueryParts.inputs(query), input -> depends(input.query(), onPassingRows));
    };
  }

  private static boolean depends(BoundExpression expression, boolean onPassingRows) {
    return switch (expression) {
      case BoundExpression.Subquery subquery -> depends(subquery.query(), onPassingRows);
      case BoundExpression.Call call
          when call.function().volatility() == Function.Volatility.VOLATILE ->
          true;
      case BoundExpression.Aggregate call when call.function().hasVolatileSteps() -> true;
      case BoundExpression.WindowCall call when call.function().hasVolatileSteps() -> true;
      default -> BoundTrees.anyChild(expression, each -> depends(each, onPassingRows));
    };
  }
}
