package io.halcyon.cluster.sql.costs;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.JdbcSession;
import io.halcyon.txn.participant.Request;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A `READ COMMITTED` statement finds the rows that it has waited for in batches.
@Timeout(120)
class WaiterCostsTest {
  private static final String BEGIN = "BEGIN ISOLATION LEVEL READ COMMITTED; ";

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          DELETE FROM t; INSERT INTO t SELECT generate_series(1, 200) | UPDATE t SET v = -id | 0
          UPDATE t SET v = 0 | UPDATE t SET v = -id | 200
          UPDATE t SET v = 0 | UPDATE t SET v = u.v FROM t u WHERE u.id = t.id | 200
          UPDATE t SET id = id + 1000 | UPDATE t SET v = -id | 200
          UPDATE t SET id = id + 1000 | DELETE FROM t | 200
          UPDATE t SET id = id + 1000 | SELECT sum(id - v) FROM (TABLE t FOR UPDATE) s | 200000
          UPDATE t SET id = id + 1000 | UPDATE t SET v = 0 FROM generate_series(1, 200) g WHERE v = g | 200
          UPDATE t SET id = id + 1000; DELETE FROM t WHERE v > 50 | UPDATE t SET v = -id | 50
          UPDATE t SET id = id + 1000 WHERE v > 50; UPDATE t SET id = id + 2000 WHERE v > 150 \
            | SELECT sum(id - v) FROM (TABLE t FOR UPDATE) s | 250000
          """)
  void requestsDoNotGrowWithTheRows(String change, String statement, String result)
      throws Exception {
    try (JdbcSession first = CLUSTER.session();
        JdbcSession second = CLUSTER.session()) {
      first.ok("DROP TABLE IF EXISTS t; CREATE TABLE t (id int PRIMARY KEY, v int)");
      first.ok("INSERT INTO t SELECT g, g FROM generate_series(1, 200) g");
      first.ok(BEGIN + change);
      second.ok(BEGIN);
      CompletableFuture<String> waiting = second.startWaiting(statement);

      Iterable<Request> calls =
          CLUSTER
              .costs()
              .measureNow(() -> {
                first.ok("COMMIT");
                assertThat(waiting.get()).isEqualTo(result);
              })
              .calls();

      assertThat(calls)
          .filteredOn(call -> call instanceof Request.Read || call instanceof Request.Lock)
          .size()
          .isLessThanOrEqualTo(40);
    }
  }
}
