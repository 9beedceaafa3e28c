package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The parameters that a `RETURN` or `BEGIN ATOMIC` body can name. Immutable.
///
/// @param routine its name, which may qualify a parameter
public record NamedParameters(String routine, List<OutputColumn> parameters) {
  public static final NamedParameters NONE = new NamedParameters("", List.of());

  public List<SqlType> types() {
    return Lists.map(parameters, OutputColumn::type);
  }

  /// Resolves `parameter` or `parameter.field`, optionally qualified by the routine's name.
  @Nullable BoundExpression find(List<String> name, Position at) {
    List<String> own = unqualified(name);
    int index = indexOf(own.getFirst());
    if (index < 0 || own.size() > 2) {
      return null;
    }
    OutputColumn declared = parameters.get(index);
    var whole = new BoundExpression.Parameter(at, declared.type(), declared.modifier(), index + 1);
    if (own.size() == 1) {
      return whole;
    }
    return declared.type().isComposite()
        ? RowFields.all(whole).stream()
            .filter(field -> field.name().equals(own.getLast()))
            .map(Scope.Named::expression)
            .findFirst()
            .orElse(null)
        : null;
  }

  /// Returns the parameter of a name that has been found.
  Expression.Parameter numbered(List<String> name) {
    return new Expression.Parameter(
        ExplicitForms.GENERATED, indexOf(unqualified(name).getFirst()) + 1);
  }

  boolean selectsField(List<String> name) {
    return unqualified(name).size() > 1;
  }

  /// A parameter of a composite type hides the routine's name.
  private List<String> unqualified(List<String> name) {
    int namesake = indexOf(routine);
    boolean hidden =
        name.size() == 2 && namesake >= 0 && parameters.get(namesake).type().isComposite();
    return name.size() > 1 && name.getFirst().equals(routine) && !hidden
        ? name.subList(1, name.size())
        : name;
  }

  private int indexOf(String parameter) {
    return Lists.map(parameters, OutputColumn::name).indexOf(parameter);
  }
}
