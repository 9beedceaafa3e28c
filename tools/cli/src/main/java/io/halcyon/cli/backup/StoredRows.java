package io.halcyon.cli.backup;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlRow;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// The result of reading every stored row of a restored cluster.
///
/// @param tables the number of tables, including populated materialized views
record StoredRows(int databases, long tables, long rows) {
  /// Overrides the settings of roles and databases, which were restored too.
  private static final SqlOptions SESSION =
      SqlOptions.DEFAULT
          .withStatementTimeout(Duration.ZERO)
          .with("search_path", "pg_catalog")
          .with("default_transaction_read_only", "off");

  private static final String DATABASES =
      "SELECT datname::text, quote_ident(datname), datallowconn FROM pg_database ORDER BY oid";

  private static final String TABLES =
      """
      SELECT format('%I.%I', n.nspname, c.relname)
      FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
      WHERE c.relkind IN ('r', 'm') AND c.relispopulated AND c.oid >= 16384
      """;

  /// Reads and decodes all rows in all schemas of all databases.
  ///
  /// @param cluster a disposable cluster, because databases that disallow connections are altered
  ///   to allow them
  static StoredRows read(SqlClient cluster) {
    SqlClient first = cluster.with(SESSION);
    List<SqlRow> databases = first.query(DATABASES);
    long tables = 0;
    long rows = 0;
    for (SqlRow database : databases) {
      if (!database.getBoolean(2)) {
        first.update("ALTER DATABASE " + database.getString(1) + " ALLOW_CONNECTIONS true");
      }
      SqlClient sql = cluster.with(SESSION.in(Objects.requireNonNull(database.getString(0))));
      for (SqlRow table : sql.query(TABLES)) {
        tables++;
        // A plain `t` would mean the column, if the table has one of that name.
        String count = "SELECT count(ROW(t.*)::text) FROM " + table.getString(0) + " AS t";
        rows += sql.query(count).getFirst().getLong(0);
      }
    }
    return new StoredRows(databases.size(), tables, rows);
  }
}
