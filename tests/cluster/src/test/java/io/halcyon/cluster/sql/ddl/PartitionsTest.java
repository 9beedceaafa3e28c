package io.halcyon.cluster.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.JdbcSession;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Row locks and metadata locks of partitioned tables.
@Tag("slow")
class PartitionsTest {
  private static final String BEGIN = "BEGIN ISOLATION LEVEL READ COMMITTED; ";

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(2).spreadTables();

  private final JdbcSession one;
  private final JdbcSession two;

  PartitionsTest() throws SQLException {

    one = CLUSTER.session();
    two = CLUSTER.session();
  }

  @BeforeEach
  void table() {
    one.ok(
        """
        DROP TABLE IF EXISTS job, job_a, loose;
        CREATE TABLE loose (id int, queue text, n int);
        CREATE TABLE job (id int, queue text, n int) PARTITION BY LIST (queue);
        CREATE TABLE job_a (n int, queue text, id int PRIMARY KEY);
        ALTER TABLE job ATTACH PARTITION job_a FOR VALUES IN ('a');
        CREATE TABLE job_rest PARTITION OF job DEFAULT;
        INSERT INTO job VALUES (1, 'a', 0), (2, 'b', 0), (3, 'a', 0), (4, 'b', 0)
        """);
  }

  @AfterEach
  void close() throws SQLException {
    one.close();
    two.close();
  }

  @Test
  void workersSkipEachOthersRowsAndRecheckAfterAWait() throws Exception {
    String fetch = BEGIN + "SELECT id FROM job ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED";
    assertThat(one.run(fetch)).isEqualTo("1 2");
    assertThat(two.run(fetch)).isEqualTo("3 4");
    one.ok("UPDATE job SET n = 10 WHERE id < 3");
    CompletableFuture<String> waiting = two.startWaiting("UPDATE job SET n = n + 1");
    one.ok("COMMIT");
    assertThat(waiting.get()).isEqualTo("4");
    assertThat(two.run("COMMIT; SELECT n FROM job ORDER BY id")).isEqualTo("11 11 1 1");
  }

  @Test
  void anUpdateOfARowThatHasMovedFailsInsteadOfBeingLost() throws Exception {
    one.ok(BEGIN + "UPDATE job SET queue = 'b' WHERE id = 1");
    two.ok(BEGIN + "SELECT 1");
    CompletableFuture<String> waiting = two.startWaiting("UPDATE job SET n = n + 1 WHERE id = 1");
    one.ok("COMMIT");
    if (waiting.get().equals("1")) {
      // The statement was run again, and has found the row in its new partition.
      assertThat(two.run("SELECT queue || n FROM job WHERE id = 1")).isEqualTo("b1");
    } else {
      assertThat(waiting.get()).isEqualTo("!40001");
    }
  }

  /// DDL in a deadlock goes ahead without its metadata locks, so only validation is left. `DETACH`
  /// and `DROP` read no rows: unless a query does, the writer may be serialized before them.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          job      | c | CREATE TABLE job_c PARTITION OF job FOR VALUES IN ('c')
          job_rest | c | CREATE TABLE job_c PARTITION OF job FOR VALUES IN ('c')
          loose    | z | ALTER TABLE job ATTACH PARTITION loose FOR VALUES IN ('c')
          job      | a | ALTER TABLE job DETACH PARTITION job_a; COMMIT; BEGIN; TABLE job_a
          job      | a | TABLE job_a; DROP TABLE job_a
          """)
  void aWriterCannotCommitByTheOldBounds(String table, String queue, String ddl) throws Exception {
    two.ok("CREATE TABLE IF NOT EXISTS held AS SELECT 1 AS id");
    one.ok(BEGIN + "INSERT INTO %s VALUES (5, '%s')".formatted(table, queue));
    two.ok("BEGIN; SELECT FROM held FOR UPDATE");
    CompletableFuture<String> waiting = one.startWaiting("SELECT id FROM held FOR UPDATE");
    two.ok(ddl + "; COMMIT");
    assertThat(waiting.get()).isEqualTo("1");
    assertThat(one.run("COMMIT")).isEqualTo("!40001");
    assertThat(two.run("SELECT count(*) FROM job WHERE id = 5")).isEqualTo("0");
  }
}
