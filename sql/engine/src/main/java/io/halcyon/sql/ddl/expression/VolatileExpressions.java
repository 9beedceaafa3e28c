package io.halcyon.sql.ddl.expression;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.function.Function;

/// Determines whether an expression is volatile, that is, may have a different result at each
/// evaluation. Stateless.
public final class VolatileExpressions {
  private VolatileExpressions() {}

  public static boolean isVolatile(BoundExpression expression) {
    return (expression instanceof BoundExpression.Call call
            && call.function().volatility() == Function.Volatility.VOLATILE)
        || BoundTrees.anyChild(expression, VolatileExpressions::isVolatile);
  }
}
