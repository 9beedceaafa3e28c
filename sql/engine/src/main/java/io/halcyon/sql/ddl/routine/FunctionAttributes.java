package io.halcyon.sql.ddl.routine;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.PlannerHints;
import io.halcyon.sql.catalog.PlannerHints.Parallel;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.OptionText;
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
  private Parallel parallel;
  private float cost;
  private float rows;
  private boolean givesRows;
  private final CatalogEditor editor;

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
    PlannerHints hints = before == null ? PlannerHints.DEFAULT : before.hintsOrDefault();
    parallel = hints.parallel();
    cost = hints.cost();
    rows = hints.rows();
    this.editor = editor;
    attributes.forEach(this::take);
    if (definer && !settings.containsKey("search_path")) {
      editor.notice(
          "callers control name resolution in this SECURITY DEFINER routine: add SET "
              + "search_path");
    }
  }

  private void take(Option attribute) {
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
      case "leakproof", "not leakproof" -> {
        // No user-defined function is leakproof.
      }
      case "parallel" -> parallel = parallel(text(attribute));
      case "cost" -> cost = positive(attribute);
      case "rows" -> {
        rows = positive(attribute);
        givesRows = true;
      }
      default -> throw SqlError.unsupported("a function with " + words, attribute.at());
    }
    if (attribute.name().matches("cost|rows|parallel|leakproof")) {
      editor.notice(words + " of a function has no effect here");
    }
  }

  /// Returns the hints as they are stored.
  @Nullable PlannerHints hints(boolean returnsSet) {
    if (givesRows && !returnsSet) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          "ROWS is not applicable when function does not return a set");
    }
    return stored(new PlannerHints(parallel, cost, rows), editor);
  }

  /// Hints are dropped until the upgrade is finalized, as the previous release drops them.
  static @Nullable PlannerHints stored(PlannerHints hints, CatalogEditor editor) {
    return hints.equals(PlannerHints.DEFAULT) || !editor.storage().isFinalized() ? null : hints;
  }

  static Parallel parallel(String word) {
    return switch (word) {
      case "safe" -> Parallel.SAFE;
      case "restricted" -> Parallel.RESTRICTED;
      case "unsafe" -> Parallel.UNSAFE;
      default ->
          throw new SqlError(
              SqlState.SYNTAX_ERROR, "parameter \"parallel\" must be SAFE, RESTRICTED, or UNSAFE");
    };
  }

  private static float positive(Option attribute) {
    float value = Float.parseFloat(OptionText.of(attribute));
    if (value <= 0) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE,
          attribute.name().toUpperCase(Locale.ROOT) + " must be positive");
    }
    return Math.min(value, Float.MAX_VALUE);
  }

  private static String text(Option attribute) {
    return switch (attribute.value()) {
      case Option.Word(String word) -> word;
      case Option.Text(String text) -> text;
      case null, default -> throw SqlError.unsupported("a function in a library", attribute.at());
    };
  }
}
