package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Expression.CallQuantifier;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.bind.CallBinder.Given;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds the errors for invalid calls. Stateless.
final class CallErrors {
  private CallErrors() {}

  static void refuseDecorations(Expression.Call call, Function function) {
    Expression.Arguments arguments = call.arguments();
    String name = String.join(".", call.function().parts());
    if (function.kind() == Function.Kind.WINDOW) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE,
          "window function " + name + " requires an OVER clause",
          call.at());
    }
    if (arguments.quantifier() == CallQuantifier.STAR) {
      throw notAggregate(name + "(*)", name, call.at());
    }
    if (arguments.quantifier() == CallQuantifier.DISTINCT) {
      throw notAggregate("DISTINCT", name, call.at());
    }
    if (arguments.withinGroup()) {
      throw notAggregate("WITHIN GROUP", name, call.at());
    }
    if (!arguments.orderBy().isEmpty()) {
      throw notAggregate("ORDER BY", name, call.at());
    }
    if (call.filter() != null) {
      throw notAggregate("FILTER", name, call.at());
    }
  }

  private static SqlError notAggregate(String what, String name, Position at) {
    return new SqlError(
        SqlState.WRONG_OBJECT_TYPE,
        "%s specified, but %s is not an aggregate function".formatted(what, name),
        at);
  }

  static SqlError wrongKind(Expression.Call call, Given given, String what) {
    String name = String.join(".", call.function().parts());
    return new SqlError(
        SqlState.WRONG_OBJECT_TYPE, name + described(given) + " " + what, call.at());
  }

  /// @param kind the kind of routine that was looked up: `function` or `procedure`
  static SqlError notFound(
      Catalog catalog,
      String kind,
      QualifiedName name,
      Given given,
      boolean ambiguous,
      Position at,
      Expression.@Nullable Call call) {
    if (name.parts().size() > 1 && !catalog.hasSchema(name.parts().getFirst())) {
      return new SqlError(
          SqlState.INVALID_SCHEMA_NAME,
          "schema \"" + name.parts().getFirst() + "\" does not exist",
          at);
    }
    String signature = String.join(".", name.parts()) + described(given);
    if (ambiguous) {
      return new SqlError(
              SqlState.AMBIGUOUS_FUNCTION, kind + " " + signature + " is not unique", at)
          .withHint(
              "Could not choose a best candidate "
                  + kind
                  + ". "
                  + "You might need to add explicit type casts.");
    }
    SqlError error =
        new SqlError(SqlState.UNDEFINED_FUNCTION, kind + " " + signature + " does not exist", at);
    boolean ordered =
        call != null && !call.arguments().orderBy().isEmpty() && !call.arguments().withinGroup();
    return error.withHint(
        ordered
            ? "No aggregate function matches the given name and argument types. "
                + "Perhaps you misplaced ORDER BY; ORDER BY must appear after all regular "
                + "arguments of the aggregate."
            : "No "
                + kind
                + " matches the given name and argument types. "
                + "You might need to add explicit type casts.");
  }

  private static String described(Given given) {
    List<String> parts = new ArrayList<>();
    for (int i = 0; i < given.values().size(); i++) {
      @Nullable String name = given.names().get(i);
      String type = given.values().get(i).type().displayName();
      parts.add(name == null ? type : name + " => " + type);
    }
    return "(" + String.join(", ", parts) + ")";
  }
}
