package io.halcyon.integration.sql.session;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.postgresql.PGConnection;

/// While no shard has a majority, timeouts and cancels still end statements, whatever these wait
/// for: else a pool's connections would all hang for as long as a transaction may live.
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("release")
class TimeoutsWithoutMajorityIT {
  private static final String TIMEOUT = "set statement_timeout = 200";
  private static final List<String> STATEMENTS =
      List.of(
          "select * from t",
          "select * from is_there_such_a_table",
          "update t set n = 2 where id = 1",
          "insert into t (n) values (1)",
          "insert into t (n) values (2)",
          "select pg_advisory_lock(1)",
          "create table u (id int)",
          "analyze t",
          "notify somebody");

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<Connection> connections = new ArrayList<>();

  private Connection connect(EmbeddedCluster cluster, String... first) throws SQLException {
    Connection connection = Jdbc.connect(cluster);
    connections.add(connection);
    run(connection, first);
    return connection;
  }

  /// Returns the SQLSTATE that a statement comes to.
  private Future<String> begin(Connection connection, String sql) {
    return threads.submit(() -> {
      try {
        run(connection, sql);
        return "00000";
      } catch (SQLException e) {
        return e.getSQLState();
      }
    });
  }

  @Test
  void timeoutsAndCancelsEndStatementsWithoutAMajority() throws Exception {
    try (EmbeddedCluster cluster =
        Halcyon.cluster(3).spreadTables().readyWithin(Duration.ofMinutes(2)).start()) {
      connect(
          cluster, "create table t (id serial primary key, n int)", "insert into t (n) values (0)");
      Connection block = connect(cluster, "begin", "insert into t values (-1, 0)");
      Map<String, Connection> impatient = new LinkedHashMap<>();
      impatient.put("commit", connect(cluster, "begin", "insert into t values (-2, 0)", TIMEOUT));
      for (String sql : STATEMENTS) {
        impatient.put(sql, connect(cluster, TIMEOUT));
      }
      cluster.node(2).kill();
      cluster.node(3).kill();

      Future<String> commit = begin(block, "commit");
      Map<String, Future<String>> ends = new LinkedHashMap<>();
      impatient.forEach((sql, connection) -> ends.put(sql, begin(connection, sql)));
      for (var end : ends.entrySet()) {
        // A leader goes on answering reads for a moment.
        assertThat(end.getValue().get()).as(end.getKey()).isIn("57014", "08007", "00000", "42P01");
      }
      String committed = cancelled(block, commit);
      assertThat(committed).isIn("57014", "08007");

      cluster.node(2).start();
      Connection later = connect(cluster);
      if (committed.equals("57014")) {
        assertThat(rows(later, "select n from t where id = -1")).isEmpty();
        run(block, "insert into t (n) values (3)");
      } else {
        assertThat(block.isClosed()).isTrue();
      }
    } finally {
      for (Connection connection : connections) {
        connection.close();
      }
    }
  }

  private static String cancelled(Connection connection, Future<String> end) throws Exception {
    while (true) {
      connection.unwrap(PGConnection.class).cancelQuery();
      try {
        return end.get(1, TimeUnit.SECONDS);
      } catch (TimeoutException stillRunning) {
        // It may not have begun before the cancel.
      }
    }
  }
}
