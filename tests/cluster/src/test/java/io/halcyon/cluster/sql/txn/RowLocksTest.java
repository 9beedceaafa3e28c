package io.halcyon.cluster.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlSession;
import io.halcyon.cluster.TestCluster;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that transactions that contend for a row wait for each other, as in PostgreSQL, instead of
/// failing.
@Timeout(120)
class RowLocksTest {
  @RegisterExtension
  static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables().withGrpc();

  private static SqlClient sql;
  private final ExecutorService others = Executors.newCachedThreadPool();

  @BeforeAll
  static void createTables() {
    sql = CLUSTER.sql();
    sql.update("CREATE TABLE counters (id int PRIMARY KEY, n int NOT NULL)");
    sql.update("INSERT INTO counters SELECT i, 0 FROM generate_series(1, 20) i");
  }

  private static int n(int id) {
    return sql.query("SELECT n FROM counters WHERE id = $1", id).getFirst().getInt(0);
  }

  @Test
  void anUpdateWaitsForTheOneBeforeItAndGoesOnFromThere() throws Exception {
    try (SqlSession first = sql.open();
        SqlSession second = sql.open()) {
      first.update("BEGIN");
      first.update("UPDATE counters SET n = n + 1 WHERE id = 1");
      second.update("BEGIN");
      // The second transaction already has a snapshot, from reading another row.
      second.query("SELECT n FROM counters WHERE id = 2");
      Future<Long> waiting =
          others.submit(() -> second.update("UPDATE counters SET n = n + 10 WHERE id = 1"));
      CLUSTER.router().awaitBlocked(waiting);
      first.update("COMMIT");
      assertThat(waiting.get()).isEqualTo(1);
      second.update("COMMIT");
    }
    assertThat(n(1)).isEqualTo(11);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE indexed SET n = n * 2 WHERE n >= 0",
        "INSERT INTO indexed VALUES (1, 0, 0) ON CONFLICT (id) DO UPDATE SET n = indexed.n * 2",
        "MERGE INTO indexed USING (VALUES (1)) q (i) ON id = i WHEN MATCHED THEN UPDATE SET n = n * 2",
        "MERGE INTO indexed USING (VALUES (1)) q (i) ON u = i WHEN MATCHED THEN UPDATE SET n = n * 2"
            + " WHEN NOT MATCHED THEN INSERT VALUES (2, 0, i)"
      })
  void readCommittedGoesOnFromTheOneBeforeItThoughThatHasChangedIndexes(String doubling)
      throws Exception {
    sql.update(
        """
        DROP TABLE IF EXISTS indexed;
        CREATE TABLE indexed (id int PRIMARY KEY, n int, u int, UNIQUE (u) INCLUDE (n));
        CREATE INDEX by_n ON indexed (n);
        INSERT INTO indexed VALUES (1, 10, 1)
        """);
    try (SqlSession first = sql.open();
        SqlSession second = sql.open()) {
      first.update("BEGIN; SELECT * FROM indexed WHERE id = 1 FOR SHARE");
      second.update("BEGIN ISOLATION LEVEL READ COMMITTED");
      Future<Long> waiting = others.submit(() -> second.update(doubling));
      CLUSTER.router().awaitBlocked(waiting);
      first.update("UPDATE indexed SET n = 11 WHERE id = 1; COMMIT");
      assertThat(waiting.get()).isEqualTo(1);
      second.update("COMMIT");
    }
    assertThat(sql.query("SELECT id FROM indexed WHERE n = 22")).hasSize(1);
    sql.query("SELECT bt_index_check(indexrelid) FROM pg_index");
  }

  @ParameterizedTest
  @ValueSource(strings = {"id", "priority DESC, id"})
  void workersOfAQueueLockOneRowEachAndNoneLoses(String order) {
    sql.update(
        """
        DROP TABLE IF EXISTS queue;
        CREATE TABLE queue (id int PRIMARY KEY, priority int, done bool DEFAULT false);
        INSERT INTO queue SELECT i, -i FROM generate_series(1, 200) i
        """);
    String take =
        "SELECT id FROM queue WHERE NOT done ORDER BY %s LIMIT 1 FOR UPDATE SKIP LOCKED"
            .formatted(order);
    try (SqlSession first = sql.open();
        SqlSession second = sql.open();
        SqlSession third = sql.open()) {
      List<SqlSession> workers = List.of(first, second, third);
      for (int i = 0; i < workers.size(); i++) {
        workers.get(i).update("BEGIN");
        assertThat(workers.get(i).query(take).getFirst().getInt(0)).isEqualTo(i + 1);
      }
      for (int i = 0; i < workers.size(); i++) {
        workers.get(i).update("UPDATE queue SET done = true WHERE id = $1", i + 1);
        if (i == 0) {
          assertThat(first.query(take).getFirst().getInt(0)).as("beside its own").isEqualTo(4);
        }
        workers.get(i).update("COMMIT");
      }
    }
    assertThat(
            sql.query("UPDATE queue SET done = true WHERE id = (%s) RETURNING id".formatted(take))
                .getFirst()
                .getInt(0))
        .isEqualTo(4);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"undone", "(SELECT * FROM tasks) t", "(SELECT id + 0 AS n, id FROM undone) t"})
  void rowsAreLockedThroughViewsAndSubqueries(String from) {
    sql.update(
        """
        DROP TABLE IF EXISTS tasks CASCADE;
        CREATE TABLE tasks (id int PRIMARY KEY, done bool DEFAULT false);
        INSERT INTO tasks SELECT generate_series(1, 20);
        CREATE VIEW undone AS SELECT id FROM tasks WHERE NOT done
        """);
    String take = "SELECT id FROM %s ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED".formatted(from);
    try (SqlSession first = sql.open();
        SqlSession second = sql.open()) {
      first.update("BEGIN");
      second.update("BEGIN");
      assertThat(first.query(take).getFirst().getInt(0)).isEqualTo(1);
      assertThat(second.query(take).getFirst().getInt(0)).isEqualTo(2);
      assertThat(second.query("SELECT FROM %s WHERE id = 9 FOR UPDATE NOWAIT".formatted(from)))
          .hasSize(1);
      assertThatThrownBy(() -> first.query("SELECT FROM tasks WHERE id = 9 FOR SHARE NOWAIT"))
          .isInstanceOfSatisfying(
              SqlException.class, e -> assertThat(e.sqlState()).isEqualTo("55P03"));
    }
  }

  @Test
  void readCommittedCascadesToAChildThatItHasWaitedFor() throws Exception {
    sql.update(
        """
        CREATE TABLE parent (id int PRIMARY KEY, name text);
        CREATE TABLE child (parent int REFERENCES parent ON DELETE CASCADE);
        INSERT INTO parent VALUES (1, 'one')
        """);
    try (SqlSession inserter = sql.open();
        SqlSession remover = sql.open()) {
      inserter.update("BEGIN ISOLATION LEVEL READ COMMITTED; INSERT INTO child VALUES (1)");
      inserter.query("SELECT * FROM parent WHERE id = 1 FOR SHARE");
      remover.update("BEGIN ISOLATION LEVEL READ COMMITTED");
      // The search takes the statement's snapshot before the wait.
      Future<Long> removed =
          others.submit(() -> remover.update("DELETE FROM parent WHERE name = 'one'"));
      CLUSTER.router().awaitBlocked(removed);
      inserter.update("COMMIT");
      assertThat(removed.get()).isEqualTo(1);
      remover.update("COMMIT");
    }
    assertThat(sql.query("SELECT * FROM child")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"READ COMMITTED", "SERIALIZABLE"})
  void twoWhoEachAddAChildAndThenUpdateItsParentBothCommit(String isolation) throws Exception {
    sql.update(
        """
        DROP TABLE IF EXISTS items, products;
        CREATE TABLE products (id int PRIMARY KEY, stock int);
        CREATE TABLE items (id serial PRIMARY KEY, product int REFERENCES products);
        INSERT INTO products VALUES (1, 10)
        """);
    String begin =
        "BEGIN ISOLATION LEVEL " + isolation + "; INSERT INTO items (product) VALUES (1)";
    String take = "UPDATE products SET stock = stock - 1 WHERE id = 1";
    try (SqlSession first = sql.open();
        SqlSession second = sql.open()) {
      first.update(begin);
      second.update(begin);
      first.update("SET LOCAL lock_timeout = 5000; " + take);
      Future<Long> waiting = others.submit(() -> second.update(take));
      CLUSTER.router().awaitBlocked(waiting);
      first.update("COMMIT");
      assertThat(waiting.get()).isEqualTo(1);
      second.update("COMMIT");
    }
    assertThat(sql.query("SELECT stock FROM products").getFirst().getInt(0)).isEqualTo(8);
    assertThat(sql.query("SELECT * FROM items")).hasSize(2);
  }

  /// An autocommit statement encounters the lock in its commit, which can still be aborted.
  @Test
  void aSingleStatementThatRunsOutOfTimeWhileItWaitsIsNeverApplied() {
    sql.update("INSERT INTO counters VALUES (100, 0)");
    try (SqlSession holder = sql.open();
        SqlSession hasty = sql.open()) {
      holder.update("BEGIN");
      holder.query("SELECT * FROM counters WHERE id = 100 FOR UPDATE");
      hasty.update("SET statement_timeout = 500");

      assertThatThrownBy(() -> hasty.update("UPDATE counters SET n = n + 1 WHERE id = 100"))
          .isInstanceOfSatisfying(
              SqlException.class, e -> assertThat(e.sqlState()).isEqualTo("57014"));

      holder.update("ROLLBACK");
    }
    assertThat(sql.query("DELETE FROM counters WHERE id = 100 RETURNING n").getFirst().getInt(0))
        .isZero();
  }

  @Test
  void forUpdateReadsWhatTheOneBeforeItHasWritten() throws Exception {
    try (SqlSession first = sql.open();
        SqlSession second = sql.open()) {
      first.update("BEGIN");
      first.update("UPDATE counters SET n = 7 WHERE id = 3");
      second.update("BEGIN");
      Future<Integer> waiting =
          others.submit(() ->
              second.query("SELECT n FROM counters WHERE id = 3 FOR UPDATE").getFirst().getInt(0));
      CLUSTER.router().awaitBlocked(waiting);
      first.update("COMMIT");
      assertThat(waiting.get()).isEqualTo(7);
      second.update("COMMIT");
    }
  }

  @Test
  void aRowThatNoLongerMatchesIsNotChanged() throws Exception {
    try (SqlSession first = sql.open();
        SqlSession second = sql.open()) {
      first.update("BEGIN");
      first.update("UPDATE counters SET n = -1 WHERE id = 4");
      second.update("BEGIN");
      Future<Long> waiting =
          others.submit(() -> second.update("DELETE FROM counters WHERE id = 4 AND n >= 0"));
      CLUSTER.router().awaitBlocked(waiting);
      first.update("COMMIT");
      assertThat(waiting.get()).isZero();
      second.update("COMMIT");
    }
    assertThat(n(4)).isEqualTo(-1);
  }

  @Test
  void ofTwoThatWaitForEachOtherOneIsToldSo() throws Exception {
    try (SqlSession first = sql.open();
        SqlSession second = sql.open()) {
      first.update("BEGIN");
      first.update("UPDATE counters SET n = 1 WHERE id = 5");
      second.update("BEGIN");
      second.update("UPDATE counters SET n = 2 WHERE id = 6");
      Future<Optional<SqlException>> one =
          others.submit(() -> lost(first, "UPDATE counters SET n = 1 WHERE id = 6"));
      CLUSTER.router().awaitBlocked(one);
      Future<Optional<SqlException>> two =
          others.submit(() -> lost(second, "UPDATE counters SET n = 2 WHERE id = 5"));
      List<SqlException> lost = new ArrayList<>();
      one.get().ifPresent(lost::add);
      two.get().ifPresent(lost::add);
      assertThat(lost).hasSize(1);
      assertThat(lost.getFirst().isRetryable()).isTrue();
    }
    assertThat(n(5)).isEqualTo(n(6));
  }

  /// Runs the last statement of an explicit transaction and commits.
  ///
  /// @return the error, if the statement or the commit failed
  private static Optional<SqlException> lost(SqlSession session, String statement) {
    try {
      session.update(statement);
      session.update("COMMIT");
      return Optional.empty();
    } catch (SqlException e) {
      session.update("ROLLBACK");
      return Optional.of(e);
    }
  }

  @Test
  void whatWasReadBeforeIsStillChecked() {
    try (SqlSession session = sql.open()) {
      session.update("BEGIN");
      int read = session.query("SELECT n FROM counters WHERE id = 7").getFirst().getInt(0);
      sql.update("UPDATE counters SET n = n + 1 WHERE id = 7");
      assertThatThrownBy(
              () -> {
                session.update("UPDATE counters SET n = $1 WHERE id = 7", read + 1);
                session.update("COMMIT");
              })
          .isInstanceOfSatisfying(
              SqlException.class, e -> assertThat(e.sqlState()).isEqualTo("40001"));
    }
    assertThat(n(7)).isEqualTo(1);
  }

  @Test
  void blocksOnOneHotRowAllCommitWithoutBeingRunAgain() throws Exception {
    List<Future<?>> all = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      all.add(
          others.submit(() -> {
            try (SqlSession session = sql.open()) {
              for (int round = 0; round < 25; round++) {
                session.update("BEGIN");
                session.update("UPDATE counters SET n = n + 1 WHERE id = 8");
                session.update("COMMIT");
              }
            }
          }));
    }
    for (Future<?> each : all) {
      each.get();
    }
    assertThat(n(8)).isEqualTo(100);
  }

  /// The error detail contains the conflicting key, and identifies the other transaction by its
  /// first written key.
  @Test
  void aLoserUnderPoliciesIsToldNoKeys() {
    sql.update(
        """
        CREATE ROLE tenant; CREATE TABLE mails (address text PRIMARY KEY); GRANT ALL ON mails TO tenant;
        ALTER TABLE mails ENABLE ROW LEVEL SECURITY; CREATE POLICY own ON mails USING (length(address) = 3)
        """);
    for (String role : List.of("NONE", "tenant")) {
      try (SqlSession loser = sql.open()) {
        loser.update("SET ROLE " + role);
        loser.update("BEGIN; SELECT FROM mails WHERE address = 'secret" + role + "'");
        // The tenant does not see the new row, so a replay would succeed. This call prevents it.
        loser.query("SELECT pg_advisory_unlock_all()");
        sql.update("TABLE mails; INSERT INTO mails VALUES ('secret" + role + "')");
        assertThatThrownBy(() -> loser.update("INSERT INTO mails VALUES ('own'); COMMIT"))
            .isInstanceOfSatisfying(
                SqlException.class,
                e -> {
                  assertThat(e.sqlState()).isEqualTo("40001");
                  assertThat(e.detail().toString())
                      .contains(role.equals("tenant") ? "on mails;" : "on mails(address='secret");
                });
      }
    }
  }

  @Test
  void aConditionThatNoShardCanCheckLocksNoMoreThanIsReturned() {
    sql.update(
        "CREATE TABLE due (id int PRIMARY KEY, run_at timestamptz DEFAULT '2000-01-01', after int);"
            + " INSERT INTO due SELECT generate_series(1, 20); UPDATE due SET after = 20 WHERE id = 2");
    for (String ready :
        List.of(
            "run_at <= clock_timestamp() AND id <> 2",
            "NOT EXISTS (SELECT FROM due e WHERE e.id = due.after)")) {
      String take =
          "SELECT id FROM due WHERE " + ready + " ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED";
      try (SqlSession first = sql.open();
          SqlSession second = sql.open()) {
        first.update("BEGIN");
        second.update("BEGIN");
        assertThat(first.query(take)).extracting(row -> row.getLong(0)).containsExactly(1L);
        assertThat(second.query(take)).extracting(row -> row.getLong(0)).containsExactly(3L);
      }
      // Wait until the locks of both sessions are released.
      sql.update("UPDATE due SET after = after");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "BEGIN; TABLE counters; SET LOCAL lock_timeout = 50",
        "SET lock_timeout = 50; BEGIN; SAVEPOINT s",
        "SET lock_timeout = '1h'; BEGIN; TABLE counters; SET lock_timeout = 50"
      })
  void aLockTimeoutHoldsWheneverItIsSet(String before) {
    String take = "SELECT FROM counters WHERE id = 20 FOR UPDATE";
    try (SqlSession holder = sql.open();
        SqlSession hasty = sql.open()) {
      holder.update("BEGIN; " + take);
      hasty.update("SET statement_timeout = '10s'; " + before);

      assertThatThrownBy(() -> hasty.query(take)).hasMessageContaining("55P03");
    }
  }

  @Test
  void aCopyHeedsTheLockTimeout() {
    sql.update("CREATE TABLE loaded (id int)");
    try (SqlSession holder = sql.open();
        SqlSession hasty = sql.open()) {
      holder.update("BEGIN; LOCK TABLE loaded");
      hasty.update("SET statement_timeout = '10s'; SET lock_timeout = 50");

      assertThatThrownBy(
              () -> hasty.copyIn("COPY loaded FROM STDIN", InputStream.nullInputStream()))
          .hasMessageContaining("55P03");
    }
  }
}
