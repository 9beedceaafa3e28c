package io.halcyon.cluster.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.JdbcSession;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Every statement locks a row before its index entries, so writers of one row cannot deadlock.
@Timeout(120)
class LockOrderTest {
  private static final String READ_COMMITTED = "BEGIN ISOLATION LEVEL READ COMMITTED; ";
  private static final String UPSERT =
      "INSERT INTO %s AS t (id, email) VALUES (%d, '%s') ON CONFLICT (%s) DO UPDATE SET n = t.n + 1";

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private JdbcSession first;
  private JdbcSession second;

  @BeforeAll
  static void createTables() throws SQLException {
    try (JdbcSession session = open()) {
      session.ok(
          """
          CREATE TABLE account (id int PRIMARY KEY, email text UNIQUE, n int DEFAULT 0);
          CREATE TABLE lowered (id int PRIMARY KEY, email text, n int DEFAULT 0);
          CREATE UNIQUE INDEX ON lowered (lower(email));
          CREATE TABLE parted (id int, email text UNIQUE, n int DEFAULT 0) PARTITION BY LIST (email);
          CREATE TABLE parted_rest PARTITION OF parted DEFAULT;
          CREATE TABLE login (email text REFERENCES account (email) ON DELETE CASCADE);
          CREATE TABLE stay (id int PRIMARY KEY, room int, nights int4range, EXCLUDE USING gist (room WITH =, nights WITH &&))
          """);
    }
  }

  private static JdbcSession open() throws SQLException {
    return new JdbcSession(CLUSTER.jdbcUrl("halcyon"));
  }

  @BeforeEach
  void connect() throws SQLException {
    first = open();
    second = open();
    first.ok(
        """
        DELETE FROM account; DELETE FROM lowered; DELETE FROM parted; DELETE FROM stay;
        INSERT INTO account VALUES (1, 'a'); INSERT INTO lowered VALUES (1, 'a'); INSERT INTO parted VALUES (1, 'a')
        """);
  }

  @AfterEach
  void disconnect() throws SQLException {
    first.run("ROLLBACK");
    second.run("ROLLBACK");
    first.close();
    second.close();
  }

  @ParameterizedTest
  @CsvSource({"account, email", "lowered, lower(email)", "parted, email"})
  void theHolderOfARowUpsertsItWhileAnotherUpsertWaits(String table, String arbiter)
      throws Exception {
    String upsert = UPSERT.formatted(table, 2, "a", arbiter);
    first.ok(READ_COMMITTED + "SELECT FROM %s FOR UPDATE".formatted(table));
    CompletableFuture<String> waiting = second.startWaiting(READ_COMMITTED + upsert);

    first.ok(upsert + "; COMMIT");

    assertThat(waiting.get()).isEqualTo("1");
    assertThat(second.run("SELECT id, n FROM " + table)).isEqualTo("1|2");
    second.ok("COMMIT");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      value = {
        "INSERT INTO account VALUES (2, 'a') ON CONFLICT (email) DO UPDATE SET n = 1 # 1",
        "INSERT INTO account VALUES (1, 'a') ON CONFLICT (id) DO UPDATE SET n = 1 # 1",
        "INSERT INTO account VALUES (1, 'a') # 1",
        "INSERT INTO account SELECT i, chr(96 + i) FROM generate_series(1, 9) i # 9",
        "UPDATE account SET email = 'b' WHERE email = 'a' # 0",
        "DELETE FROM account WHERE email = 'a' # 0",
        "SELECT id FROM account WHERE email = 'a' FOR UPDATE # ''",
        "MERGE INTO account USING (SELECT 'a' e) s ON email = e WHEN MATCHED THEN UPDATE SET n = 1"
            + " WHEN NOT MATCHED THEN INSERT VALUES (2, e) # 1",
        "INSERT INTO login VALUES ('a') # !23503"
      })
  void theHolderOfARowDeletesItWhileAnotherStatementWaits(String statement, String result)
      throws Exception {
    first.ok(READ_COMMITTED + "SELECT FROM account FOR UPDATE");
    CompletableFuture<String> waiting = second.startWaiting(READ_COMMITTED + statement);

    first.ok("DELETE FROM account; COMMIT");

    assertThat(waiting.get()).isEqualTo(result);
  }

