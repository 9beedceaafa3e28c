package io.halcyon.clients.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.Set;

/// The database of an application, on either server.
///
/// @param address host and port
record Database(String address, String user, String name) {
  String jdbcUrl() {
    return Jdbc.databaseUrl(address, name, "user=" + user);
  }

  /// Sets the isolation level of the sessions that connect from now on.
  void setDefaultIsolation(String level) throws SQLException {
    execute("alter database %s set default_transaction_isolation = '%s'".formatted(name, level));
    try (Connection connection = DriverManager.getConnection(jdbcUrl());
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("show transaction_isolation")) {
      row.next();
      assertThat(row.getString(1)).isEqualTo(level);
    }
  }

  /// Waits until the other sessions that are now connected to this database have ended.
  void awaitEndOfSessions() throws SQLException {
    try (Connection connection = DriverManager.getConnection(jdbcUrl());
        Statement statement = connection.createStatement()) {
      Set<Integer> remaining = otherSessions(statement);
      while (!remaining.isEmpty()) {
        statement.execute("select pg_sleep(0.1)");
        remaining.retainAll(otherSessions(statement));
      }
    }
  }

  private static Set<Integer> otherSessions(Statement statement) throws SQLException {
    Set<Integer> pids = new HashSet<>();
    try (ResultSet rows =
        statement.executeQuery(
            """
            select pid from pg_stat_activity
            where datname = current_database() and pid <> pg_backend_pid()
            """)) {
      while (rows.next()) {
        pids.add(rows.getInt(1));
      }
    }
    return pids;
  }

  void execute(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(jdbcUrl())) {
      Jdbc.run(connection, sql);
    }
  }
}
