package io.halcyon.sql.bind;

import io.halcyon.sql.ast.Accessor;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;

/// `SET column[subscript] = value`: the whole of an array or of `jsonb` with one part replaced.
public record PartAssignment(BindContext context, ExpressionBinder expressions) {
  private static final Function OF_ARRAY = function("array_assign");
  private static final Function OF_JSONB = function("jsonb_assign");

  private static Function function(String name) {
    return Function.internal(name, name, false, Function.Volatility.IMMUTABLE, List.of());
  }

  /// @param whole what the column is before
  BoundExpression bind(BoundExpression whole, DataStatement.Target column, Expression value) {
    SqlType type = whole.type().declaredAs(null);
    boolean jsonb = type.equals(Types.JSONB);
    SqlType part = partOf(type, column.at());
    List<BoundExpression> arguments = new ArrayList<>(List.of(whole));
    arguments.add(
        RowExpressions.assigned(
            expressions.bind(value), column.column(), part, -1, context.coercion));
    for (Accessor step : column.path()) {
      if (!(step instanceof Accessor.Element(Expression written))) {
        throw SqlError.unsupported("assigning to a slice or a field", column.at());
      }
      BoundExpression subscript = expressions.bind(written);
      arguments.add(
          context.coercion.assignable(
              subscript, subscriptOf(type, subscript.type()), "a subscript"));
    }
    return new BoundExpression.Call(
        column.at(), jsonb ? OF_JSONB : OF_ARRAY, type, -1, List.copyOf(arguments), false);
  }

  /// Returns the type of what a subscript names.
  ///
  /// @throws SqlError 42804 if the whole has no parts
  public static SqlType partOf(SqlType whole, Position at) {
    if (!whole.equals(Types.JSONB) && !whole.isArray()) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "cannot subscript type " + whole + " because it does not support subscripting",
          at);
    }
    return whole.isArray() ? Types.elementOf(whole) : whole;
  }

  /// Returns the type that a subscript is converted to.
  public static SqlType subscriptOf(SqlType whole, SqlType given) {
    return whole.equals(Types.JSONB) && given.category() != 'N' ? Types.TEXT : Types.INT4;
  }
}
