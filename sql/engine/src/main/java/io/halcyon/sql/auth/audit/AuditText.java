package io.halcyon.sql.auth.audit;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.MaintenanceStatement;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.RoleStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.UnsupportedStatement;
import io.halcyon.sql.catalog.Limit;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.parser.Scripts;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.settings.SettingDefinition;
import io.halcyon.sql.settings.SettingValues;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Prints statements for the audit trail, from their syntax trees and so without comments. Any
/// string may be a password or contain one, as the body of a function may. So a string is hidden
/// unless its place is known to hold no secret. Immutable.
///
/// @param shown the strings of the statement that name an object
record AuditText(Set<String> shown) implements Spelling {
  static final String HIDDEN = "?";
  static final AuditText WITHOUT_CONSTANTS = new AuditText(Set.of());

  /// The trail writes no more of a value.
  private static final int CHARS_MAX = 64_000;

  /// The options whose strings are shown.
  private static final Set<String> PLAIN_OPTIONS =
      Set.of(
          "valid until",
          "language",
          "owner",
          "template",
          "tablespace",
          "schema",
          "version",
          "encoding",
          "locale",
          "lc_collate",
          "lc_ctype",
          "publish",
          "slot_name");

  /// An option with such a name may hold a secret even as a bare word or a number.
  private static final List<String> SECRET_NAMES =
      List.of("pass", "secret", "key", "token", "credential");

  static String of(Statement statement) {
    if (statement instanceof UnsupportedStatement unsupported) {
      return unsupported.command();
    }
    Set<String> shown = new HashSet<>();
    if (statement instanceof RoleStatement.GrantKeys grant) {
      shown.addAll(grant.prefixes());
    } else if (statement instanceof MaintenanceStatement.StartJob start) {
      shown.addAll(start.prefixes());
      // A URL is invalid here, but may have credentials.
      if (start.path().chars().noneMatch(c -> c == '@' || c == '?' || c == '=')) {
        shown.add(start.path());
      }
    }
    return bounded(Printer.print(statement, new AuditText(shown)));
  }

  /// Prints SQL that is stored as text. A text that does not parse is hidden as a whole.
  static String ofScript(String sql) {
    try {
      return bounded(String.join("; ", Lists.map(Scripts.parse(sql).statements(), AuditText::of)));
    } catch (SqlError notSql) {
      return HIDDEN;
    }
  }

  static String bounded(String text) {
    return text.length() <= CHARS_MAX ? text : text.substring(0, CHARS_MAX - 3) + "...";
  }

  /// Returns the values of a setting, separated by commas.
  static String ofSetting(String name, List<Option.Value> values) {
    return isPlainSetting(name) ? String.join(", ", Lists.map(values, AuditText::text)) : HIDDEN;
  }

  private static String text(Option.Value value) {
    return switch (value) {
      case Option.Text(String text) -> text;
      case Option.Word(String word) -> word;
      case Option.Numeral(String number) -> number;
      default -> HIDDEN;
    };
  }

  /// Applications keep keys in custom settings, and PostgreSQL has some for connection strings and
  /// commands, which Halcyon ignores.
  private static boolean isPlainSetting(String name) {
    if (Limit.named(name) != null) {
      return true;
    }
    SettingDefinition definition = SettingDefinition.find(name);
    return definition == null
        ? SettingValues.defaultOf(name) != null
        : !definition.type().equals("string") || !SettingValues.isIgnored(name);
  }

  @Override
  public @Nullable String insteadOf(Expression expression) {
    return expression instanceof Expression.Constant
            && !(expression instanceof Expression.Null)
            && !(expression instanceof Expression.BooleanLiteral)
        ? HIDDEN
        : null;
  }

  @Override
  public @Nullable String insteadOfString(String value) {
    return shown.contains(value) ? null : HIDDEN;
  }

  @Override
  public @Nullable String insteadOfOption(String name, Option.Value value) {
    String plain = name.toLowerCase(Locale.ROOT);
    if (PLAIN_OPTIONS.contains(plain)) {
      return asWritten(value);
    }
    // PASSWORD NULL removes a password.
    return !(value instanceof Option.Reserved) && Lists.any(SECRET_NAMES, plain::contains)
        ? HIDDEN
        : null;
  }

  @Override
  public @Nullable String insteadOfSetting(String name, Option.Value value) {
    return isPlainSetting(name) ? asWritten(value) : HIDDEN;
  }

  private static @Nullable String asWritten(Option.Value value) {
    return value instanceof Option.Text(String text) ? QuotedLiteral.of(text) : null;
  }
}
