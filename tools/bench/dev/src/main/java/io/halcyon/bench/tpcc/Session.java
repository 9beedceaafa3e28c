package io.halcyon.bench.tpcc;

import java.io.OutputStream;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.copy.PGCopyOutputStream;

/// A JDBC connection with explicit transactions, on the schema `tpcc`. Not thread-safe.
final class Session implements AutoCloseable {
  /// The isolation level of all transactions of a session.
  enum Isolation {
    SERIALIZABLE,
    REPEATABLE_READ,
    READ_COMMITTED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /// One row of a result, with columns counted from 0.
  record Row(List<@Nullable Object> values) {
    int integer(int column) {
      return Math.toIntExact(((Number) value(column)).longValue());
    }

    BigDecimal decimal(int column) {
      return (BigDecimal) value(column);
    }

    String text(int column) {
      return (String) value(column);
    }

    private Object value(int column) {
      return Objects.requireNonNull(values.get(column), "unexpected NULL");
    }
  }

  private final Connection connection;

  Session(String url, Isolation isolation) throws SQLException {
    connection = DriverManager.getConnection(url);
    try {
      execute("SET search_path = tpcc");
      execute(
          "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL "
              + isolation.name().replace('_', ' '));
      connection.setAutoCommit(false);
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
  }

  /// Runs a statement and returns its rows, if it has any. The driver caches prepared statements.
  List<Row> execute(String sql, Object... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setObject(i + 1, parameters[i]);
      }
      return statement.execute() ? rows(statement.getResultSet()) : List.of();
    }
  }

  /// Runs a statement that must return exactly one row.
  Row one(String sql, Object... parameters) throws SQLException {
    List<Row> rows = execute(sql, parameters);
    if (rows.size() != 1) {
      throw new SQLException(
          "expected one row, got %d: %s with %s"
              .formatted(rows.size(), sql, Arrays.toString(parameters)));
    }
    return rows.getFirst();
  }

  private static List<Row> rows(ResultSet result) throws SQLException {
    List<Row> rows = new ArrayList<>();
    int columns = result.getMetaData().getColumnCount();
    while (result.next()) {
      List<@Nullable Object> values = new ArrayList<>();
      for (int i = 1; i <= columns; i++) {
        values.add(result.getObject(i));
      }
      rows.add(new Row(values));
    }
    return rows;
  }

  /// Starts a COPY in text format, which ends when the stream is closed.
  OutputStream copyInto(String table) throws SQLException {
    return new PGCopyOutputStream(
        connection.unwrap(PGConnection.class), "COPY " + table + " FROM STDIN");
  }

  void commit() throws SQLException {
    connection.commit();
  }

  void rollback() throws SQLException {
    connection.rollback();
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
