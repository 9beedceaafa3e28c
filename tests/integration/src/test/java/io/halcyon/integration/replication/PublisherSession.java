package io.halcyon.integration.replication;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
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
    List<String> rows = new ArrayList<>();
    for (String text : texts) {
      rows.clear();
      try (Statement statement = connection.createStatement()) {
        ResultSet result = statement.execute(text) ? statement.getResultSet() : null;
        while (result != null && result.next()) {
          List<String> values = new ArrayList<>();
          for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
            values.add(String.valueOf(result.getString(i)));
          }
          rows.add(String.join(",", values));
        }
      } catch (SQLException e) {
        throw new IllegalStateException(e.getSQLState() + " " + e.getMessage(), e);
      }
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
