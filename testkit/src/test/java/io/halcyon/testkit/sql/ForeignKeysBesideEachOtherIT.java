package io.halcyon.testkit.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlSession;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// A parent goes while a child comes: whatever the isolations and the order, no orphan is left.
@Timeout(120)
class ForeignKeysBesideEachOtherIT {
  private static final List<String> ISOLATIONS =
      List.of("SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED");

  /// Of the one who removes: its snapshot, the statement, its commit. In small letters the child's.
  private static final List<String> ORDERS = List.of("SicDC", "DicC", "iDCc", "iDcC");

  private static EmbeddedCluster cluster;
  private static SqlClient sql;
  private static int parents;

  @BeforeAll
  static void start() throws Exception {
    cluster = Halcyon.cluster(1).shards(3).start();
    sql = cluster.client().sql();
    sql.update(
        """
        CREATE TABLE parent (id int PRIMARY KEY, name int);
        CREATE TABLE plain (parent int REFERENCES parent);
        CREATE TABLE cascading (parent int REFERENCES parent ON DELETE CASCADE);
        INSERT INTO parent SELECT i, i FROM generate_series(0, 500) i
        """);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  static Stream<Arguments> isolations() {
    return ISOLATIONS.stream()
        .flatMap(one -> ISOLATIONS.stream().map(other -> Arguments.of(one, other)));
  }

  @ParameterizedTest
  @MethodSource("isolations")
  void noOrphanIsLeft(String ofRemover, String ofInserter) {
    for (String order : ORDERS) {
      for (String child : List.of("plain", "cascading")) {
        for (String by : List.of("id", "name")) {
          int parent = ++parents;
          try (SqlSession remover = begin(ofRemover);
              SqlSession inserter = begin(ofInserter)) {
            for (char step : order.toCharArray()) {
              switch (step) {
                case 'S' -> attempt(remover, "SELECT * FROM parent WHERE id = 0");
                case 'D' -> attempt(remover, "DELETE FROM parent WHERE " + by + " = " + parent);
                case 'C' -> attempt(remover, "COMMIT");
                case 'i' -> attempt(inserter, "INSERT INTO " + child + " VALUES (" + parent + ")");
                default -> attempt(inserter, "COMMIT");
              }
            }
          }
          assertThat(
                  sql.query(
                      "SELECT * FROM " + child + " WHERE parent NOT IN (SELECT id FROM parent)"))
              .as("orphans in %s after %s by %s", child, order, by)
              .isEmpty();
        }
      }
    }
  }

  private static SqlSession begin(String isolation) {
    SqlSession session = sql.open();
    session.update("SET lock_timeout = 1");
    session.update("BEGIN ISOLATION LEVEL " + isolation);
    return session;
  }

  private static void attempt(SqlSession session, String statement) {
    try {
      session.update(statement);
    } catch (SqlException e) {
      assertThat(e.sqlState()).isIn("23503", "40001", "55P03");
    }
  }

  @Test
  void readCommittedCascadesToAChildThatItHasWaitedFor() throws Exception {
    int parent = ++parents;
    try (SqlSession remover = sql.open();
        SqlSession inserter = begin("READ COMMITTED");
        ExecutorService other = Executors.newVirtualThreadPerTaskExecutor()) {
      inserter.update("INSERT INTO cascading VALUES (" + parent + ")");
      remover.update("BEGIN ISOLATION LEVEL READ COMMITTED");
      // The search takes the statement's snapshot before the wait.
      Future<Long> removed =
          other.submit(() -> remover.update("DELETE FROM parent WHERE name = " + parent));
      awaitQueueAt(parent);
      inserter.update("COMMIT");
      assertThat(removed.get()).isEqualTo(1);
      remover.update("COMMIT");
    }
    assertThat(sql.query("SELECT * FROM cascading WHERE parent = " + parent)).isEmpty();
  }

  /// Returns when somebody waits for a row that is locked for sharing: no more may share it then.
  private static void awaitQueueAt(int parent) {
    while (true) {
      try {
        sql.query("SELECT * FROM parent WHERE id = " + parent + " FOR SHARE NOWAIT");
      } catch (SqlException e) {
        assertThat(e.sqlState()).isEqualTo("55P03");
        return;
      }
    }
  }
}
