package io.halcyon.integration.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.SqlSession;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.TestClusters;
import io.halcyon.testkit.Jdbc;
import io.halcyon.testkit.LogLines;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The audit records of SQL, through the routers' protocols.
@Timeout(300)
class SqlAuditIT {
  @RegisterExtension static final TestCluster CLUSTER = TestClusters.ofShards(1);

  private final LogLines audit = new LogLines("halcyon.audit");

  @AfterEach
  void stopCollecting() {
    audit.close();
  }

  /// Returns a field of the records about an object that have it.
  private List<Object> fields(String object, String name) {
    return audit.with("object", object).stream()
        .filter(line -> line.containsKey(name))
        .<Object>map(line -> line.get(name))
        .toList();
  }

  @Test
  void eachReadOfACachedTableIsRecordedOnBothProtocols() throws Exception {
    try (Connection admin = CLUSTER.connect();
        PreparedStatement read = admin.prepareStatement("select rate from rates where id = ?");
        SqlSession grpc = CLUSTER.client().sql().open()) {
      Jdbc.run(
          admin,
          "create table rates (id int primary key, rate int) with (cached = on)",
          "insert into rates values (1, 5); create role watcher; grant select on rates to watcher");
      read.setInt(1, 1);
      for (int i = 0; i < 20; i++) {
        if (i == 10) {
          Jdbc.run(admin, "alter system set pgaudit.role = watcher", "select pg_reload_conf()");
        }
        try (ResultSet rows = read.executeQuery()) {
          assertThat(Jdbc.rows(rows, ",")).containsExactly("5");
        }
        var _ = grpc.execute("select rate from rates where id = $1", 1);
      }
      Jdbc.run(admin, "alter system reset pgaudit.role");
    }
    assertThat(fields("public.rates", "type")).hasSize(20).containsOnly("object");
    assertThat(audit.with("class", "READ").stream().map(line -> line.get("protocol")).distinct())
        .hasSize(2);
  }

  @Test
  void aScheduledRunIsRecordedWithoutItsPassword() throws Exception {
    try (Connection admin = CLUSTER.connect()) {
      Jdbc.run(
          admin,
          "create extension pg_cron; create user rotated",
          "select cron.schedule('rotate', '1 seconds', $$alter role rotated password 'hunter2'$$)");
      Eventually.holds(
          "a run has changed the password",
          () ->
              audit.with("did", "ALTER ROLE").stream()
                  .anyMatch(line -> "succeeded".equals(line.get("outcome"))));
      Jdbc.run(admin, "select cron.unschedule('rotate')");
    }
    assertThat(audit.texts()).noneMatch(line -> line.contains("hunter2"));
  }

  @Test
  void underContentionAsManyAttemptsSucceedAsTransactionsCommit() throws Exception {
    try (Connection admin = CLUSTER.connect();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Jdbc.run(
          admin,
          "create table counter (id int primary key, n int); insert into counter values (1, 0)",
          "create role clerk; grant all on counter to clerk");
      Callable<Boolean> client = SqlAuditIT::increment;
      for (Future<Boolean> each : threads.invokeAll(Collections.nCopies(6, client))) {
        assertThat(each.get()).isTrue();
      }
      int committed = Integer.parseInt(Jdbc.rows(admin, "select n from counter").getFirst());
      assertThat(committed).isPositive();
      Eventually.holds(
          "every attempt has its outcome",
          () -> 2 * outcomes().size() == audit.with("did", "SET ROLE").size());
      assertThat(outcomes()).filteredOn("succeeded"::equals).hasSize(committed);
    }
  }

  private List<Object> outcomes() {
    List<Map<String, Object>> lines = audit.with("did", "SET ROLE");
    return lines.stream()
        .filter(line -> line.containsKey("outcome"))
        .<Object>map(line -> line.get("outcome"))
        .toList();
  }

  private static boolean increment() throws SQLException {
    try (Connection connection = CLUSTER.connect()) {
      connection.setAutoCommit(false);
      for (int i = 0; i < 10; i++) {
        try {
          Jdbc.run(connection, "set local role clerk", "select from counter");
          Jdbc.run(connection, "update counter set n = n + 1");
          connection.commit();
        } catch (SQLException e) {
          assertThat(e.getSQLState()).startsWith("40");
          connection.rollback();
        }
      }
    }
    return true;
  }
}