  /// The shards decide which of a row's keys is locked first, so several rows are tried.
  @Test
  void aDuplicateInsertHoldsNoEntryWhileItWaitsForTheRow() throws Exception {
    for (int id = 2; id < 10; id++) {
      String insert = "INSERT INTO account VALUES (%d, 'e%<d')".formatted(id);
      first.ok(insert);
      first.ok(READ_COMMITTED + "UPDATE account SET n = 1 WHERE id = " + id);
      CompletableFuture<String> waiting = second.startWaiting(READ_COMMITTED + insert);

      first.ok("DELETE FROM account WHERE id = " + id + "; COMMIT");

      assertThat(waiting.get()).isEqualTo("1");
      second.ok("COMMIT");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "SERIALIZABLE, COMMIT, !23505",
    "REPEATABLE READ, COMMIT, !23505",
    "SERIALIZABLE, ROLLBACK, 0"
  })
  void aRoutineThatWaitsToInsertHoldsNoneOfItsLaterKeys(String isolation, String end, String result)
      throws Exception {
    first.ok("BEGIN; INSERT INTO account VALUES (5)");
    second.ok("BEGIN ISOLATION LEVEL %s; SELECT FROM account WHERE id = 1".formatted(isolation));
    CompletableFuture<String> waiting =
        second.startWaiting(
            "DO 'BEGIN FOR i IN REVERSE 6..2 LOOP INSERT INTO account VALUES (i); END LOOP; END'");

    first.ok("INSERT INTO account VALUES (4); INSERT INTO account VALUES (3); " + end);

    assertThat(waiting.get()).isEqualTo(result);
  }

  @Test
  void anUpsertFindsTheRowThatHasTakenItsKeyMeanwhile() throws Exception {
    first.ok(
        READ_COMMITTED + "UPDATE account SET email = 'b'; INSERT INTO account VALUES (3, 'a')");
    CompletableFuture<String> waiting =
        second.startWaiting(READ_COMMITTED + UPSERT.formatted("account", 2, "a", "email"));

    first.ok("COMMIT");

    assertThat(waiting.get()).isEqualTo("1");
    second.ok("COMMIT");
    assertThat(first.run("TABLE account ORDER BY id")).isEqualTo("1|b|0 3|a|1");
  }

  @Test
  void aTransactionUpsertsThroughAnEntryThatItHasRewritten() {
    first.ok(
        "CREATE TABLE covered (id int PRIMARY KEY, email text, n int, UNIQUE (email) INCLUDE (n))");
    first.ok("INSERT INTO covered VALUES (1, 'a', 0)");
    String upsert = UPSERT.formatted("covered", 2, "a", "email");

    first.ok(READ_COMMITTED + upsert + "; " + upsert + "; COMMIT");

    assertThat(first.run("SELECT n FROM covered")).isEqualTo("2");
  }

  @Test
  void anExclusionArbiterIsLockedAfterTheUniqueKeys() throws Exception {
    first.ok(READ_COMMITTED + "INSERT INTO stay VALUES (1, 1, '[1,2)')");
    CompletableFuture<String> waiting =
        second.startWaiting(
            READ_COMMITTED + "INSERT INTO stay VALUES (1, 2, '[1,2)') ON CONFLICT DO NOTHING");

    first.ok("INSERT INTO stay VALUES (2, 2, '[5,6)'); COMMIT");

    assertThat(waiting.get()).isEqualTo("0");
  }

  @Test
  void sessionsThatUpsertAndDeleteTheSameRowsNeverDeadlock() {
    List<CompletableFuture<List<String>>> sessions = new ArrayList<>();
    for (int session = 1; session <= 4; session++) {
      int number = session;
      sessions.add(
          CompletableFuture.supplyAsync(
              () -> upsertRepeatedly(number), Thread::startVirtualThread));
    }

    assertThat(sessions.stream().flatMap(each -> each.join().stream()))
        .hasSize(80)
        .containsOnly("1");
  }

  /// Returns the result of each transaction's upsert, or the transaction's error.
  private static List<String> upsertRepeatedly(int number) {
    List<String> before =
        List.of(
            "SELECT 1",
            "SELECT FROM account WHERE email = '%s' FOR UPDATE",
            "UPDATE account SET n = n + 1 WHERE email = '%s'",
            "DELETE FROM account WHERE email = '%s'");
    List<String> results = new ArrayList<>();
    try (JdbcSession session = open()) {
      for (int round = 0; round < 20; round++) {
        String email = round % 3 == 0 ? "b" : "a";
        String result =
            session.run(
                READ_COMMITTED
                    + before.get((number + round) % before.size()).replace("%s", email)
                    + "; "
                    + UPSERT.formatted("account", 100 * number + round, email, "email"));
        String commit = session.run("COMMIT");
        results.add(commit.startsWith("!") ? commit : result);
      }
    } catch (SQLException e) {
      throw new AssertionError(e);
    }
    return results;
  }
}
