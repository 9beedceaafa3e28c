package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Accessor;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.function.Cast;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds `SET column[subscript] = value` as the whole array, `jsonb` or `hstore` value with one
/// element, slice or member replaced.
public record PartAssignment(BindContext context, ExpressionBinder expressions) {
  private static final Function OF_ARRAY = function("array_assign");
  private static final Function OF_SLICE = function("array_assign_slice");
  private static final Function OF_HSTORE = function("hstore_assign");
  private static final Function OF_JSONB = function("jsonb_assign");

  private static Function function(String name) {
    return Function.internal(name, name, false, Function.Volatility.IMMUTABLE, List.of());
  }

  /// Binds the assigned value.
  BoundExpression value(DataStatement.Target column, Expression value) {
    if (value instanceof Expression.Default && !column.path().isEmpty()) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED, "cannot set an array element to DEFAULT", column.at());
    }
    return expressions.bind(value);
  }

  /// @param whole the column's value before the assignment
  BoundExpression bind(BoundExpression whole, DataStatement.Target column, BoundExpression value) {
    SqlType type = whole.type().declaredAs(null);
    List<BoundExpression> arguments =
        new ArrayList<>(List.of(whole, converted(type, column, value)));
    if (type.equals(Types.HSTORE)) {
      arguments.add(hstoreKey(column.path(), column.at()));
      return new BoundExpression.Call(
          column.at(), OF_HSTORE, type, -1, List.copyOf(arguments), false);
    }
    boolean jsonb = type.equals(Types.JSONB);
    boolean slice = isSlice(column);
    for (Accessor step : column.path()) {
      switch (step) {
        case Accessor.Element(Expression written) when jsonb -> {
          BoundExpression subscript = expressions.bind(written);
          arguments.add(
              context.coercion.assignable(
                  subscript, subscriptOf(type, subscript.type()), "a subscript"));
        }
        case Accessor.Element(Expression written) when !slice ->
            arguments.add(expressions.index(written));
        case Accessor.Element(Expression upper) -> {
          addBound(arguments, new Expression.IntegerLiteral(column.at(), 1), column.at());
          addBound(arguments, upper, column.at());
        }
        case Accessor.Slice(@Nullable Expression lower, @Nullable Expression upper) -> {
          addBound(arguments, lower, column.at());
          addBound(arguments, upper, column.at());
        }
        case Accessor.Field _, Accessor.AllFields _ ->
            throw new IllegalStateException("not a subscript");
      }
    }
    return new BoundExpression.Call(
        column.at(),
        jsonb ? OF_JSONB : slice ? OF_SLICE : OF_ARRAY,
        type,
        -1,
        List.copyOf(arguments),
        false);
  }

  /// Binds the subscript of an `hstore`.
  BoundExpression hstoreKey(List<Accessor> path, Position at) {
    if (path.size() != 1 || !(path.getFirst() instanceof Accessor.Element(Expression key))) {
      throw new SqlError(SqlState.FEATURE_NOT_SUPPORTED, "hstore allows only one subscript", at);
    }
    return context.coercion.assignable(expressions.bind(key), Types.TEXT, "a subscript");
  }

  private static boolean isSlice(DataStatement.Target column) {
    return Lists.any(column.path(), Accessor.Slice.class::isInstance);
  }

  private void addBound(List<BoundExpression> arguments, @Nullable Expression bound, Position at) {
    arguments.add(new BoundExpression.Constant(at, Types.BOOL, -1, bound != null));
    arguments.add(
        bound == null
            ? new BoundExpression.Constant(at, Types.INT4, -1, null)
            : expressions.index(bound));
  }

  /// Converts a value to the type of the part that it is assigned to.
  BoundExpression converted(SqlType whole, DataStatement.Target column, BoundExpression value) {
    SqlType part = whole.declaredAs(null);
    for (Accessor step : column.path()) {
      part =
          switch (step) {
            case Accessor.Slice slice when whole.equals(Types.JSONB) ->
                throw new SqlError(
                    SqlState.DATATYPE_MISMATCH,
                    "jsonb subscript does not support slices",
                    ValueBinder.sliceAt(slice, column.at()));
            case Accessor.Element _, Accessor.Slice _ ->
                whole.isArray() && isSlice(column)
                    ? part
                    : partOf(whole.declaredAs(null), column.at());
            case Accessor.Field(String name) ->
                throw new SqlError(
                    SqlState.DATATYPE_MISMATCH,
                    "cannot assign to field \"%s\" of column \"%s\" because its type %s is not a composite type"
                        .formatted(name, column.column(), part),
                    column.at());
            case Accessor.AllFields _ ->
                throw SqlError.unsupported("assigning to all fields of a column", column.at());
          };
    }
    BoundExpression converted =
        context.coercion.toTarget(value, part, -1, Cast.Context.ASSIGNMENT, value.at());
    if (converted == null) {
      throw new SqlError(
              SqlState.DATATYPE_MISMATCH,
              "subscripted assignment to \"%s\" requires type %s but expression is of type %s"
                  .formatted(column.column(), part, value.type()),
              column.at())
          .withHint("You will need to rewrite or cast the expression.");
    }
    return converted;
  }

  /// Returns the type of a subscripted element.
  ///
  /// @throws SqlError 42804 if the type does not support subscripting
  public static SqlType partOf(SqlType whole, Position at) {
    if (whole.equals(Types.HSTORE)) {
      return Types.TEXT;
    }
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
    return whole.equals(Types.HSTORE) || (whole.equals(Types.JSONB) && given.category() != 'N')
        ? Types.TEXT
        : Types.INT4;
  }
}
