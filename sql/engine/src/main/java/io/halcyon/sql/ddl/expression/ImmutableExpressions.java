package io.halcyon.sql.ddl.expression;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.Set;

/// Determines whether an expression is immutable, that is, always has the same result for the same
/// row. Stateless.
public final class ImmutableExpressions {
  /// Functions that cast their arguments to text, and so are as stable as these casts.
  private static final Set<String> OF_TEXTS =
      Set.of(
          "textanycat(text, anynonarray)",
          "anytextcat(anynonarray, text)",
          "quote_literal(anyelement)",
          "quote_nullable(anyelement)");

  private ImmutableExpressions() {}

  public static boolean isImmutable(BoundExpression expression) {
    boolean itself =
        switch (expression) {
          case BoundExpression.ContextValue _, BoundExpression.Subquery _ -> false;
          case BoundExpression.TextConversion conversion ->
              hasImmutableOutput(conversion.operand().type())
                  && hasImmutableInput(conversion.type());
          case BoundExpression.ElementConversion conversion -> isImmutable(conversion.element());
          case BoundExpression.Call call when OF_TEXTS.contains(call.function().implementation()) ->
              call.arguments().stream().allMatch(argument -> hasImmutableOutput(argument.type()));
          default ->
              BoundTrees.functions(expression).stream()
                  .allMatch(function -> function.volatility() == Function.Volatility.IMMUTABLE);
        };
    return itself && BoundTrees.allChildren(expression, ImmutableExpressions::isImmutable);
  }

  private static boolean hasImmutableOutput(SqlType type) {
    return hasImmutableInput(type) || type.equals(Types.TIME) || type.equals(Types.TIMETZ);
  }

  /// Returns whether text input of the type is immutable. It depends on the session for dates,
  /// times, intervals, `money` and `xml`, and on the catalog for enums and object names. Arrays,
  /// rows and ranges are assumed to contain such values.
  private static boolean hasImmutableInput(SqlType type) {
    return "DTE".indexOf(type.category()) < 0
        && !type.isArray()
        && !type.isRow()
        && !type.isRanges()
        && !type.equals(Types.MONEY)
        && !type.equals(Types.XML)
        && !Types.namesObjects(type);
  }
}
