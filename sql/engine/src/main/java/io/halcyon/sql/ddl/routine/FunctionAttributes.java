package io.halcyon.sql.ddl.routine;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function.Volatility;
import io.halcyon.sql.settings.StoredSettings;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The attributes that follow the signature in `CREATE FUNCTION` and `ALTER FUNCTION`. Not
/// thread-safe.
final class FunctionAttributes {
  Volatility volatility;
  boolean strict;
  boolean definer;
  Map<String, String> settings;
  @Nullable String language;
  @Nullable String body;

  /// @param before supplies the attributes that the statement omits; null for a new function
  FunctionAttributes(
      CatalogEditor editor,
      List<Option> attributes,
      @Nullable FunctionDescriptor before,
      boolean procedure) {
    for (Option each : attributes) {
      if (procedure
          && !(each.value() instanceof Option.Setting)
          && !each.name().matches("language|as|security .*")) {
        throw new SqlError(
            SqlState.INVALID_FUNCTION_DEFINITION,
            "invalid attribute in procedure definition",
            each.at());
      }
    }
    volatility = before == null ? Volatility.VOLATILE : before.volatility();
    strict = before != null && before.strict();
    definer = before != null && before.definer();
    settings = before == null ? Map.of() : before.settings();
    attributes.forEach(each -> take(each, editor));
    if (definer && !settings.containsKey("search_path")) {
      editor.notice(
          "callers control name resolution in this SECURITY DEFINER routine: add SET "
              + "search_path");
    }
  }

  private void take(Option attribute, CatalogEditor editor) {
    if (attribute.value() instanceof Option.Setting(SessionStatement change)) {
      settings = StoredSettings.changed(settings, change, false, editor.session());
      return;
    }
    String words = attribute.name().toUpperCase(Locale.ROOT);
    switch (attribute.name()) {
      case "immutable", "stable", "volatile" -> volatility = Volatility.valueOf(words);
      case "strict" -> strict = true;
      case "called on null input" -> strict = false;
      case "language" -> language = text(attribute).toLowerCase(Locale.ROOT);
      case "as" -> body = text(attribute);
      case "security definer" -> definer = true;
      case "security invoker" -> definer = false;
      case "not leakproof" -> {
        // No user-defined function is leakproof.
      }
      case "cost", "rows", "parallel", "leakproof" ->
          editor.notice(words + " of a function has no effect here");
      default -> throw SqlError.unsupported("a function with " + words, attribute.at());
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
