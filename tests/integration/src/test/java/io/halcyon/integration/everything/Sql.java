package io.halcyon.integration.everything;

import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/// A session in one database, of Halcyon or of PostgreSQL.
@FunctionalInterface
public interface Sql {
  /// Runs a text, and returns the rows of its query, each as one line.
  List<String> run(String text);

  default void runAll(List<String> texts) {
    texts.forEach(this::run);
  }

  static Sql over(Connection connection) {
    return text -> {
      try {
        return Jdbc.rowsIfAny(connection, text, " | ");
      } catch (SQLException e) {
        throw new IllegalStateException(e.getMessage() + "\nin: " + text, e);
      }
    };
  }

  static String literal(String text) {
    return "'" + text.replace("'", "''") + "'";
  }
}
