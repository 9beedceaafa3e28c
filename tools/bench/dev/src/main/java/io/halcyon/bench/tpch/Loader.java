package io.halcyon.bench.tpch;

import io.trino.tpch.TpchColumn;
import io.trino.tpch.TpchEntity;
import io.trino.tpch.TpchTable;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.stream.Collectors;
import org.postgresql.PGConnection;
import org.postgresql.copy.PGCopyOutputStream;

/// Creates, fills, indexes and analyzes the tables in the schema `tpch`. Stateless.
final class Loader {
  private static final Map<String, String> COMPOSITE_KEYS =
      Map.of("lineitem", "l_orderkey, l_linenumber", "partsupp", "ps_partkey, ps_suppkey");
  private static final Map<String, String> INDEXES =
      Map.of("lineitem", "l_partkey, l_suppkey", "orders", "o_custkey");

  private Loader() {}

  static void load(Connection connection, double scale) throws SQLException, IOException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("CREATE SCHEMA tpch");
      for (TpchTable<?> table : TpchTable.getTables()) {
        String name = table.getTableName();
        // Both systems load faster into a table of the same transaction.
        connection.setAutoCommit(false);
        statement.execute(definition(table));
        copy(connection, table, scale);
        connection.setAutoCommit(true);
        if (INDEXES.containsKey(name)) {
          statement.execute("CREATE INDEX ON %s (%s)".formatted(name, INDEXES.get(name)));
        }
        statement.execute("VACUUM ANALYZE " + name);
      }
    }
  }

  private static String definition(TpchTable<?> table) {
    String columns =
        table.getColumns().stream()
            .map(column -> column.getColumnName() + " " + type(column) + " NOT NULL")
            .collect(Collectors.joining(", "));
    String key =
        COMPOSITE_KEYS.getOrDefault(
            table.getTableName(), table.getColumns().getFirst().getColumnName());
    return "CREATE TABLE %s (%s, PRIMARY KEY (%s))".formatted(table.getTableName(), columns, key);
  }

  private static String type(TpchColumn<?> column) {
    return switch (column.getType().getBase()) {
      case IDENTIFIER -> "bigint";
      case INTEGER -> "integer";
      case DATE -> "date";
      case DOUBLE -> "numeric(15, 2)";
      case VARCHAR ->
          "varchar(%d) COLLATE \"C\"".formatted(column.getType().getPrecision().orElseThrow());
    };
  }

  private static void copy(Connection connection, TpchTable<?> table, double scale)
      throws SQLException, IOException {
    String copy = "COPY %s FROM STDIN (DELIMITER '|')".formatted(table.getTableName());
    try (Writer out =
        new OutputStreamWriter(
            new PGCopyOutputStream(connection.unwrap(PGConnection.class), copy),
            StandardCharsets.UTF_8)) {
      for (TpchEntity row : table.createGenerator(scale, 1, 1)) {
        String line = row.toLine();
        // Without the delimiter that ends it.
        out.write(line, 0, line.length() - 1);
        out.write('\n');
      }
    }
  }
}
