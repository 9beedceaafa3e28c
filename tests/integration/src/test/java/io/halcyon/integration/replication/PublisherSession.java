package io.halcyon.integration.replication;

import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;

/// A pgjdbc connection to a publisher, for SQL and replication commands.
record PublisherSession(Connection connection) implements AutoCloseable {
  static PublisherSession open(String url) throws SQLException {
    return new PublisherSession(DriverManager.getConnection(url));
  }

  static PublisherSession replication(String url) throws SQLException {
    return open(url + "&replication=database&preferQueryMode=simple&assumeMinServerVersion=15");
  }

  /// Runs each text by itself, and returns the rows of the last with their values between commas.
  List<String> run(String... texts) {
    List<String> rows = List.of();
    try {
      for (String text : texts) {
        rows = Jdbc.rowsIfAny(connection, text, ",");
      }
    } catch (SQLException e) {
      throw new IllegalStateException(e.getSQLState() + " " + e.getMessage(), e);
    }
    return rows;
  }

  String one(String text) {
    return run(text).getFirst();
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
