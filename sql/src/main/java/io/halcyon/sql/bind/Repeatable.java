package io.halcyon.sql.bind;

import io.halcyon.sql.function.Function;

/// Tells whether a query gives the same, and does nothing else, however often it is run within a
/// statement. Stateless.
public final class Repeatable {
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

  public static boolean is(BoundExpression expression) {
    return switch (expression) {
      case BoundExpression.Subquery subquery -> is(subquery.query());
      case BoundExpression.Call call
          when call.function().volatility() == Function.Volatility.VOLATILE ->
          false;
      default -> BoundTrees.allChildren(expression, Repeatable::is);
    };
  }
}
