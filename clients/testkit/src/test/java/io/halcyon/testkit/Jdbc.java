package io.halcyon.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/// Connects and runs SQL through JDBC.
///
/// Options are the driver's, such as `user=ann`. The user and the database are `halcyon` unless
/// others are given. NULL is read as the text `null`.
public final class Jdbc {
  private Jdbc() {}

  public static String url(EmbeddedCluster cluster, String... options) {
    return url(cluster.routerPostgresAddress(), options);
  }

  /// @param address `host:port`
  public static String url(String address, String... options) {
    return databaseUrl(address, "halcyon", options);
  }

  /// Returns a URL to which further options can be appended after `&`.
  public static String databaseUrl(String address, String database, String... options) {
    List<String> all = new ArrayList<>(List.of(options));
    if (all.stream().noneMatch(option -> option.startsWith("user="))) {
      all.addFirst("user=halcyon");
    }
    return "jdbc:postgresql://%s/%s?%s".formatted(address, database, String.join("&", all));
  }

  public static Connection connect(EmbeddedCluster cluster, String... options) throws SQLException {
    return DriverManager.getConnection(url(cluster, options));
  }

  /// @param address `host:port`
  public static Connection connect(String address, String... options) throws SQLException {
    return DriverManager.getConnection(url(address, options));
  }

  public static Connection connectToDatabase(String address, String database, String... options)
      throws SQLException {
    return DriverManager.getConnection(databaseUrl(address, database, options));
  }

  public static void run(Connection connection, String... texts) throws SQLException {
    for (String sql : texts) {
      try (Statement statement = connection.createStatement()) {
        statement.execute(sql);
      }
    }
  }

  /// Returns each row's values as text, with `|` between them.
  public static List<String> rows(Connection connection, String sql) throws SQLException {
    return rows(connection, sql, "|");
  }

  public static List<String> rows(Connection connection, String sql, String separator)
      throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery(sql)) {
      return rows(result, separator);
    }
  }

  public static List<String> rows(ResultSet result, String separator) throws SQLException {
    List<String> rows = new ArrayList<>();
    while (result.next()) {
      List<String> values = new ArrayList<>();
      for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
        values.add(String.valueOf(result.getString(i)));
      }
      rows.add(String.join(separator, values));
    }
    return rows;
  }

  /// Runs any statement, and returns its rows; none if it is not a query.
  public static List<String> rowsIfAny(Connection connection, String sql, String separator)
      throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return statement.execute(sql) ? rows(statement.getResultSet(), separator) : List.of();
    }
  }

  /// Runs any statement, and returns the first value of each row; none if it is not a query.
  public static List<String> firstColumn(Connection connection, String sql) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Statement statement = connection.createStatement()) {
      if (statement.execute(sql)) {
        for (ResultSet result = statement.getResultSet(); result.next(); ) {
          values.add(String.valueOf(result.getString(1)));
        }
      }
    }
    return values;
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
