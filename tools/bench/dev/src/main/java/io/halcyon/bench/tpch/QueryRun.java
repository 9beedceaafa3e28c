package io.halcyon.bench.tpch;

import io.trino.tpch.TpchTable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;

/// The answer of one query on one system, and the median time of its runs.
record QueryRun(List<String> rows, double millis) {
  static final int QUERIES = 22;

  /// @param warmUps runs that are not timed
  static QueryRun of(Connection connection, int number, int warmUps, int runs)
      throws SQLException, IOException {
    List<String> statements = statements(number);
    double[] millis = new double[warmUps + runs];
    List<String> rows = List.of();
    try (Statement statement = connection.createStatement()) {
      for (String view : statements.subList(0, statements.size() - 1)) {
        statement.execute(view);
      }
      for (int run = 0; run < millis.length; run++) {
        long start = System.nanoTime();
        rows = rows(statement, statements.getLast());
        millis[run] = (System.nanoTime() - start) / 1e6;
      }
    }
    Arrays.sort(millis, warmUps, millis.length);
    return new QueryRun(rows, millis[warmUps + runs / 2]);
  }

  /// Returns the definitions of a query's views, and then the query.
  private static List<String> statements(int number) throws IOException {
    try (InputStream in =
        Objects.requireNonNull(
            TpchTable.class.getResourceAsStream("queries/q" + number + ".sql"))) {
      String text =
          new String(in.readAllBytes(), StandardCharsets.UTF_8).replaceAll("(?m)^--.*", "");
      // Query 11 does not specify the order of ties.
      text = text.replaceFirst("\\bvalue DESC", "value DESC, ps_partkey");
      return Arrays.stream(text.split(";", -1)).filter(each -> !each.isBlank()).toList();
    }
  }

  private static List<String> rows(Statement statement, String query) throws SQLException {
    List<String> rows = new ArrayList<>();
    try (ResultSet result = statement.executeQuery(query)) {
      while (result.next()) {
        StringJoiner row = new StringJoiner("|");
        for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
          row.add(result.getString(column));
        }
        rows.add(row.toString());
      }
    }
    return rows;
  }

  /// Describes the first difference from the expected result. Rows are compared as text, in order.
  Optional<String> differenceFrom(QueryRun expected) {
    int row = Arrays.mismatch(rows.toArray(), expected.rows.toArray());
    return row < 0
        ? Optional.empty()
        : Optional.of(
            "differs at row %d (%d rows, expected %d)"
                .formatted(row + 1, rows.size(), expected.rows.size()));
  }
}
