package io.halcyon.cluster.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlSession;
import io.halcyon.cluster.TestCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Statements that are transactions by themselves and write without reading
/// (docs/internals/two-phase-commit.md#blind-writes), on real shards.
@Tag("slow")
@Timeout(120)
class SingleWritesTest {
  @RegisterExtension
  static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables().withGrpc();

  private static SqlClient sql;

  @BeforeAll
  static void setUp() throws Exception {
    sql = CLUSTER.sql();
  }

  /// Each with a key in two indexes, mostly on two shards.
  @Test
  void ofThoseWhoInsertOneKeyAtOnceOneSucceeds() throws Exception {
    sql.update("CREATE TABLE names (id serial PRIMARY KEY, name int UNIQUE)");
    int names = 40;
    Callable<Integer> inserter =
        () -> {
          int inserted = 0;
          for (int name = 0; name < names; name++) {
            // A new session presumes.
            try (SqlSession session = sql.open()) {
              session.update("INSERT INTO names (name) VALUES (" + name + ")");
              inserted++;
            } catch (SqlException e) {
              assertThat(e.sqlState()).isEqualTo("23505");
            }
          }
          return inserted;
        };
    int inserted = 0;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Integer> each : threads.invokeAll(Collections.nCopies(4, inserter))) {
        inserted += each.get();
      }
    }
    assertThat(inserted).isEqualTo(names);
    assertThat(sql.query("SELECT id FROM names")).hasSize(names);
    sql.query("SELECT bt_index_check('names_name_key')");
  }

  /// Those who set a column without reading, and those who read the row to count.
  @Test
  void noUpdateOfARowUndoesAnother() throws Exception {
    sql.update("CREATE TABLE shared (id int PRIMARY KEY, c0 int, c1 int, c2 int, n int)");
    sql.update("INSERT INTO shared VALUES (1, 0, 0, 0, 0)");
    int rounds = 60;
    List<Callable<Integer>> writers = new ArrayList<>();
    for (String set : List.of("c0 = %d", "c1 = %d", "c2 = %d", "n = n + 1")) {
      writers.add(() -> {
        try (SqlSession session = sql.open()) {
          for (int i = 1; i <= rounds; i++) {
            assertThat(session.update("UPDATE shared SET " + set.formatted(i) + " WHERE id = 1"))
                .isOne();
          }
          assertThat(session.update("UPDATE shared SET c0 = 0 WHERE id = 2")).isZero();
        }
        return rounds;
      });
    }
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Integer> each : threads.invokeAll(writers)) {
        each.get();
      }
    }
    assertThat(sql.query("SELECT id FROM shared WHERE $1 = ALL (ARRAY[c0, c1, c2, n])", rounds))
        .hasSize(1);
  }

  /// Shards refused to be asked about them.
  @Test
  void valuesThatAreLongerThanAnyKeyFindWhatTheyShould() {
    sql.update("CREATE TABLE pairs (a text, b text, n int, PRIMARY KEY (a, b))");
    sql.update(
        "INSERT INTO pairs VALUES (repeat('a', 5000), repeat('b', 3000)), (repeat('a', 5000), 'c')");
    sql.update(
        "CREATE TABLE tagged (k text PRIMARY KEY, tags int[]); CREATE INDEX ON tagged USING gin (tags)");
    sql.update("INSERT INTO tagged SELECT g, ARRAY[g] FROM generate_series(1, 500) g");
    assertThat(sql.query("SELECT k FROM tagged WHERE tags @> '{1}' AND k < repeat('k', 8178)"))
        .hasSize(1);
    for (int length : new int[] {3_175, 3_178, 3_181, 3_184, 5_000, 9_000}) {
      String where = " WHERE a = repeat('a', 5000) AND b %s repeat('b', " + length + ")";
      assertThat(sql.query("SELECT n FROM pairs" + where.formatted("=") + " FOR UPDATE")).isEmpty();
      assertThat(sql.update("UPDATE pairs SET n = 1" + where.formatted("="))).isZero();
      assertThat(sql.query("SELECT n FROM pairs" + where.formatted("<"))).hasSize(1);
      assertThat(sql.query("SELECT n FROM pairs" + where.formatted(">="))).hasSize(1);
    }
  }

  /// They were sent to the shards again and again, until the transaction was too old.
  @Test
  void whatIsTooLargeToBeStoredIsRefusedAtOnce() {
    sql.update("CREATE TABLE large (id int PRIMARY KEY, a text, b text)");
    sql.update("CREATE INDEX ON large (id) INCLUDE (a)");
    sql.update("INSERT INTO large VALUES (1, repeat('x', 600000))");
    for (String statement :
        List.of(
            "INSERT INTO large VALUES (2, repeat('x', 1100000))",
            "UPDATE large SET a = a || a",
            "COMMENT ON TABLE large IS '" + "x".repeat(1_100_000) + "'")) {
      assertThatThrownBy(() -> sql.update(statement))
          .isInstanceOfSatisfying(
              SqlException.class, e -> assertThat(e.sqlState()).isEqualTo("54000"));
    }
    assertThat(sql.query("SELECT id FROM large WHERE b IS NULL")).hasSize(1);
  }
}
