package io.halcyon.sql.ddl.edit;

import io.halcyon.sql.ast.Option;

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
}
