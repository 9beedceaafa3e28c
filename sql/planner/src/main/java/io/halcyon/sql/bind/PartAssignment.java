package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Accessor;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Cast;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds `SET column[subscript] = value` and `SET column.field = value` as the column's whole value
/// with one element, slice, member or field replaced.
public record PartAssignment(BindContext context, ExpressionBinder expressions) {
  private static final Function OF_ARRAY = function("array_assign");
  private static final Function OF_SLICE = function("array_assign_slice");
  private static final Function OF_HSTORE = function("hstore_assign");
  private static final Function OF_JSONB = function("jsonb_assign");
  private static final Function OF_PATH = function("path_assign");

  private static final Function COORDINATE =
      Function.internal(
          "point_coordinate", "point_coordinate", true, Function.Volatility.IMMUTABLE, List.of());

  private static Function function(String name) {
    return Function.internal(name, name, false, Function.Volatility.IMMUTABLE, List.of());
  }

  /// Binds the assigned value.
  ///
  /// @param whole the type of the column
  BoundExpression value(SqlType whole, DataStatement.Target column, Expression value) {
    if (value instanceof Expression.Default && !column.path().isEmpty()) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "cannot set %s to DEFAULT".formatted(isField(column) ? "a subfield" : "an array element"),
          column.at());
    }
    return value instanceof Expression.Row
        ? expressions.bindFor(value, partOf(whole, column))
        : expressions.bind(value);
  }

  /// @param whole the column's value before the assignment
  BoundExpression bind(BoundExpression whole, DataStatement.Target column, BoundExpression value) {
    SqlType type = whole.type().declaredAs(null);
    List<BoundExpression> arguments =
        new ArrayList<>(List.of(whole, converted(type, column, value)));
    Function function = OF_PATH;
    if (Lists.any(column.path(), Accessor.Field.class::isInstance)) {
      SqlType part = type;
      for (DataStatement.Target step : steps(column)) {
        List<BoundExpression> subscripts = isField(step) ? List.of() : subscripts(part, step);
        int head =
            isField(step)
                ? fieldIndex(part, step)
                : isSlice(step) ? -subscripts.size() : subscripts.size();
        if (isField(step)) {
          context.references.field(part, head, column.at());
          ExplicitForms forms = context.explicitForms();
          if (forms != null) {
            forms.onField(step.path().getFirst(), part);
          }
        }
        arguments.add(new BoundExpression.Constant(column.at(), Types.INT4, -1, head));
        arguments.addAll(subscripts);
        part = afterStep(part, step);
      }
    } else {
      arguments.addAll(subscripts(type, column));
      function =
          type.equals(Types.HSTORE)
              ? OF_HSTORE
              : type.equals(Types.JSONB) ? OF_JSONB : isSlice(column) ? OF_SLICE : OF_ARRAY;
    }
    return new BoundExpression.Call(column.at(), function, type, -1, List.copyOf(arguments), false);
  }

  /// Splits a path into fields and runs of subscripts. Each step has the name of the column or
  /// field that it applies to.
  private static List<DataStatement.Target> steps(DataStatement.Target column) {
    List<Accessor> path = column.path();
    List<DataStatement.Target> steps = new ArrayList<>();
    String name = column.column();
    int from = 0;
    for (int to = 1; to <= path.size(); to++) {
      if (path.get(to - 1) instanceof Accessor.AllFields) {
        throw SqlError.unsupported("assigning to all fields of a column", column.at());
      }
      if (to == path.size()
          || path.get(from) instanceof Accessor.Field
          || path.get(to) instanceof Accessor.Field) {
        steps.add(new DataStatement.Target(column.at(), name, path.subList(from, to)));
        name = path.get(from) instanceof Accessor.Field(String field) ? field : name;
        from = to;
      }
    }
    return steps;
  }

  private static boolean isField(DataStatement.Target step) {
    return step.path().getFirst() instanceof Accessor.Field;
  }

  private static int fieldIndex(SqlType row, DataStatement.Target step) {
    return fieldIndex(
        row, ((Accessor.Field) step.path().getFirst()).name(), step.column(), step.at());
  }

  /// Returns the index of an assigned field.
  ///
  /// @param column names the row in errors
  public static int fieldIndex(SqlType row, String name, String column, Position at) {
    int index = Lists.map(row.fields(), TypeDetails.Field::name).indexOf(name);
    if (row.isComposite() && index >= 0) {
      return index;
    }
    String reason =
        row.isComposite()
            ? "there is no such column in data type " + row
            : "its type %s is not a composite type".formatted(row);
    throw new SqlError(
        row.isComposite() ? SqlState.UNDEFINED_COLUMN : SqlState.DATATYPE_MISMATCH,
        "cannot assign to field \"%s\" of column \"%s\" because %s".formatted(name, column, reason),
        at);
  }

  /// Returns the type of the part that one of the {@link #steps} selects.
  private static SqlType afterStep(SqlType whole, DataStatement.Target step) {
    if (isField(step)) {
      return whole.fields().get(fieldIndex(whole, step)).type().declaredAs(null);
    }
    if (whole.equals(Types.POINT) && isSlice(step)) {
      throw sliceOfPoint();
    }
    for (Accessor subscript : step.path()) {
      if (subscript instanceof Accessor.Slice && whole.equals(Types.JSONB)) {
        throw new SqlError(
            SqlState.DATATYPE_MISMATCH,
            "jsonb subscript does not support slices",
            ValueBinder.sliceAt(subscript, step.at()));
      }
    }
    return whole.isArray() && isSlice(step) ? whole : partOf(whole, step.at());
  }

  private List<BoundExpression> subscripts(SqlType type, DataStatement.Target column) {
    if (type.equals(Types.HSTORE)) {
      return List.of(hstoreKey(column.path(), column.at()));
    }
    List<BoundExpression> arguments = new ArrayList<>();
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
    return arguments;
  }

  /// Binds `point[subscript]`, which is NULL unless there is one subscript, and that is 0 or 1.
  BoundExpression coordinate(BoundExpression point, List<Accessor> path, Position at) {
    if (Lists.any(path, Accessor.Slice.class::isInstance)) {
      throw sliceOfPoint();
    }
    return path.size() == 1 && path.getFirst() instanceof Accessor.Element(Expression written)
        ? new BoundExpression.Call(
            at, COORDINATE, Types.FLOAT8, -1, List.of(point, expressions.index(written)), false)
        : new BoundExpression.Constant(at, Types.FLOAT8, -1, null);
  }

  private static SqlError sliceOfPoint() {
    return new SqlError(
        SqlState.FEATURE_NOT_SUPPORTED, "slices of fixed-length arrays not implemented");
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
    SqlType part = partOf(whole, column);
    BoundExpression converted =
        context.coercion.toTarget(value, part, -1, Cast.Context.ASSIGNMENT, value.at());
    if (converted == null) {
      DataStatement.Target last = steps(column).getLast();
      String wanted =
          last.path().getFirst() instanceof Accessor.Field(String name)
              ? "subfield \"%s\" is of type".formatted(name)
              : "subscripted assignment to \"%s\" requires type".formatted(last.column());
      throw new SqlError(
              SqlState.DATATYPE_MISMATCH,
              "%s %s but expression is of type %s".formatted(wanted, part, value.type()),
              column.at())
          .from(SqlError.Origin.ASSIGNMENT)
          .withHint("You will need to rewrite or cast the expression.");
    }
    return converted;
  }

  private static SqlType partOf(SqlType whole, DataStatement.Target column) {
    SqlType part = whole.declaredAs(null);
    for (DataStatement.Target step : steps(column)) {
      part = afterStep(part, step);
    }
    return part;
  }

  /// Returns the type of a subscripted element.
  ///
  /// @throws SqlError 42804 if the type does not support subscripting
  public static SqlType partOf(SqlType whole, Position at) {
    if (whole.equals(Types.HSTORE)) {
      return Types.TEXT;
    }
    if (whole.equals(Types.POINT)) {
      return Types.FLOAT8;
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
