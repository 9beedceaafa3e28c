package io.halcyon.integration.sql;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/// What the tests here do through JDBC all the time.
public final class Jdbc {
  private Jdbc() {}

  public static void run(Connection connection, String... texts) throws SQLException {
    for (String sql : texts) {
      try (Statement statement = connection.createStatement()) {
        statement.execute(sql);
      }
    }
  }

  /// Returns each row's values as text, with `|` between them.
  public static List<String> rows(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      List<String> rows = new ArrayList<>();
      while (row.next()) {
        List<String> values = new ArrayList<>();
        for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
          values.add(String.valueOf(row.getString(i)));
        }
        rows.add(String.join("|", values));
      }
      return rows;
    }
  }

  /// Asserts that a call fails with an SQLSTATE, on this thread or on another.
  public static void failsWith(String sqlState, ThrowingCallable call) {
    assertThatThrownBy(call)
        .extracting(thrown -> thrown instanceof SQLException ? thrown : thrown.getCause())
        .isInstanceOf(SQLException.class)
        .extracting(error -> ((SQLException) error).getSQLState())
        .isEqualTo(sqlState);
  }
}
