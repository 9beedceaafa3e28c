package io.halcyon.sql.schema;

import io.halcyon.sql.ast.Option;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function.Volatility;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// What follows the signature in `CREATE FUNCTION` and `ALTER FUNCTION`. Owned by one thread.
final class FunctionAttributes {
  Volatility volatility;
  boolean strict;
  @Nullable String language;
  @Nullable String body;

  /// @param volatility like `strict`, unless they say otherwise
  FunctionAttributes(
      Schema schema, List<Option> attributes, Volatility volatility, boolean strict) {
    this.volatility = volatility;
    this.strict = strict;
    attributes.forEach(each -> take(each, schema));
  }

  private void take(Option attribute, Schema schema) {
    String words = attribute.name().toUpperCase(Locale.ROOT);
    switch (attribute.name()) {
      case "immutable", "stable", "volatile" -> volatility = Volatility.valueOf(words);
      case "strict" -> strict = true;
      case "called on null input" -> strict = false;
      case "language" -> language = text(attribute).toLowerCase(Locale.ROOT);
      case "as" -> body = text(attribute);
      case "security invoker", "not leakproof" -> {
        // So are all.
      }
      case "cost", "rows", "parallel", "leakproof" ->
          schema.remark(words + " of a function has no effect here");
      default ->
          throw SqlError.unsupported("a function with " + words, attribute.at())
              .withHint("A function runs with the rights and the settings of who calls it.");
    }
  }

  private static String text(Option attribute) {
    return switch (attribute.value()) {
      case Option.Word(String word) -> word;
      case Option.Text(String text) -> text;
      case null, default -> throw SqlError.unsupported("a function in a library", attribute.at());
    };
  }
}
