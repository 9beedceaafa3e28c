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
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// DDL of a transaction that holds locks already, beside an open `READ COMMITTED` writer.
@Timeout(120)
@Tag("slow")
class DdlAfterWritesTest {
  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private static int schemas;

  private JdbcSession changer;
  private JdbcSession writer;

  @BeforeEach
  void connect() throws SQLException {
    String schema = "s" + schemas++;
    changer = new JdbcSession(CLUSTER.jdbcUrl("halcyon") + "&currentSchema=" + schema);
    writer = new JdbcSession(CLUSTER.jdbcUrl("halcyon") + "&currentSchema=" + schema);
    changer.ok(
        "CREATE SCHEMA %s; CREATE TABLE t (id int PRIMARY KEY, v int); CREATE TABLE other ()"
            .formatted(schema));
    writer.ok("BEGIN ISOLATION LEVEL READ COMMITTED; INSERT INTO t VALUES (1, 1)");
  }

  @AfterEach
  void disconnect() throws SQLException {
    changer.close();
    writer.close();
  }

  @ParameterizedTest
  @CsvSource({
    "SERIALIZABLE, INSERT INTO t VALUES (2)",
    "REPEATABLE READ, ALTER TABLE other ADD x int"
  })
  void itWaitsUntilItsLockTimeout(String isolation, String earlier) {
    changer.ok("BEGIN ISOLATION LEVEL " + isolation + "; " + earlier);

    assertThat(changer.run("SET lock_timeout = 1500; CREATE INDEX ON t (v)")).isEqualTo("!55P03");
    writer.ok("COMMIT");
  }

  @Test
  void bothCommitAndTheIndexHasTheRowsOfBoth() throws Exception {
    changer.ok("BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO t VALUES (2, 2)");

    CompletableFuture<String> waiting = changer.startWaiting("CREATE INDEX t_v ON t (v); COMMIT");
    writer.ok("INSERT INTO t VALUES (3, 3); COMMIT");

    assertThat(waiting.get()).isEqualTo("0");
    changer.ok("SELECT bt_index_check('t_v')");
    assertThat(changer.run("SELECT id FROM t WHERE v > 0 ORDER BY v")).isEqualTo("1 2 3");
  }
}
