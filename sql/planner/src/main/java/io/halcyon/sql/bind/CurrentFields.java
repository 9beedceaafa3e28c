package io.halcyon.sql.bind;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Adapts what stored SQL says of a composite type's fields to those that it has now
/// (docs/internals/stored-sql.md#format). Stateless.
public final class CurrentFields {
  private CurrentFields() {}

  /// Returns the row of a {@linkplain IdName.Kind#CONSTRUCTOR constructor}. Added fields are NULL.
  public static Expression.Row row(Expression.Call constructor, SqlType type) {
    Map<Integer, Expression> given = new HashMap<>();
    for (Expression argument : constructor.arguments().values()) {
      Expression.NamedArgument field = (Expression.NamedArgument) argument;
      given.put(Objects.requireNonNull(IdName.of(field.name())).part(), field.value());
    }
    Expression none = new Expression.Null(constructor.at());
    return new Expression.Row(
        constructor.at(),
        Lists.map(type.fields(), field -> given.getOrDefault(field.number(), none)),
        true);
  }

  /// Returns the column aliases of a function in `FROM`, one for each of its present columns.
  ///
  /// @param stored has the fields of a composite result as its type, and then pairs of id and alias
  /// @param types looks up a type; null if it has been dropped
  /// @param added returns the alias of an added field, given its name
  public static List<String> aliases(
      List<String> stored, Function<IdName, @Nullable SqlType> types, UnaryOperator<String> added) {
    List<String> aliases = new ArrayList<>();
    List<Integer> numbers = List.of();
    int first = 0;
    for (Iterator<String> each = stored.iterator(); each.hasNext(); ) {
      String name = each.next();
      IdName id = IdName.of(name);
      if (id == null) {
        aliases.add(name);
      } else if (id.kind() == IdName.Kind.TYPE) {
        SqlType type = types.apply(id);
        List<TypeDetails.Field> fields = type == null ? List.of() : type.fields();
        numbers = Lists.map(fields, TypeDetails.Field::number);
        first = aliases.size();
        fields.forEach(field -> aliases.add(added.apply(field.name())));
      } else {
        String alias = each.next();
        if (numbers.contains(id.part())) {
          aliases.set(first + numbers.indexOf(id.part()), alias);
        }
      }
    }
    return aliases;
  }
}
