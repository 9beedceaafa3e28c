package io.halcyon.sql.bind;

import io.halcyon.sql.function.Function;
import java.util.Set;

/// Tells whether a query gives the same, and does nothing else, however often it is run within a
/// statement. Stateless.
public final class Repeatable {
  private static final Set<String> IN_ANY_ORDER = Set.of("count", "min", "max");

  private Repeatable() {}

  public static boolean is(BoundQuery query) {
    return switch (query) {
      case BoundQuery.Scan scan -> scan.lock() == null;
      case BoundQuery.Changed _, BoundQuery.Working _ -> false;
      default ->
          QueryParts.expressions(query).stream().allMatch(Repeatable::is)
              && QueryParts.inputs(query).stream().allMatch(input -> is(input.query()));
    };
  }

  /// Returns whether it also gives the same by whatever plan it is run: nothing in it depends on
  /// the order in which rows come, as a `LIMIT` may.
  public static boolean byAnyPlan(BoundQuery query) {
    return is(query) && !mindsOrder(query);
  }

  private static boolean mindsOrder(BoundQuery query) {
    return query instanceof BoundQuery.Limit
        || query instanceof BoundQuery.DistinctOn
        || query instanceof BoundQuery.Windows
        || QueryParts.expressions(query).stream().anyMatch(Repeatable::mindsOrder)
        || QueryParts.inputs(query).stream().anyMatch(input -> mindsOrder(input.query()));
  }

  private static boolean mindsOrder(BoundExpression expression) {
    return switch (expression) {
      case BoundExpression.Subquery subquery -> mindsOrder(subquery.query());
      case BoundExpression.Aggregate aggregate
          when !IN_ANY_ORDER.contains(aggregate.function().name()) ->
          true;
      default -> BoundTrees.anyChild(expression, Repeatable::mindsOrder);
    };
  }

  public static boolean is(BoundExpression expression) {
    return switch (expression) {
      case BoundExpression.Subquery subquery -> is(subquery.query());
      case BoundExpression.Call call
          when call.function().volatility() == Function.Volatility.VOLATILE ->
          false;
      default -> BoundTrees.allChildren(expression, Repeatable::is);
    };
  }

  /// Returns whether a query locks rows or calls a volatile function.
  public static boolean hasEffects(BoundQuery query) {
    return (query instanceof BoundQuery.Scan scan && scan.lock() != null)
        || QueryParts.expressions(query).stream().anyMatch(Repeatable::hasEffects)
        || QueryParts.inputs(query).stream().anyMatch(input -> hasEffects(input.query()));
  }

  private static boolean hasEffects(BoundExpression expression) {
    return switch (expression) {
      case BoundExpression.Subquery subquery -> hasEffects(subquery.query());
      case BoundExpression.Call call
          when call.function().volatility() == Function.Volatility.VOLATILE ->
          true;
      default -> BoundTrees.anyChild(expression, Repeatable::hasEffects);
    };
  }
}
