package io.halcyon.cluster.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.JdbcSession;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The conflicts between the modes of `LOCK TABLE`.
@Timeout(120)
@Tag("slow")
class LockTableModesTest {
  private static final String BEGIN = "BEGIN ISOLATION LEVEL READ COMMITTED; ";
  private static final String APPEND = "INSERT INTO receipt SELECT max(n) + 1 FROM receipt";
  private static final List<String> MODES =
      List.of(
          "ACCESS SHARE",
          "ROW SHARE",
          "ROW EXCLUSIVE",
          "SHARE UPDATE EXCLUSIVE",
          "SHARE",
          "SHARE ROW EXCLUSIVE",
          "EXCLUSIVE",
          "ACCESS EXCLUSIVE");

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(1);

  private static int schemas;

  private JdbcSession first;
  private JdbcSession second;

  @BeforeEach
  void connect() throws SQLException {
    String schema = "s" + schemas++;
    first = new JdbcSession(CLUSTER.jdbcUrl("halcyon") + "&currentSchema=" + schema);
    second = new JdbcSession(CLUSTER.jdbcUrl("halcyon") + "&currentSchema=" + schema);
    first.ok("CREATE SCHEMA " + schema + "; CREATE TABLE receipt AS SELECT 1 AS n");
  }

  @AfterEach
  void disconnect() throws SQLException {
    first.close();
    second.close();
  }

  private static String lock(String mode) {
    return "LOCK TABLE receipt IN " + mode + " MODE";
  }

  /// `X` marks a conflict as in PostgreSQL, and `x` one of the documented further ones.
  @ParameterizedTest
  @CsvSource({
    "ACCESS SHARE,           .......X",
    "ROW SHARE,              ....xxXX",
    "ROW EXCLUSIVE,          ....XXXX",
    "SHARE UPDATE EXCLUSIVE, ...XXXXX",
    "SHARE,                  .xXXxXXX",
    "SHARE ROW EXCLUSIVE,    .xXXXXXX",
    "EXCLUSIVE,              .XXXXXXX",
    "ACCESS EXCLUSIVE,       XXXXXXXX"
  })
  void aModeBlocksTheModesThatConflictWithIt(String held, String conflicts) {
    first.ok(BEGIN + lock(held));

    assertThat(MODES.stream().map(this::tryLock).collect(Collectors.joining()))
        .isEqualToIgnoringCase(conflicts);
  }

  private String tryLock(String mode) {
    String result = second.run(BEGIN + lock(mode) + " NOWAIT");
    second.ok("ROLLBACK");
    assertThat(result).isIn("0", "!55P03");
    return result.equals("0") ? "." : "X";
  }

  @ParameterizedTest
  @ValueSource(strings = {"SHARE ROW EXCLUSIVE", "EXCLUSIVE"})
  void transactionsThatHaveReadTheTableTakeTurns(String mode) throws Exception {
    first.ok(BEGIN + "TABLE receipt");
    second.ok(BEGIN + "TABLE receipt");
    first.ok(lock(mode) + "; " + APPEND);

    CompletableFuture<String> waiting = second.startWaiting(lock(mode) + "; " + APPEND);
    first.ok("COMMIT");

    assertThat(waiting.get()).isEqualTo("1");
    second.ok("COMMIT");
    assertThat(first.run("TABLE receipt ORDER BY n")).isEqualTo("1 2 3");
  }

  @Test
  void aWriterThatLocksTheTablePassesTheTransactionThatWaitsForIt() throws Exception {
    first.ok(BEGIN + APPEND);
    CompletableFuture<String> waiting =
        second.startWaiting(BEGIN + lock("EXCLUSIVE") + "; " + APPEND + "; COMMIT");

    first.ok(lock("EXCLUSIVE") + "; " + APPEND + "; COMMIT");

    assertThat(waiting.get()).isEqualTo("0");
    assertThat(first.run("TABLE receipt ORDER BY n")).isEqualTo("1 2 3 4");
  }

  @ParameterizedTest
  @CsvSource({"ACCESS SHARE, 1", "ROW EXCLUSIVE, 1", "SHARE UPDATE EXCLUSIVE, !40001"})
  void aTableLockLastsThroughAReplayOrPreventsIt(String mode, String updated) throws Exception {
    first.ok("CREATE TABLE counter AS SELECT 0 AS n");
    first.ok(
        "BEGIN ISOLATION LEVEL SERIALIZABLE; " + lock(mode) + "; SELECT count(*) FROM counter");
    second.ok("UPDATE counter SET n = 1");
    CompletableFuture<String> waiting = second.startWaiting(BEGIN + lock("ACCESS EXCLUSIVE"));

    assertThat(first.run("SELECT count(*) FROM (SELECT n FROM counter FOR UPDATE) locked"))
        .isEqualTo(updated);

    assertThat(updated.startsWith("!") || !waiting.isDone()).isTrue();
    first.ok("ROLLBACK");
    assertThat(waiting.get()).isEqualTo("0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ACCESS SHARE",
        "ROW EXCLUSIVE",
        "SHARE UPDATE EXCLUSIVE",
        "SHARE",
        "ACCESS EXCLUSIVE"
      })
  void aLockEndsWithItsSavepoint(String mode) {
    first.ok("CREATE TABLE other (n int)");
    first.ok(BEGIN + "LOCK TABLE other; INSERT INTO other VALUES (1); SAVEPOINT s; " + lock(mode));

    first.ok("ROLLBACK TO s");

    second.ok(BEGIN + lock("ACCESS EXCLUSIVE") + " NOWAIT; " + APPEND + "; COMMIT");
    assertThat(second.run(BEGIN + "LOCK TABLE other IN ACCESS SHARE MODE NOWAIT"))
        .isEqualTo("!55P03");
    first.ok("COMMIT");
    assertThat(first.run("TABLE other")).isEqualTo("1");
  }

  @Test
  void aRollbackToASavepointKeepsTheEarlierLocks() {
    first.ok(
        BEGIN + lock("EXCLUSIVE") + "; SAVEPOINT s; " + lock("ACCESS EXCLUSIVE") + "; " + APPEND);

    first.ok("ROLLBACK TO s");

    assertThat(MODES.stream().map(this::tryLock).collect(Collectors.joining()))
        .isEqualTo(".XXXXXXX");
  }

  @Test
  void aWaitingWriterSeesWhatTheHolderHasWritten() throws Exception {
    second.ok(BEGIN + "TABLE receipt");
    first.ok(BEGIN + lock("EXCLUSIVE") + "; " + APPEND);

    CompletableFuture<String> waiting = second.startWaiting(APPEND + " RETURNING n");
    first.ok("COMMIT");

    assertThat(waiting.get()).isEqualTo("3");
    second.ok("COMMIT");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SHARE UPDATE EXCLUSIVE", "EXCLUSIVE"})
  void aWaiterLocksTheTableThatHasTheNameAfterwards(String mode) throws Exception {
    first.ok(BEGIN + "ALTER TABLE receipt RENAME TO old; CREATE TABLE receipt (n int)");
    first.ok("LOCK TABLE old");

    CompletableFuture<String> waiting = second.startWaiting(BEGIN + lock(mode));
    first.ok("COMMIT");

    assertThat(waiting.get()).isEqualTo("0");
    assertThat(first.run(BEGIN + lock(mode) + " NOWAIT")).isEqualTo("!55P03");
  }
}
