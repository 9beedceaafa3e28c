package io.halcyon.sql.schema;

import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundTrees;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.SqlType;

/// Tells whether an expression always gives the same for the same row. Stateless.
final class Immutable {
  private Immutable() {}

  static boolean is(BoundExpression expression) {
    return switch (expression) {
      case BoundExpression.ContextValue _, BoundExpression.Subquery _ -> false;

      case BoundExpression.TextConversion conversion
          when goesBySettings(conversion.type()) || goesBySettings(conversion.operand().type()) ->
          false;
      default ->
          BoundTrees.functions(expression).stream()
                  .allMatch(function -> function.volatility() == Function.Volatility.IMMUTABLE)
              && BoundTrees.allChildren(expression, Immutable::is);
    };
  }

  /// The texts of dates, times and intervals depend on the session, those of enums on the catalog.
  private static boolean goesBySettings(SqlType type) {
    return "DTEA".indexOf(type.category()) >= 0;
  }
}
