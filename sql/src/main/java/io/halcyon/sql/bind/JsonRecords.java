package io.halcyon.sql.bind;

import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Position;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.function.Cast;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// `json_to_record` and its kin in `FROM`, whose columns are those that the query declares.
record JsonRecords(BindContext context, ExpressionBinder expressions) {
  private static final Pattern NAMES = Pattern.compile("(jsonb?)_to_record(set)?");

  /// Stable: dates are read by the session's settings.
  private static final Function MEMBER =
      Function.internal(
          "member",
          "json_record_member",
          true,
          Function.Volatility.STABLE,
          List.of(Types.ANY, Types.TEXT));

  /// Returns the rows of a call.
  BoundQuery rows(Expression written, List<TableRef.ColumnType> declared) {
    Position at = written.at();
    Matcher name =
        NAMES.matcher(written instanceof Expression.Call call ? call.function().last() : "");
    if (!name.matches()) {
      throw SqlError.unsupported(
          "a column definition list for other functions than json_to_record and its kin", at);
    }
    List<BoundExpression> arguments =
        expressions.bindAll(((Expression.Call) written).arguments().values());
    SqlType json = name.group(1).equals("json") ? Types.JSON : Types.JSONB;
    if (arguments.size() != 1
        || !Coercion.possible(arguments.getFirst().type(), json, Cast.Context.IMPLICIT)) {
      throw new SqlError(
          SqlState.UNDEFINED_FUNCTION,
          "function %s takes one argument of type %s".formatted(name.group(), json),
          at);
    }
    BoundExpression document = context.coercion.implicit(arguments.getFirst(), json);
    BoundExpression objects =
        name.group(2) == null
            ? document
            : expressions.calls().builtIn(name.group(1) + "_array_elements", List.of(document), at);
    BoundExpression object = new BoundExpression.Column(at, json, -1, 0, 0, "", "value");
    List<OutputColumn> columns = new ArrayList<>();
    List<BoundExpression> values = new ArrayList<>();
    for (TableRef.ColumnType column : declared) {
      TypeBinder.Typed typed = new TypeBinder(context.catalog).bind(column.type());
      if (typed.type().domain() != null) {
        throw SqlError.unsupported("a domain in a column definition list", column.at());
      }
      if (columns.stream().anyMatch(known -> known.name().equals(column.name()))) {
        throw new SqlError(
            SqlState.DUPLICATE_COLUMN,
            "column name \"%s\" specified more than once".formatted(column.name()));
      }
      columns.add(new OutputColumn(column.name(), typed.type(), typed.modifier()));
      values.add(member(object, column.name(), typed));
    }
    BoundQuery rows =
        new BoundQuery.FunctionScan(
            List.of(new OutputColumn("value", json, -1)), List.of(objects), false);
    return new BoundQuery.Project(rows, List.copyOf(columns), List.copyOf(values));
  }

  private BoundExpression member(BoundExpression object, String name, TypeBinder.Typed typed) {
    Position at = object.at();
    BoundExpression key = new BoundExpression.Constant(at, Types.TEXT, -1, name);
    BoundExpression value =
        new BoundExpression.Call(at, MEMBER, typed.type(), -1, List.of(object, key), false);
    return RowExpressions.assigned(value, name, typed.type(), typed.modifier(), context.coercion);
  }
}
