package io.halcyon.sql.bound;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.function.Function;
import java.util.Set;

/// Determines whether a query or expression is deterministic within a statement: every evaluation
/// has the same result and no side effects. Stateless.
public final class DeterminismAnalyzer {
  private static final Set<String> IN_ANY_ORDER = Set.of("count", "min", "max");

  private DeterminismAnalyzer() {}

  public static boolean isDeterministic(BoundQuery query) {
    return !depends(query, true);
  }

  /// Returns whether the query is deterministic under any plan: nothing in it depends on the order
  /// of rows, as a `LIMIT` may.
  public static boolean isDeterministicUnderAnyPlan(BoundQuery query) {
    return isDeterministic(query) && !dependsOnRowOrder(query);
  }

  private static boolean dependsOnRowOrder(BoundQuery query) {
    return query instanceof BoundQuery.Limit
        || query instanceof BoundQuery.DistinctOn
        || query instanceof BoundQuery.Windows
        || Lists.any(QueryParts.expressions(query), DeterminismAnalyzer::dependsOnRowOrder)
        || Lists.any(QueryParts.inputs(query), input -> dependsOnRowOrder(input.query()));
  }

  private static boolean dependsOnRowOrder(BoundExpression expression) {
    return switch (expression) {
      case BoundExpression.Subquery subquery -> dependsOnRowOrder(subquery.query());
      case BoundExpression.Aggregate aggregate
          when !IN_ANY_ORDER.contains(aggregate.function().builtInName()) ->
          true;
      default -> BoundTrees.anyChild(expression, DeterminismAnalyzer::dependsOnRowOrder);
    };
  }

  public static boolean isDeterministic(BoundExpression expression) {
    return !depends(expression, true);
  }

  /// Returns whether a query locks rows or calls a volatile function.
  public static boolean hasEffects(BoundQuery query) {
    return depends(query, false);
  }

  /// Returns whether one of a query's inputs is the result of DML.
  public static boolean readsDmlResults(BoundQuery query) {
    return query instanceof BoundQuery.DmlCte
        || Lists.any(QueryParts.inputs(query), input -> readsDmlResults(input.query()));
  }

  /// Returns whether the query has side effects or, if `includeTransientRows` is set, reads a work
  /// table or the result of DML.
  private static boolean depends(BoundQuery query, boolean includeTransientRows) {
    return switch (query) {
      case BoundQuery.Scan scan -> scan.lock() != null;
      case BoundQuery.DmlCte _, BoundQuery.WorkTable _ -> includeTransientRows;
      default ->
          Lists.any(QueryParts.expressions(query), each -> depends(each, includeTransientRows))
              || Lists.any(
                  QueryParts.inputs(query), input -> depends(input.query(), includeTransientRows));
    };
  }

  private static boolean depends(BoundExpression expression, boolean includeTransientRows) {
    return switch (expression) {
      case BoundExpression.Subquery subquery -> depends(subquery.query(), includeTransientRows);
      case BoundExpression.Call call
          when call.function().volatility() == Function.Volatility.VOLATILE ->
          true;
      case BoundExpression _ when UserCalls.hasVolatileOperator(expression) -> true;
      case BoundExpression.Aggregate call when call.function().hasVolatileSteps() -> true;
      case BoundExpression.WindowCall call when call.function().hasVolatileSteps() -> true;
      default -> BoundTrees.anyChild(expression, each -> depends(each, includeTransientRows));
    };
  }
}
