package io.halcyon.bench.cluster;

import java.io.IOException;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/// One JDBC session in autocommit mode, to Halcyon or PostgreSQL. Not thread-safe.
public final class Sql implements AutoCloseable {
  private final Connection connection;

  public Sql(String url) throws SQLException {
    connection = DriverManager.getConnection(url);
  }

  /// Returns the number of rows changed; -1 for a query.
  public long execute(String text) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(text);
      return statement.getLargeUpdateCount();
    }
  }

  /// Returns how many milliseconds a statement took.
  public double time(String text) throws SQLException {
    long start = System.nanoTime();
    execute(text);
    return Waits.secondsSince(start) * 1e3;
  }

  /// Runs a DML statement, and fails unless it changed exactly `rows` rows.
  public void change(String text, long rows) throws SQLException {
    check(text, execute(text), rows);
  }

  /// Runs a `COPY ... FROM STDIN`, and fails unless it copied exactly `rows` rows.
  public void copy(String text, String data, long rows) throws SQLException, IOException {
    CopyManager copies = connection.unwrap(PGConnection.class).getCopyAPI();
    check(text, copies.copyIn(text, new StringReader(data)), rows);
  }

  /// Runs a query, and fails unless its result is exactly these integers; NULL counts as 0.
  public void expect(String query, List<Long> expected, long... parameters) throws SQLException {
    List<Long> actual = new ArrayList<>();
    try (PreparedStatement statement = connection.prepareStatement(query)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setLong(i + 1, parameters[i]);
      }
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
            actual.add(rows.getLong(i));
          }
        }
      }
    }
    check(query, actual, expected);
  }

  /// Returns the first column of a query's rows.
  public List<String> texts(String query) throws SQLException {
    List<String> texts = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      while (rows.next()) {
        texts.add(rows.getString(1));
      }
    }
    return texts;
  }

  private static void check(String text, Object actual, Object expected) {
    if (!actual.equals(expected)) {
      throw new IllegalStateException(
          "wrong result: %s returned %s, expected %s".formatted(text, actual, expected));
    }
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
