package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.TableRef;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;

/// Binds column definition lists, which declare the columns of a function in `FROM` that returns
/// `record`. Stateless.
final class ColumnDefinitions {
  private ColumnDefinitions() {}

  /// Returns the calls of a `FROM` item, each with its column definition list, which may follow the
  /// call or be part of the alias.
  static List<TableRef.FunctionItem> items(TableRef.Functions functions) {
    TableRef.Alias alias = functions.alias();
    if (alias == null || alias.typedColumns().isEmpty()) {
      return functions.items();
    }
    Position at = alias.typedColumns().getFirst().at();
    TableRef.FunctionItem only = functions.items().getFirst();
    if (functions.items().size() > 1) {
      throw invalid("ROWS FROM() with multiple functions cannot have a column definition list", at)
          .withHint("Put a separate column definition list for each function inside ROWS FROM().");
    }
    if (functions.ordinality()) {
      throw invalid("WITH ORDINALITY cannot be used with a column definition list", at)
          .withHint("Put the column definition list inside ROWS FROM().");
    }
    if (!only.columns().isEmpty()) {
      throw invalid("multiple column definition lists are not allowed for the same function", at);
    }
    return List.of(new TableRef.FunctionItem(only.call(), alias.typedColumns()));
  }

  /// Returns a call whose rows have the declared fields, or the unchanged call if none are
  /// declared.
  static BoundExpression applied(
      BoundExpression call, List<TableRef.ColumnType> declared, TypeBinder types) {
    if (declared.isEmpty()) {
      return call;
    }
    requireRecord(call, declared.getFirst().at());
    List<TypeDetails.Field> fields = new ArrayList<>();
    for (TableRef.ColumnType column : declared) {
      if (Lists.any(fields, known -> known.name().equals(column.name()))) {
        throw new SqlError(
            SqlState.DUPLICATE_COLUMN,
            "column name \"%s\" specified more than once".formatted(column.name()));
      }
      TypeBinder.Typed typed = types.bind(column.type());
      fields.add(
          new TypeDetails.Field(
              column.name(), types.collated(typed.type(), column.collation()), typed.modifier()));
    }
    SqlType type = Types.RECORD.withFields(fields);
    return call
            instanceof
            BoundExpression.Call(var at, var function, _, _, var arguments, boolean variadic)
        ? new BoundExpression.Call(at, function, type, -1, arguments, variadic)
        : new BoundExpression.Relabel(call.at(), type, -1, call);
  }

  private static void requireRecord(BoundExpression call, Position at) {
    if (call.type().isComposite()) {
      throw invalid(
          "a column definition list is redundant for a function returning a named composite type",
          at);
    }
    if (!call.type().equals(Types.RECORD)) {
      throw invalid(
          "a column definition list is only allowed for functions returning \"record\"", at);
    }
    if (call instanceof BoundExpression.Call made && made.function().outputs().size() > 1) {
      throw invalid("a column definition list is redundant for a function with OUT parameters", at);
    }
  }

  private static SqlError invalid(String message, Position at) {
    return new SqlError(SqlState.SYNTAX_ERROR, message, at);
  }
}
