package io.halcyon.sql.schema;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.function.Function;

/// Determines whether an expression is volatile, that is, may have a different result at each
/// evaluation. Stateless.
final class Volatile {
  private Volatile() {}

  static boolean is(BoundExpression expression) {
    return (expression instanceof BoundExpression.Call call
            && call.function().volatility() == Function.Volatility.VOLATILE)
        || BoundTrees.anyChild(expression, Volatile::is);
  }
}
