package io.halcyon.sql.ddl.database;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.storage.TablePlacement;
import io.halcyon.sql.ddl.type.CollationOptions;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Collation;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The options of `CREATE DATABASE` and `ALTER DATABASE`.
record DatabaseOptions(CatalogEditor editor, List<Option> options) {
  private static final Set<String> CHANGEABLE =
      Set.of("allow_connections", "connection_limit", "is_template", "tablespace");
  private static final Set<String> COLLATING =
      Set.of("locale", "lc_collate", "lc_ctype", "locale_provider", "icu_locale");

  /// Returns the owner of a new database.
  RoleSpec owner(Position at) {
    for (Option option : options) {
      if (option.name().equals("owner") && !isDefault(option)) {
        return new RoleSpec(option.at(), RoleSpec.Kind.NAMED, text(option));
      }
    }
    return new RoleSpec(at, RoleSpec.Kind.CURRENT_USER, "");
  }

  /// Returns the name that `TEMPLATE` gives; null if there is none.
  static @Nullable String template(List<Option> options) {
    return options.stream()
        .filter(option -> option.name().equals("template") && !isDefault(option))
        .map(DatabaseOptions::text)
        .findFirst()
        .orElse(null);
  }

  /// Returns a new database with these options applied.
  ///
  /// @param template null if it starts empty
  DatabaseDescriptor applyToNew(
      DatabaseDescriptor database, @Nullable DatabaseDescriptor template) {
    List<Option> stated = Lists.filter(options, each -> !isDefault(each));
    if (template == null) {
      return apply(database, true).collated(collation(stated));
    }
    DatabaseDescriptor created = apply(database.inTablespace(template.tablespace()), true);
    if (Lists.any(stated, option -> COLLATING.contains(option.name()))
        && !Collation.sameLocale(collation(stated), template.collation())) {
      throw new SqlError(
              SqlState.INVALID_PARAMETER_VALUE,
              "new collation is incompatible with the collation of the template database")
          .withHint(
              "Use the same collation as in the template database, or use template0 as template.");
    }
    return created.collated(template.collation());
  }

  private @Nullable Collation collation(List<Option> stated) {
    return CollationOptions.ofDatabase(stated, editor.view().collation(List.of("pg_catalog", "C")));
  }

  /// Returns an existing database with these options applied.
  DatabaseDescriptor applyTo(DatabaseDescriptor database) {
    return apply(database, false);
  }

  private DatabaseDescriptor apply(DatabaseDescriptor database, boolean isNew) {
    DatabaseDescriptor changed = database;
    Set<String> seen = new HashSet<>();
    for (Option option : options) {
      if (!seen.add(option.name())) {
        throw new SqlError(SqlState.SYNTAX_ERROR, "conflicting or redundant options", option.at());
      }
      if (!isNew && !CHANGEABLE.contains(option.name())) {
        throw unknown(option);
      }
      if (option.name().equals("allow_connections")) {
        changed = changed.allowingConnections(isDefault(option) || truth(option));
      } else if (option.name().equals("is_template")) {
        changed = changed.markedAsTemplate(!isDefault(option) && truth(option));
      } else if (option.name().equals("tablespace") && !isDefault(option)) {
        changed = new TablePlacement(editor).move(changed, text(option));
      } else if (!isDefault(option)) {
        check(option);
      }
    }
    return changed;
  }

  private void check(Option option) {
    String value = text(option).toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    switch (option.name()) {
      // `STRATEGY` selects how PostgreSQL copies a template's files.
      case "owner", "template", "strategy" -> {}
      case "encoding" ->
          require(value.matches("utf8|unicode|6"), option, "All text is encoded as UTF8.");
      case "connection_limit" ->
          require(text(option).equals("-1"), option, "Set a CONNECTION LIMIT on roles instead.");
      case "oid" -> require(false, option, "Leave it out.");
      // Every database dump names the locale of its source machine, so these must be accepted.
      case "locale",
          "lc_collate",
          "lc_ctype",
          "locale_provider",
          "icu_locale",
          "collation_version" -> {}
      default -> throw unknown(option);
    }
  }

  private static void require(boolean possible, Option option, String hint) {
    if (!possible) {
      String name = option.name().toUpperCase(Locale.ROOT);
      throw SqlError.unsupported("a database with %s %s".formatted(name, text(option)), option.at())
          .withHint(hint);
    }
  }

  private static SqlError unknown(Option option) {
    return new SqlError(
        SqlState.SYNTAX_ERROR,
        "option \"%s\" not recognized".formatted(option.name()),
        option.at());
  }

  private static boolean isDefault(Option option) {
    return option.value() instanceof Option.Reserved(String word) && word.equals("default");
  }

  private static boolean truth(Option option) {
    return switch (text(option).toLowerCase(Locale.ROOT)) {
      case "true", "on", "1" -> true;
      case "false", "off", "0" -> false;
      default ->
          throw new SqlError(
              SqlState.SYNTAX_ERROR, option.name() + " requires a Boolean value", option.at());
    };
  }

  private static String text(Option option) {
    return switch (option.value()) {
      case Option.Word(String word) -> word;
      case Option.Reserved(String word) -> word;
      case Option.Text(String text) -> text;
      case Option.Numeral(String number) -> number;
      case null, default -> "";
    };
  }
}
