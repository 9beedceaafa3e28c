package io.halcyon.bench.scaleout;

import io.halcyon.core.failure.SqlState;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;

/// A connection that prepares each statement once, and fails on a wrong number of rows. Not
/// thread-safe.
final class SqlSession implements AutoCloseable {
  private static final int ATTEMPTS_MAX = 100;

  interface Work {
    void run() throws SQLException;
  }

  private final Connection connection;
  private final Map<String, PreparedStatement> statements = new HashMap<>();

  SqlSession(String url) throws SQLException {
    connection = DriverManager.getConnection(url + "&prepareThreshold=1");
  }

  /// Returns the first column of the last row, which must be a number.
  long query(int rows, String text, long... parameters) throws SQLException {
    long last = 0;
    int found = 0;
    try (ResultSet result = bound(text, parameters).executeQuery()) {
      for (; result.next(); found++) {
        last = result.getLong(1);
      }
    }
    require(rows, found, text);
    return last;
  }

  void change(int rows, String text, long... parameters) throws SQLException {
    require(rows, bound(text, parameters).executeUpdate(), text);
  }

  /// Runs an explicit transaction, and repeats it after a serialization failure or a deadlock.
  void transaction(Work work) throws SQLException {
    connection.setAutoCommit(false);
    for (int attempt = 1; ; attempt++) {
      try {
        work.run();
        connection.commit();
        connection.setAutoCommit(true);
        return;
      } catch (SQLException e) {
        boolean conflict =
            SqlState.SERIALIZATION_FAILURE.equals(e.getSQLState())
                || SqlState.DEADLOCK_DETECTED.equals(e.getSQLState());
        if (!conflict || attempt == ATTEMPTS_MAX) {
          throw e;
        }
        connection.rollback();
      }
    }
  }

  private PreparedStatement bound(String text, long... parameters) throws SQLException {
    PreparedStatement statement = statements.get(text);
    if (statement == null) {
      statement = connection.prepareStatement(text);
      statements.put(text, statement);
    }
    for (int i = 0; i < parameters.length; i++) {
      statement.setLong(i + 1, parameters[i]);
    }
    return statement;
  }

  private static void require(int expected, int found, String text) throws SQLException {
    if (found != expected) {
      throw new SQLException("%d rows instead of %d: %s".formatted(found, expected, text));
    }
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
