package io.halcyon.cluster.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlSession;
import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.JdbcSession;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Who has locked a table and commits has been its only writer meanwhile
/// (docs/internals/catalog-and-ddl.md#metadata-locks).
@Tag("slow")
@Timeout(120)
class LockTableTest {
  private static final String NEXT = "INSERT INTO t SELECT coalesce(max(n), 0) + 1 FROM t";

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).withGrpc();

  private static SqlClient sql;

  @BeforeAll
  static void setUp() throws Exception {
    sql = CLUSTER.sql();
    sql.update("CREATE TABLE t (n int); CREATE TABLE other AS SELECT 1 AS a");
  }

  @BeforeEach
  void empty() {
    sql.update("DELETE FROM t");
  }

  private static void failsWith(String state, Runnable statement) {
    assertThatThrownBy(statement::run)
        .isInstanceOfSatisfying(SqlException.class, e -> assertThat(e.sqlState()).isEqualTo(state));
  }

  @Test
  void writersAndOtherLockersWaitAndThoseOfOtherTablesDoNot() {
    try (SqlSession locker = sql.open();
        SqlSession other = sql.open()) {
      locker.update("BEGIN; LOCK t IN SHARE MODE");
      other.update("SET lock_timeout = 200");

      failsWith("55P03", () -> other.update(NEXT));
      failsWith("55P03", () -> other.update("BEGIN; LOCK t"));
      other.update("ROLLBACK");
      other.update("RESET lock_timeout; UPDATE other SET a = 2");

      locker.update(NEXT + "; COMMIT");
      other.update(NEXT);
    }
    assertThat(sql.query("SELECT DISTINCT n FROM t")).hasSize(2);
  }

  @Test
  void numbersThatAreTakenUnderItAreAllDifferent() throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> takers = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        takers.add(
            threads.submit(() ->
                sql.update(
                    "BEGIN ISOLATION LEVEL READ COMMITTED; LOCK t; %s; COMMIT".formatted(NEXT))));
      }
      for (Future<?> taker : takers) {
        taker.get();
      }
    }
    assertThat(sql.query("SELECT DISTINCT n FROM t")).hasSize(3);
  }

  /// In a deadlock, one that holds rows goes ahead without the lock. Terminating a third session
  /// then ends the other's wait while the locker's transaction is open.
  @Test
  void itLosesIfAnotherHasWrittenAllTheSame() throws Exception {
    sql.update("CREATE TABLE second AS SELECT 1 AS a");
    try (SqlSession locker = sql.open();
        JdbcSession other = CLUSTER.session();
        JdbcSession third = CLUSTER.session()) {
      String pid = third.run("SELECT pg_backend_pid()");
      other.ok("BEGIN ISOLATION LEVEL READ COMMITTED; " + NEXT);
      third.ok("BEGIN ISOLATION LEVEL READ COMMITTED; SELECT FROM second FOR UPDATE");
      locker.update("BEGIN; SELECT FROM other FOR UPDATE");
      var _ = third.startWaiting("SELECT FROM other FOR UPDATE");
      Future<String> waiting = other.startWaiting("SELECT a FROM second FOR UPDATE");
      locker.update("LOCK t; " + NEXT);
      sql.query("SELECT pg_terminate_backend(" + pid + ")");
      assertThat(waiting.get()).isEqualTo("1");
      // A replay cannot repeat this result.
      assertThat(locker.query("TABLE t")).hasSize(1);
      other.ok("COMMIT");

      failsWith("40001", () -> locker.update("COMMIT"));
    }
    assertThat(sql.query("TABLE t")).hasSize(1);
  }
}
