package io.halcyon.sql.ddl.rename;

import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.OperatorDescriptor;
import io.halcyon.sql.catalog.Reference;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.reference.BoundText;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;

/// Casts the arguments of a call to the types of its parameters if its function or operator has a
/// new overload. An exact match precedes all other candidates. No cast selects a polymorphic
/// parameter.
record ArgumentCasts(BoundText old, NameChanges changes) {
  // The position of generated syntax, at which the text has no reference.
  private static final Position NOWHERE = new Position(Integer.MIN_VALUE);

  /// Returns any other expression unchanged.
  Expression apply(Expression written) {
    if (written instanceof Expression.Call call) {
      for (Reference each : old.referencesAt(call.function().at(), Reference.Kind.FUNCTION)) {
        if (changes.hasNewRival(each.id())) {
          return call(call, changes.after().routines().of(each.id()).signature());
        }
      }
    }
    for (Reference each : old.referencesAt(written.at(), Reference.Kind.CUSTOM_OBJECT)) {
      if (changes.after().find(each.id()) instanceof OperatorDescriptor operator
          && changes.hasNewRival(each.id())) {
        return operation(written, operator);
      }
    }
    return written;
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
      Expression array = new Expression.ArrayConstructor(NOWHERE, List.copyOf(elements));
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
    return new Expression.Call(call.at(), call.function(), arguments, call.filter(), call.over());
  }

  private Expression operation(Expression written, OperatorDescriptor operator) {
    SqlType right = changes.after().type(operator.right());
    SqlType left = operator.left() == 0 ? right : changes.after().type(operator.left());
    SqlType array = Types.arrayOf(right);
    return switch (written) {
      case Expression.Unary(Position at, var name, var operand) ->
          new Expression.Unary(at, name, cast(operand, right));
      case Expression.Binary(Position at, var name, var first, var second) ->
          new Expression.Binary(at, name, cast(first, left), cast(second, right));
      case Expression.QuantifiedArray(Position at, var value, var name, var all, var elements)
          when array != null ->
          new Expression.QuantifiedArray(at, cast(value, left), name, all, cast(elements, array));
      default -> written;
    };
  }

  private Expression cast(Expression value, SqlType type) {
    if (type.category() == 'P') {
      return value;
    }
    Descriptor definer = changes.after().definerOf(type.declaredOid());
    boolean array = type.isArray() && (type.domain() == null || type.domain().element() != null);
    List<String> name =
        definer != null
            ? NameChanges.qualifiedName(definer, changes.after())
            : List.of((array ? Types.elementOf(type) : type).name());
    TypeName target =
        new TypeName(
            NOWHERE,
            false,
            new QualifiedName(NOWHERE, name),
            false,
            List.of(),
            null,
            array ? List.of(-1) : List.of());
    return value instanceof Expression.Cast known && known.type().equals(target)
        ? value
        : new Expression.Cast(NOWHERE, value, target);
  }
}
