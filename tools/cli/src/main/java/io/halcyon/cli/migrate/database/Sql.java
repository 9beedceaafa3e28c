package io.halcyon.cli.migrate.database;

import static java.util.stream.Collectors.joining;

import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.lexer.QuotedName;
import java.util.Collection;

/// Quotes names and values for statements. Sessions have `standard_conforming_strings` on.
public final class Sql {
  /// The schema that holds a migration's state, on both sides.
  public static final String STATE_SCHEMA = "halcyon_migration";

  /// A condition on `pg_namespace n` that leaves out the system's schemas and the migration's.
  public static final String USER_SCHEMA =
      "n.nspname !~ '^pg_' and n.nspname not in ('information_schema', 'halcyon_migration')";

  private Sql() {}

  public static String name(String identifier) {
    return QuotedName.always(identifier);
  }

  public static String name(String schema, String identifier) {
    return name(schema) + "." + name(identifier);
  }

  public static String names(Collection<String> identifiers) {
    return identifiers.stream().map(Sql::name).collect(joining(", "));
  }

  public static String literal(String text) {
    return QuotedLiteral.of(text);
  }

  /// Returns an expression of type `text[]`.
  public static String array(Collection<String> texts) {
    return texts.stream().map(Sql::literal).collect(joining(", ", "array[", "]::text[]"));
  }
}
