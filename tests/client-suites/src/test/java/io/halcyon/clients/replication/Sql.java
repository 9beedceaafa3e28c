package io.halcyon.clients.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.hlc.SystemClock;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// Runs SQL on a server, and waits for its answers to change.
record Sql(String url) {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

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
    long begun = SystemClock.INSTANCE.monotonicNanos();
    while (!run("select " + condition).contains("t")) {
      assertThat(SystemClock.INSTANCE.monotonicNanos() - begun)
          .as(condition)
          .isLessThan(PATIENCE.toNanos());
      LockSupport.parkNanos(100_000_000);
    }
  }

  /// Waits until a slot's client has confirmed everything up to now.
  void awaitSlot(String slot) {
    String now = run("select pg_current_wal_lsn()").getFirst();
    await(
        "confirmed_flush_lsn >= '%s' from pg_replication_slots where slot_name = '%s'"
            .formatted(now, slot));
  }
}
