package io.halcyon.bench.drivers;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A pgjdbc connection that keeps its prepared statements, so it pays for no pool and no reset.
final class JdbcCaller implements Caller, AutoCloseable {
  private final Connection connection;
  private final Map<String, PreparedStatement> statements = new HashMap<>();

  JdbcCaller(String url) throws SQLException {
    connection = DriverManager.getConnection(url);
  }

  private PreparedStatement prepared(String sql, long... parameters) throws SQLException {
    PreparedStatement statement = statements.get(sql);
    if (statement == null) {
      statement = connection.prepareStatement(sql.replaceAll("\\$\\d+", "?"));
      statements.put(sql, statement);
    }
    for (int i = 0; i < parameters.length; i++) {
      statement.setLong(i + 1, parameters[i]);
    }
    return statement;
  }

  @Override
  public long read(String sql, long... parameters) throws SQLException {
    long sum = 0;
    try (ResultSet rows = prepared(sql, parameters).executeQuery()) {
      while (rows.next()) {
        sum += rows.getLong(1) + rows.getLong(2) + rows.getString(3).length();
      }
    }
    return sum;
  }

  @Override
  public long update(String sql, long... parameters) throws SQLException {
    return prepared(sql, parameters).executeUpdate();
  }

  @Override
  public long batch(String sql, List<List<Object>> rows) throws SQLException {
    PreparedStatement statement = prepared(sql);
    for (List<Object> row : rows) {
      for (int i = 0; i < row.size(); i++) {
        statement.setObject(i + 1, row.get(i));
      }
      statement.addBatch();
    }
    connection.setAutoCommit(false);
    int[] counts = statement.executeBatch();
    commit();
    return Arrays.stream(counts).sum();
  }

  @Override
  public void transact(Body body) throws SQLException {
    connection.setAutoCommit(false);
    body.run(this);
    commit();
  }

  private void commit() throws SQLException {
    connection.commit();
    connection.setAutoCommit(true);
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
