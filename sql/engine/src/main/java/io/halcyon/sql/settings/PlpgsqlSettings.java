package io.halcyon.sql.settings;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings of PL/pgSQL (PostgreSQL manual, 43.11.1 and 43.12.2). Like other settings with a
/// dot in their name, they use session memory only once they have been set. Stateless.
public final class PlpgsqlSettings {
  public static final String VARIABLE_CONFLICT = "plpgsql.variable_conflict";
  public static final String PRINT_STRICT_PARAMS = "plpgsql.print_strict_params";
  public static final String CHECK_ASSERTS = "plpgsql.check_asserts";
  public static final String EXTRA_ERRORS = "plpgsql.extra_errors";
  private static final String EXTRA_WARNINGS = "plpgsql.extra_warnings";

  private static final Map<String, String> DEFAULTS =
      Map.of(
          VARIABLE_CONFLICT, "error",
          PRINT_STRICT_PARAMS, "off",
          CHECK_ASSERTS, "on",
          EXTRA_ERRORS, "none",
          EXTRA_WARNINGS, "none");

  private PlpgsqlSettings() {}

  /// A check that `plpgsql.extra_errors` and `plpgsql.extra_warnings` can switch on.
  public enum Check {
    SHADOWED_VARIABLES,
    STRICT_MULTI_ASSIGNMENT,
    TOO_MANY_ROWS;

    /// Returns the severity with which this check reports a violation.
    ///
    /// @param settings looks up the value of a setting
    public Severity severity(Function<String, @Nullable String> settings) {
      if (isIn(settings.apply(EXTRA_ERRORS))) {
        return Severity.ERROR;
      }
      return isIn(settings.apply(EXTRA_WARNINGS)) ? Severity.WARNING : Severity.NONE;
    }

    private boolean isIn(@Nullable String list) {
      return list != null
          && !list.equalsIgnoreCase("none")
          && (list.equalsIgnoreCase("all")
              || Lists.any(QuotedName.list(list), name()::equalsIgnoreCase));
    }
  }

  /// How a violation is reported.
  public enum Severity {
    NONE,
    WARNING,
    ERROR
  }

  /// Returns the default value, or null if the name is not a PL/pgSQL setting.
  static @Nullable String defaultOf(String name) {
    return DEFAULTS.get(name.toLowerCase(Locale.ROOT));
  }

  /// Validates a value and returns its canonical form.
  ///
  /// @param name the lower-case name of a PL/pgSQL setting
  /// @throws SqlError 22023 if the value is invalid
  static String checked(String name, String text) {
    return switch (name) {
      case VARIABLE_CONFLICT ->
          SettingValues.oneOf(name, text, "error", "use_variable", "use_column");
      case EXTRA_ERRORS, EXTRA_WARNINGS -> checks(name, text);
      default -> SettingValues.parseBoolean(name, text);
    };
  }

  private static String checks(String name, String text) {
    if (text.isBlank() || text.matches("(?i)all|none")) {
      return text;
    }
    for (String word : QuotedName.list(text)) {
      if (word.matches("(?i)all|none")) {
        throw SettingValues.invalid(name, text)
            .withDetail("Key word \"%s\" cannot be combined with other key words.".formatted(word));
      }
      if (Stream.of(Check.values()).noneMatch(check -> check.name().equalsIgnoreCase(word))) {
        throw SettingValues.invalid(name, text)
            .withDetail("Unrecognized key word: \"%s\".".formatted(word));
      }
    }
    return text;
  }

  /// Only a superuser may choose how conflicts are resolved, since that changes what the functions
  /// of other roles do.
  ///
  /// @param value null for the default
  /// @throws SqlError 42501 if the user may not set the setting
  static void requirePrivilege(String name, @Nullable String value, BooleanSupplier superuser) {
    if (value != null && name.equalsIgnoreCase(VARIABLE_CONFLICT) && !superuser.getAsBoolean()) {
      throw new SqlError(
              SqlState.INSUFFICIENT_PRIVILEGE,
              "permission denied to set parameter \"%s\"".formatted(VARIABLE_CONFLICT))
          .withHint("Begin the function's body with #variable_conflict.");
    }
  }
}
