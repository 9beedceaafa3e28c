package io.halcyon.cli.migrate.schema;

import io.halcyon.cli.migrate.database.Database;
import io.halcyon.cli.migrate.database.Fields;
import io.halcyon.cli.migrate.database.Sql;

/// The default collation of a database.
///
/// @param name without an encoding, and `C` for every order by code point
public record DatabaseLocale(boolean icu, String name) {
  /// Reads that of the session's database. The catalog's columns vary with PostgreSQL's version.
  public static DatabaseLocale of(Database database) {
    Fields row =
        database.row(
            """
            select j ->> 'datlocprovider', j ->> 'datcollate',
                   coalesce(j ->> 'daticulocale', j ->> 'datlocale')
            from (select to_jsonb(d) as j from pg_database d where datname = current_database()) own
            """);
    if (row.text(0).equals("i")) {
      return new DatabaseLocale(true, row.text(2));
    }
    String name = row.text(1).replaceFirst("\\.[^@]*", "");
    return new DatabaseLocale(false, row.text(0).equals("b") || name.equals("POSIX") ? "C" : name);
  }

  public String createDatabase(String database) {
    return "CREATE DATABASE %s TEMPLATE template0 %s %s"
        .formatted(
            Sql.name(database),
            icu ? "LOCALE_PROVIDER icu ICU_LOCALE" : "LOCALE",
            Sql.literal(icu ? name : name + ".UTF-8"));
  }
}
