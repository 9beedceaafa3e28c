package io.halcyon.cluster.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.JdbcSession;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `nextval` and `setval` beside another transaction's change of the sequence.
@Timeout(120)
@Tag("slow")
class SequenceChangesTest {
  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(1);

  private static int schemas;

  private JdbcSession changer;
  private JdbcSession user;

  @BeforeEach
  void connect() throws SQLException {
    String schema = "s" + schemas++;
    changer = new JdbcSession(CLUSTER.jdbcUrl("halcyon") + "&currentSchema=" + schema);
    user = new JdbcSession(CLUSTER.jdbcUrl("halcyon") + "&currentSchema=" + schema);
    changer.ok(
        """
        CREATE SCHEMA %s;
        CREATE SEQUENCE ticket START 10;
        CREATE TABLE item (id int GENERATED ALWAYS AS IDENTITY);
        CREATE TABLE drawn (n bigint PRIMARY KEY);
        INSERT INTO drawn VALUES (nextval('ticket'));
        INSERT INTO item DEFAULT VALUES
        """
            .formatted(schema));
  }

  @AfterEach
  void disconnect() throws SQLException {
    changer.close();
    user.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          ALTER SEQUENCE ticket RESTART 11     | ticket      | nextval('%s')    | 11 | 12
          ALTER SEQUENCE ticket RESTART 11     | ticket      | setval('%s', 50) | 50 | 51
          ALTER SEQUENCE ticket INCREMENT 5    | ticket      | nextval('%s')    | 15 | 20
          ALTER SEQUENCE ticket INCREMENT -1   | ticket      | nextval('%s')    | 9  | 8
          ALTER TABLE item ALTER id RESTART 2  | item_id_seq | nextval('%s')    | 2  | 3
          TRUNCATE item RESTART IDENTITY       | item_id_seq | nextval('%s')    | 1  | 2
          """)
  void aCallWaitsForAChangeAndThenObeysIt(
      String change, String sequence, String call, String value, String next) throws Exception {
    changer.ok("BEGIN; " + change);

    CompletableFuture<String> waiting = user.startWaiting("SELECT " + call.formatted(sequence));
    changer.ok("COMMIT");

    assertThat(waiting.get()).isEqualTo(value);
    assertThat(changer.run("SELECT nextval('%s')".formatted(sequence))).isEqualTo(next);
  }

  @ParameterizedTest
  @CsvSource({"COMMIT, 102", "ROLLBACK, 11"})
  void anInsertWaitsWhileTheChangerDrawsValues(String end, String value) throws Exception {
    changer.ok("BEGIN; SELECT nextval('item_id_seq'); ALTER SEQUENCE ticket RESTART 100");
    assertThat(changer.run("SELECT nextval('ticket')")).isEqualTo("100");
    user.ok("BEGIN ISOLATION LEVEL READ COMMITTED");

    CompletableFuture<String> waiting =
        user.startWaiting("INSERT INTO drawn SELECT nextval('ticket') RETURNING n");
    assertThat(changer.run("SELECT nextval('ticket')")).isEqualTo("101");
    changer.ok(end);

    assertThat(waiting.get()).isEqualTo(value);
    user.ok("COMMIT");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED"})
  void anOlderTransactionDrawsFromTheRestartedSequence(String isolation) {
    user.ok("BEGIN ISOLATION LEVEL " + isolation + "; TABLE drawn");
    changer.ok("ALTER SEQUENCE ticket RESTART 100");

    assertThat(user.run("INSERT INTO drawn VALUES (nextval('ticket')) RETURNING n"))
        .isEqualTo("100");
    user.ok("COMMIT");
    assertThat(changer.run("SELECT nextval('ticket')")).isEqualTo("101");
  }

  @Test
  void anOlderSnapshotDoesNotDrawFromADroppedSequence() {
    user.ok("BEGIN ISOLATION LEVEL REPEATABLE READ; TABLE drawn");
    changer.ok("DROP SEQUENCE ticket");

    assertThat(user.run("SELECT nextval('ticket')")).isIn("!40001", "!42P01");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ALTER SEQUENCE ticket RESTART", "DROP SEQUENCE ticket"})
  void aChangeWaitsForATransactionThatHasDrawnAValue(String change) throws Exception {
    user.ok("BEGIN; INSERT INTO drawn VALUES (nextval('ticket'))");

    CompletableFuture<String> waiting = changer.startWaiting(change);
    assertThat(user.run("SELECT nextval('ticket')")).isEqualTo("12");
    user.ok("COMMIT");

    assertThat(waiting.get()).isEqualTo("0");
  }

  @Test
  void aTransactionRestartsASequenceThatItHasUsed() {
    changer.ok("BEGIN; INSERT INTO drawn VALUES (nextval('ticket'))");

    assertThat(changer.run("ALTER SEQUENCE ticket RESTART 5; SELECT nextval('ticket')"))
        .isEqualTo("5");
    assertThat(user.run("SET lock_timeout = 1; SELECT nextval('ticket')")).isEqualTo("!55P03");
  }

  @Test
  void aDeadlockFailsOneSideInsteadOfLettingTheCallPass() throws Exception {
    changer.ok("BEGIN ISOLATION LEVEL READ COMMITTED; ALTER SEQUENCE ticket RESTART 100");
    user.ok("BEGIN ISOLATION LEVEL READ COMMITTED; SELECT FROM drawn FOR UPDATE");

    CompletableFuture<String> call = user.startWaiting("SELECT nextval('ticket')");
    CompletableFuture<String> delete = changer.start("DELETE FROM drawn");

    assertThat(List.of(call.get(), delete.get())).containsExactly("!40P01", "1");
  }
}
