package io.halcyon.cli.migrate.check;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Sql;
import io.halcyon.cli.migrate.database.Table;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Checks a source whose encoding is not UTF-8, which Halcyon stores. Stateless.
final class EncodingChecks {
  /// In SQL_ASCII they count bytes.
  private static final String COUNTING_FUNCTIONS =
      "(char_|character_)?length|substr|substring|left|right|lpad|rpad|strpos|position|overlay"
          + "|reverse|translate|ascii";

  private EncodingChecks() {}

  private static String encoding(Database source) {
    return source.row("show server_encoding").text(0);
  }

  static List<Finding> run(Database source, StoredExpressions expressions) {
    String encoding = encoding(source);
    String object = "encoding " + encoding;
    if (encoding.equals("UTF8")) {
      return List.of();
    }
    if (!encoding.equals("SQL_ASCII")) {
      return List.of(
          Finding.warning(
              object,
              "Halcyon stores UTF-8, and a character that this encoding lacks stops the stream back",
              "Write no such characters until you finish the migration."));
    }
    String problem = "PostgreSQL counts bytes where Halcyon counts UTF-8 characters";
    Set<String> objects =
        expressions.using(COUNTING_FUNCTIONS, source.texts("select oid from pg_collation"));
    return List.of(
        objects.isEmpty()
            ? Finding.warning(
                object,
                problem
                    + ", so char(n) gets more padding, and text that exceeds a column's length in"
                    + " bytes stops the stream back; new text that is not UTF-8 stops the stream",
                "Write no such text until you finish the migration.")
            : Finding.acceptable(
                object,
                problem + "; that changes " + Finding.list(objects),
                "Unless their text is ASCII, convert the database to UTF8"));
  }

  /// Reads all rows, and names the columns with text that cannot be converted.
  static List<Finding> invalidText(Database source, Table table) {
    if (Set.of("UTF8", "LATIN1").contains(encoding(source))
        || table.columns().isEmpty()
        || conversionError(source, table, table.columns()).isEmpty()) {
      return List.of();
    }
    List<Finding> findings = new ArrayList<>();
    for (Table.Column column : table.columns()) {
      conversionError(source, table, List.of(column))
          .map(error ->
              Finding.error(
                  table.label() + "." + column.name(),
                  "a value cannot be converted to UTF-8: " + error,
                  "Correct the rows that have these bytes."))
          .ifPresent(findings::add);
    }
    return findings;
  }

  private static Optional<String> conversionError(
      Database source, Table table, List<Table.Column> columns) {
    List<String> counts =
        Lists.map(
            columns,
            column -> "count(convert_to(concat(%s), 'UTF8'))".formatted(Sql.name(column.name())));
    try {
      source.execute("select %s from only %s".formatted(String.join(", ", counts), table.sql()));
      return Optional.empty();
    } catch (MigrationException e) {
      if (!e.is(SqlState.CHARACTER_NOT_IN_REPERTOIRE, SqlState.UNTRANSLATABLE_CHARACTER)) {
        throw e;
      }
      return Optional.of(e.reason());
    }
  }
}
