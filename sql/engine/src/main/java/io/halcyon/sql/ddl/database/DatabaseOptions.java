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
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// The options of `CREATE DATABASE` and `ALTER DATABASE`.
record DatabaseOptions(CatalogEditor editor, List<Option> options) {
  private static final Set<String> CHANGEABLE =
      Set.of("allow_connections", "connection_limit", "is_template", "tablespace");

  /// Returns the owner of a new database.
  RoleSpec owner(Position at) {
    for (Option option : options) {
      if (option.name().equals("owner") && !isDefault(option)) {
        return new RoleSpec(option.at(), RoleSpec.Kind.NAMED, text(option));
      }
    }
    return new RoleSpec(at, RoleSpec.Kind.CURRENT_USER, "");
  }

  /// Returns the descriptor with these options applied.
  ///
  /// @param isNew whether the database is being created
  DatabaseDescriptor applyTo(DatabaseDescriptor database, boolean isNew) {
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
      } else if (option.name().equals("tablespace") && !isDefault(option)) {
        changed = new TablePlacement(editor).move(changed, text(option));
      } else if (!isDefault(option)) {
        check(option);
      }
    }
    return isNew
        ? changed.collated(
            CollationOptions.ofDatabase(Lists.filter(options, each -> !isDefault(each))))
        : changed;
  }

  private void check(Option option) {
    String value = text(option).toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]", "");
    switch (option.name()) {
      // `STRATEGY` selects how PostgreSQL copies a template's files.
      case "owner", "strategy" -> {}
      case "template" ->
          require(
              text(option).matches("template[01]"),
              option,
              "Create an empty database and fill it with pg_dump … | psql.");
      case "encoding" ->
          require(value.matches("utf8|unicode|6"), option, "All text is encoded as UTF8.");
      case "connection_limit" ->
          require(text(option).equals("-1"), option, "Set a CONNECTION LIMIT on roles instead.");
      case "is_template" ->
          require(!truth(option), option, "Databases cannot be used as templates.");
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
