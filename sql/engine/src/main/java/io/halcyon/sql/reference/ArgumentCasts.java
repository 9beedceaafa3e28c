package io.halcyon.sql.reference;

import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.bind.ExplicitForms;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IdNames;
import io.halcyon.sql.catalog.OperatorDescriptor;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Casts the arguments of a call to the types of its parameters if its function or operator is
/// overloaded. An exact match precedes all other candidates. No cast selects a polymorphic
/// parameter.
record ArgumentCasts(IdNames ids) {
  private static final Position GENERATED = ExplicitForms.GENERATED;

  /// Returns null for any other expression.
  @Nullable Expression apply(Expression stored) {
    return switch (stored) {
      case Expression.Call call
          when ids.object(call.function().parts()) instanceof FunctionDescriptor function
              && isOverloaded(function) ->
          call(call, ids.catalog().routines().of(function.id()).signature());
      case Expression.Unary(_, var name, var operand) -> {
        OperatorDescriptor operator = overloaded(name);
        yield operator == null
            ? null
            : new Expression.Unary(GENERATED, name, cast(operand, type(operator.right())));
      }
      case Expression.Binary(_, var name, var left, var right) -> {
        OperatorDescriptor operator = overloaded(name);
        yield operator == null || left instanceof Expression.Row
            ? null
            : new Expression.Binary(
                GENERATED,
                name,
                cast(left, type(operator.left())),
                cast(right, type(operator.right())));
      }
      case Expression.QuantifiedArray(_, var left, var name, boolean all, var elements) -> {
        OperatorDescriptor operator = overloaded(name);
        SqlType array = operator == null ? null : Types.arrayOf(type(operator.right()));
        yield operator == null || array == null
            ? null
            : new Expression.QuantifiedArray(
                GENERATED, cast(left, type(operator.left())), name, all, cast(elements, array));
      }
      default -> null;
    };
  }

  private SqlType type(int oid) {
    return ids.catalog().type(oid);
  }

  private boolean isOverloaded(FunctionDescriptor function) {
    return ids.catalog().routines().named(function.schema(), function.name()).size() > 1;
  }

  private @Nullable OperatorDescriptor overloaded(OperatorName name) {
    return !name.schema().isEmpty()
            && ids.object(name.schema()) instanceof OperatorDescriptor operator
            && ids.catalog().customObjects().operators(operator.schema(), operator.name()).size()
                > 1
        ? operator
        : null;
  }

  private Expression call(Expression.Call call, Function function) {
    Expression.Arguments given = call.arguments();
    List<Expression> values = new ArrayList<>(given.values());
    List<SqlType> types = function.arguments();
    boolean gathers =
        function.variadicElement() != null
            && !given.variadic()
            && values.size() >= types.size()
            && !(values.getLast() instanceof Expression.NamedArgument);
    if (gathers) {
      List<Expression> elements = values.subList(types.size() - 1, values.size());
      Expression array = new Expression.ArrayConstructor(GENERATED, List.copyOf(elements));
      elements.clear();
      values.add(array);
    }
    for (int i = 0; i < values.size(); i++) {
      values.set(
          i,
          values.get(i) instanceof Expression.NamedArgument(Position at, String name, var value)
              ? new Expression.NamedArgument(
                  at, name, cast(value, types.get(function.argumentNames().indexOf(name))))
              : cast(values.get(i), types.get(i)));
    }
    Expression.Arguments arguments =
        new Expression.Arguments(
            given.quantifier(),
            values,
            given.variadic() || gathers,
            given.orderBy(),
            given.withinGroup());
    return new Expression.Call(GENERATED, call.function(), arguments, call.filter(), call.over());
  }

  private Expression cast(Expression value, SqlType type) {
    if (type.category() == 'P') {
      return value;
    }
    TypeName target = ids.typeName(type, GENERATED);
    return value instanceof Expression.Cast known && known.type().equals(target)
        ? value
        : new Expression.Cast(GENERATED, value, target);
  }
}
