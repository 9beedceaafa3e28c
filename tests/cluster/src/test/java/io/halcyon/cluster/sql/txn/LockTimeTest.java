package io.halcyon.cluster.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.core.testing.Eventually;
import io.halcyon.router.activity.StatementLog;
import io.halcyon.router.console.ConsoleConfig;
import io.halcyon.testkit.Jdbc;
import io.halcyon.testkit.JdbcSession;
import io.halcyon.testkit.LogLines;
import java.sql.Connection;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Lock waits in the slow-statement log. Only lower bounds are asserted, which a stall cannot
/// break.
@Tag("slow")
@Timeout(300)
class LockTimeTest {
  @RegisterExtension
  static final TestCluster CLUSTER =
      TestCluster.ofShards(2)
          .spreadTables()
          .routerSettings(
              router -> router.withConsole(new ConsoleConfig(0, Duration.ofMillis(300))));

  @BeforeAll
  static void createTables() throws Exception {
    try (JdbcSession session = CLUSTER.session()) {
      session.ok("create table t (id int primary key, n int); create table other (id int)");
      session.ok("insert into t select generate_series(1, 20), 0");
    }
  }

  private static long lockMillis(LogLines log, String pid) {
    return log.with("session", Integer.valueOf(pid)).stream()
        .map(line -> (Map<?, ?>) Objects.requireNonNull(line.get("millis")))
        .mapToLong(millis -> millis.get("lock") instanceof Long spent ? spent : 0)
        .sum();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          update t set n = 1 where id = 7 | update t set n = n + 1 where id = 7 | false
          update t set n = 2 where id = 7 | update t set n = n + 1 | false
          update t set n = 3 where id = 7 | update t set n = 0 where id = 7 | true
          update t set n = 4 where id = 7 | begin; select from t where id = 7 for share | false
          table t | begin; lock table t | false
          lock table t | delete from t where id = 1 | false
          select pg_advisory_xact_lock(1) | select pg_advisory_xact_lock(1) | false
          """)
  void aLockWaitCountsAsLockTime(String held, String wanted, boolean cancelled) throws Exception {
    try (LogLines log = new LogLines(StatementLog.class.getName());
        JdbcSession waiter = CLUSTER.session();
        JdbcSession holder = CLUSTER.session()) {
      String pid = waiter.run("select pg_backend_pid()");
      holder.ok("begin; " + held);
      CompletableFuture<String> answer = waiter.startWaiting(wanted);

      String waiting =
          "select locktype from pg_locks where waitstart < statement_timestamp() - interval '500 ms'";
      String type =
          Eventually.matches(
              "a long wait",
              () -> {
                assertThat(answer).isNotDone();
                CLUSTER.clock().advance(Duration.ofMillis(200));
                return holder.run(waiting);
              },
              found -> !found.isEmpty());
      holder.ok(cancelled ? "select pg_cancel_backend(" + pid + ")" : "commit");

      assertThat(answer.get()).matches(cancelled ? "!57014" : "[0-9]*");
      // Of a row lock wait, only the shard's first report is certain.
      assertThat(lockMillis(log, pid)).isGreaterThanOrEqualTo(type.equals("tuple") ? 45 : 400);
    }
  }

  @Test
  void aWaitThatTimesOutCountsFullyAsLockTime() throws Exception {
    try (LogLines log = new LogLines(StatementLog.class.getName());
        JdbcSession waiter = CLUSTER.session();
        JdbcSession holder = CLUSTER.session()) {
      String pid = waiter.run("set lock_timeout = 500; select pg_backend_pid()");
      holder.ok("begin; update t set n = 5 where id = 8");

      assertThat(waiter.run("update t set n = n + 1 where id = 8")).isEqualTo("!55P03");

      assertThat(lockMillis(log, pid)).isGreaterThanOrEqualTo(490);
    }
  }

  @Test
  void aWaitWhileAStatementIsPreparedCountsAsLockTime() throws Exception {
    try (LogLines log = new LogLines(StatementLog.class.getName());
        Connection waiter = CLUSTER.connect();
        JdbcSession holder = CLUSTER.session()) {
      String pid = Jdbc.rows(waiter, "select pg_backend_pid()").getFirst();
      holder.ok("begin; lock table t");
      Jdbc.run(waiter, "set lock_timeout = 700", "begin", "table other");

      Jdbc.failsWith("55P03", () -> Jdbc.run(waiter, "table t"));

      assertThat(lockMillis(log, pid)).isPositive();
    }
  }
}
