package io.halcyon.cluster.sql.costs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlSession;
import io.halcyon.cluster.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that statements that would compute for hours can be cancelled and do not starve other
/// sessions.
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("release")
class CostlyStatementsTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int CORES = Runtime.getRuntime().availableProcessors();
  private static final int ROWS = 40_000;

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(1).withGrpc();

  private static SqlClient sql;

  @BeforeAll
  static void start() throws Exception {
    sql = CLUSTER.client().withTimeout(PATIENCE).sql();
    // The first rows, which the router evaluates, cost nothing.
    sql.update("create table t (id int primary key, n int)");
    sql.update(
        "insert into t select i, least(i / 1000, 1) from generate_series(1, %d) i".formatted(ROWS));
  }

  /// Returns a predicate whose cost is quadratic in a length, and that is true unless the length is
  /// zero.
  private static String costly(String length) {
    return "regexp_replace(repeat('x', " + length + "), '(x|xx)*y', '') <> ''";
  }

  private static void assertCancelled(ThrowingCallable statement) {
    assertThatThrownBy(statement)
        .isInstanceOfSatisfying(
            SqlException.class, e -> assertThat(e.sqlState()).isEqualTo("57014"));
  }

  private static void assertTimesOut(String query) {
    try (SqlSession session = sql.open()) {
      session.update("set statement_timeout = 1000");
      assertCancelled(() -> session.query(query));
    }
  }

  @Test
  void moreOfThemThanCoresLeaveOtherSessionsServed() throws Exception {
    String endless = "select count(*) from generate_series(1, 9000000000000000000)";
    String others = "from pg_stat_activity where state = 'active' and pid <> pg_backend_pid()";
    try (var threads = Executors.newCachedThreadPool()) {
      List<Future<?>> running = new ArrayList<>();
      for (int i = 0; i < CORES + 2; i++) {
        running.add(threads.submit(() -> assertCancelled(() -> sql.query(endless))));
      }

      while (sql.query("select pid " + others).size() < running.size()) {
        assertThat(running).noneMatch(Future::isDone);
      }
      sql.query("select pg_cancel_backend(pid) " + others);

      for (Future<?> each : running) {
        each.get();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select sum(i::numeric) over (order by i rows between 90000 preceding and current row"
            + " exclude current row) from generate_series(1, 200000) i",
        "select length(factorial(30000 - i % 2)::text) from generate_series(1, 1000) i"
      })
  void aTimeoutEndsThemWithinABatch(String query) {
    assertTimesOut(query);
  }

  @Test
  void longArraysAreComparedWithoutTryingAllPairs() {
    String arrays =
        " from (select array(select generate_series(1, 300000)) a,"
            + " array(select generate_series(300000, 1, -1)) b,"
            + " array(select generate_series(-300000, 0)) c) x";
    var row =
        sql.query(
                "select a @> b, not a && c, to_jsonb(a) @> to_jsonb(b), not a @> (b || 0)" + arrays)
            .getFirst();

    assertThat(List.of(0, 1, 2, 3)).allMatch(column -> row.getBoolean(column));
  }

  @Test
  void aShardAnswersWithWhatItHasBeforeItsPageIsFull() {
    // The predicate that only the router can evaluate prevents limit pushdown.
    String query = "select id from t where " + costly("80 * n") + " and random() < 2 limit 1";

    assertThat(sql.query(query).getFirst().getInt(0)).isEqualTo(1000);
  }

  @Test
  void aShardGivesUpWhatNobodyWaitsFor() {
    for (int i = 0; i < Math.min(CORES, 4); i++) {
      assertTimesOut("select count(*) from t where " + costly("700 * n"));
    }

    assertThat(sql.query("select count(*) from t").getFirst().getLong(0)).isEqualTo(ROWS);
  }
}
