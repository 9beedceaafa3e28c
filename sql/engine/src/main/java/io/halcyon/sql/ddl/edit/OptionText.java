package io.halcyon.sql.ddl.edit;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.error.SqlError;
import java.util.List;

/// Reads the values of options, such as those of `WITH (…)`. Stateless.
public final class OptionText {
  private OptionText() {}

  /// Returns the value of an option as it was written.
  public static String of(Option option) {
    return switch (option.value()) {
      case null -> "true";
      case Option.Word(String word) -> word;
      case Option.Reserved(String word) -> word;
      case Option.Text(String quoted) -> quoted;
      case Option.Numeral(String number) -> number;
      case Option.TypeValue(var type) -> type.name().last();
      default -> "";
    };
  }

  /// Returns an option's value as the name of a type or another object.
  public static TypeName name(Option option) {
    return switch (option.value()) {
      case Option.TypeValue(TypeName name) -> name;
      case Option.Text _, Option.Reserved _, Option.Word _ ->
          new TypeName(
              option.at(),
              false,
              new QualifiedName(option.at(), List.of(of(option))),
              false,
              List.of(),
              null,
              List.of());
      case null, default ->
          throw new SqlError(
              SqlState.SYNTAX_ERROR,
              "argument of %s must be a name".formatted(option.name()),
              option.at());
    };
  }
}
