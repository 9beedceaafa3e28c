package io.halcyon.clients.replication;

import io.halcyon.core.testing.Eventually;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/// Runs SQL on a server, and waits for its answers to change.
record Sql(String url) {
  /// Runs each text as a transaction, and returns the first column of the last one's rows.
  List<String> run(String... texts) {
    List<String> rows = new ArrayList<>();
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      for (String text : texts) {
        rows.clear();
        ResultSet result = statement.execute(text) ? statement.getResultSet() : null;
        while (result != null && result.next()) {
          rows.add(String.valueOf(result.getString(1)));
        }
      }
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
    return rows;
  }

  void await(String condition) {
    Eventually.holds(condition, () -> run("select " + condition).contains("t"));
  }

  /// Waits until a slot's client has confirmed everything up to now.
  void awaitSlot(String slot) {
    String now = run("select pg_current_wal_lsn()").getFirst();
    await(
        "confirmed_flush_lsn >= '%s' from pg_replication_slots where slot_name = '%s'"
            .formatted(now, slot));
  }
}
