package io.halcyon.clients.replication;

import io.halcyon.core.testing.Eventually;
import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;

/// Runs SQL on a server, and waits for its answers to change.
record Sql(String url) {
  /// Runs each text as a transaction, and returns the first column of the last one's rows.
  List<String> run(String... texts) {
    List<String> rows = List.of();
    try (Connection connection = DriverManager.getConnection(url)) {
      for (String text : texts) {
        rows = Jdbc.firstColumn(connection, text);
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
