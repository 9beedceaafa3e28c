package io.halcyon.cluster.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.ShardCall;
import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.JdbcSession;
import io.halcyon.txn.participant.Request;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// An insert waits for a transaction that has removed its key, and `ON CONFLICT DO NOTHING` waits
/// for no other holder of the row.
@Tag("slow")
@Timeout(120)
class UncommittedDeletesTest {
  private static final String READ_COMMITTED = "BEGIN ISOLATION LEVEL READ COMMITTED; ";
  private static final String REPEATABLE_READ = "BEGIN ISOLATION LEVEL REPEATABLE READ; ";
  private static final String SERIALIZABLE = "BEGIN ISOLATION LEVEL SERIALIZABLE; ";
  private static final String INSERT =
      "INSERT INTO seat VALUES (%s, 'second') ON CONFLICT DO NOTHING";

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private JdbcSession first;
  private JdbcSession second;

  @BeforeAll
  static void createTables() throws SQLException {
    try (JdbcSession session = open()) {
      session.ok(
          """
          CREATE TABLE seat (id int PRIMARY KEY, place text UNIQUE, holder text);
          CREATE TABLE booking (id int PRIMARY KEY, during int4range, EXCLUDE USING gist (during WITH &&))
          """);
    }
  }

  private static JdbcSession open() throws SQLException {
    return CLUSTER.session();
  }

  @BeforeEach
  void connect() throws SQLException {
    first = open();
    second = open();
    first.ok(
        """
        DELETE FROM seat; INSERT INTO seat VALUES (1, 'a', 'first');
        DELETE FROM booking; INSERT INTO booking VALUES (1, '[1,5)')
        """);
  }

  @AfterEach
  void disconnect() throws SQLException {
    first.run("ROLLBACK");
    second.run("ROLLBACK");
    first.close();
    second.close();
  }

  static Stream<Arguments> removals() {
    return Stream.of(READ_COMMITTED, SERIALIZABLE)
        .flatMap(begin ->
            Stream.of(
                Arguments.of(begin + "DELETE FROM seat WHERE id = 1", "1, 'b'"),
                Arguments.of(begin + "DELETE FROM seat", "2, 'a'"),
                Arguments.of(begin + "SELECT FROM seat FOR UPDATE; DELETE FROM seat", "1, 'a'"),
                Arguments.of(begin + "UPDATE seat SET id = 3", "1, 'b'"),
                Arguments.of(begin + "UPDATE seat SET place = 'c'", "2, 'a'")));
  }

  @ParameterizedTest
  @MethodSource("removals")
  void doingNothingInsertsOnceTheRemovalCommits(String removal, String keys) throws Exception {
    first.ok(removal);
    CompletableFuture<String> waiting =
        second.startWaiting(READ_COMMITTED + INSERT.formatted(keys));

    first.ok("COMMIT");

    assertThat(waiting.get()).isEqualTo("1");
    second.ok("COMMIT");
    assertThat(first.run("SELECT count(*) FROM seat WHERE holder = 'second'")).isEqualTo("1");
  }

  @ParameterizedTest
  @ValueSource(strings = {READ_COMMITTED, REPEATABLE_READ, SERIALIZABLE, ""})
  void doingNothingSkipsOnceTheRemovalIsRolledBack(String begin) throws Exception {
    first.ok(SERIALIZABLE + "SAVEPOINT s; DELETE FROM seat");
    CompletableFuture<String> waiting = second.startWaiting(begin + INSERT.formatted("2, 'a'"));

    first.ok("ROLLBACK TO s");

    assertThat(waiting.get()).isEqualTo("0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"read committed", "repeatable read", "serializable"})
  void anAutocommitStatementWaitsToo(String level) throws Exception {
    second.ok("SET default_transaction_isolation = '" + level + "'");
    first.ok(READ_COMMITTED + "DELETE FROM seat");
    CompletableFuture<String> waiting = second.startWaiting(INSERT.formatted("1, 'a'"));

    first.ok("COMMIT");

    assertThat(waiting.get()).isEqualTo("1");
    assertThat(first.run("SELECT holder FROM seat")).isEqualTo("second");
  }

  @ParameterizedTest
  @ValueSource(strings = {"read committed", "repeatable read", "serializable"})
  void anAutocommitStatementOfAnyShapeWaits(String level) throws Exception {
    second.ok("SET default_transaction_isolation = '" + level + "'");
    String one = "INSERT INTO seat VALUES (1) ON CONFLICT DO NOTHING";
    for (String insert :
        List.of(
            "INSERT INTO seat SELECT generate_series(1, 300) ON CONFLICT DO NOTHING",
            "INSERT INTO seat SELECT generate_series(2000, 1, -1) ON CONFLICT DO NOTHING",
            "WITH other AS (DELETE FROM booking) " + one,
            "WITH added AS (" + one + " RETURNING id) TABLE added")) {
      first.ok(READ_COMMITTED + "DELETE FROM seat WHERE id = 1");
      CompletableFuture<String> waiting = second.startWaiting(insert);
      first.ok("COMMIT");

      assertThat(waiting.get()).as(insert).doesNotStartWith("!");
      assertThat(first.run("SELECT id FROM seat WHERE id = 1")).as(insert).isEqualTo("1");
    }
  }

  static Stream<Arguments> exclusions() {
    return Stream.of("", READ_COMMITTED, SERIALIZABLE)
        .flatMap(begin ->
            Stream.of(
                Arguments.of(begin, "DELETE FROM booking", " ON CONFLICT DO NOTHING", "0"),
                Arguments.of(begin, "UPDATE booking SET during = '[8,9)'", "", "!23P01")));
  }

  @ParameterizedTest
  @MethodSource("exclusions")
  void anInsertWaitsForTheRemovalOfAnExcludingRow(
      String begin, String removal, String clause, String ifKept) throws Exception {
    String insert = begin + "INSERT INTO booking VALUES (2, '[2,3)')" + clause;
    first.ok(READ_COMMITTED + removal);
    CompletableFuture<String> waiting = second.startWaiting(insert);
    first.ok("ROLLBACK");
    assertThat(waiting.get()).isEqualTo(ifKept);
    second.ok("ROLLBACK");

    first.ok(SERIALIZABLE + removal);
    waiting = second.startWaiting(insert);
    first.ok("COMMIT");
    assertThat(waiting.get()).isEqualTo("1");
    second.ok("COMMIT");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SELECT FROM booking FOR UPDATE", "UPDATE booking SET during = during"})
  void doingNothingDoesNotWaitForAnExcludingRowThatStays(String holder) {
    first.ok(READ_COMMITTED + holder);
    second.ok("SET lock_timeout = '5s'");

    assertThat(second.run("INSERT INTO booking VALUES (2, '[2,3)') ON CONFLICT DO NOTHING"))
        .isEqualTo("0");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          UPDATE seat SET holder = 'second' WHERE id = 1 | 0 | new
          UPDATE seat SET holder = 'second' | 0 | new
          DELETE FROM seat WHERE place = 'a' | 0 | new
          SELECT count(*) FROM (SELECT FROM seat WHERE id = 1 FOR UPDATE) locked | 0 | new
          INSERT INTO seat VALUES (1) ON CONFLICT (id) DO UPDATE SET holder = seat.holder | 1 | new
          INSERT INTO seat VALUES (2, 'a') ON CONFLICT (place) DO UPDATE SET holder = 'second' | 1 | second
          """)
  void readCommittedDoesNotTakeANewRowForTheDeletedOne(
      String statement, String count, String holder) throws Exception {
    for (String replacement :
        List.of(
            "DELETE FROM seat; INSERT INTO seat VALUES (1, 'a', 'new')",
            "INSERT INTO seat VALUES (5, 'e', 'new'); DELETE FROM seat WHERE id = 1;"
                + " UPDATE seat SET id = 1, place = 'a' WHERE id = 5")) {
      first.ok(READ_COMMITTED + replacement);
      CompletableFuture<String> waiting = second.startWaiting(READ_COMMITTED + statement);
      first.ok("COMMIT");

      assertThat(waiting.get()).as(replacement).isEqualTo(count);
      second.ok("COMMIT");
      assertThat(first.run("SELECT holder FROM seat")).isEqualTo(holder);
    }
  }

  /// Beyond the number of rows that a transaction records, the waiting statement begins again, and
  /// so also finds the additional row.
  @ParameterizedTest
  @CsvSource({"6000, 0", "11000, 11001"})
  void readCommittedDoesNotChangeOnlySomeOfManyNewRows(int rows, String changed) throws Exception {
    first.ok("INSERT INTO seat SELECT generate_series(2, %d)".formatted(rows));
    first.ok(
        READ_COMMITTED
            + "DELETE FROM seat; INSERT INTO seat SELECT generate_series(0, %d)".formatted(rows));
    CompletableFuture<String> waiting =
        second.startWaiting(READ_COMMITTED + "UPDATE seat SET holder = 'second'");
    List<ShardCall> calls =
        CLUSTER
            .network()
            .record(() -> {
              first.ok("COMMIT");
              assertThat(waiting.get()).isEqualTo(changed);
            });

    assertThat(calls.stream().filter(ShardCall.of(Request.Lock.class)).count())
        .isLessThan(rows / 10);
    second.ok("COMMIT");
  }

  /// Each of the changes is a transaction of its own. A statement that cannot tell which row has
  /// moved begins again, and so finds both new rows.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          DELETE FROM seat; INSERT INTO seat VALUES (1, 'b') | 0
          UPDATE seat SET place = 'c'; DELETE FROM seat; INSERT INTO seat VALUES (1, 'b') | 0
          DELETE FROM seat; INSERT INTO seat VALUES (1, 'b'); UPDATE seat SET place = 'c' | 0
          UPDATE seat SET id = 2; DELETE FROM seat; INSERT INTO seat VALUES (2, 'b'), (3, 'c') | 2
          DELETE FROM seat; INSERT INTO seat VALUES (1, 'b'), (3, 'c'); UPDATE seat SET id = id + 1 | 2
          INSERT INTO seat VALUES (2); DELETE FROM seat WHERE id = 2; UPDATE seat SET place = 'c' | 1
          """)
  void readCommittedChangesNoRowThatALaterTransactionInserted(String changes, String changed)
      throws Exception {
    first.ok(READ_COMMITTED + "SELECT FROM booking FOR UPDATE");
    CompletableFuture<String> waiting =
        second.startWaiting(
            READ_COMMITTED
                + "UPDATE seat SET holder = 'second' WHERE EXISTS (SELECT FROM booking FOR UPDATE)");
    try (JdbcSession third = open()) {
      changes.replace(';', '\n').lines().forEach(third::ok);
    }
    first.ok("COMMIT");

    assertThat(waiting.get()).isEqualTo(changed);
  }

  @Test
  void readCommittedFollowsARowToTheKeyOfADeletedOne() throws Exception {
    first.ok("INSERT INTO seat VALUES (5, 'e', 'first')");
    first.ok(READ_COMMITTED + "DELETE FROM seat WHERE id = 1; UPDATE seat SET id = 1");
    CompletableFuture<String> waiting =
        second.startWaiting(READ_COMMITTED + "UPDATE seat SET holder = 'second' WHERE place = 'e'");
    first.ok("COMMIT");

    assertThat(waiting.get()).isEqualTo("1");
    assertThat(second.run("TABLE seat")).isEqualTo("1|e|second");
  }

  @Test
  void aWaitingInsertLetsTheRemoverWriteInItsGroup() throws Exception {
    first.ok(READ_COMMITTED + "DELETE FROM booking");
    CompletableFuture<String> waiting =
        second.startWaiting(READ_COMMITTED + "INSERT INTO booking VALUES (2, '[2,3)')");
    first.ok("INSERT INTO booking VALUES (3, '[7,9)'); COMMIT");

    assertThat(waiting.get()).isEqualTo("1");
    second.ok("COMMIT");
  }

  @Test
  void doingNothingWaitsForTheDeletesOfABatch() throws Exception {
    first.ok("INSERT INTO seat SELECT generate_series(2, 9)");
    try (Connection batching = DriverManager.getConnection(CLUSTER.jdbcUrl("halcyon"));
        PreparedStatement delete = batching.prepareStatement("DELETE FROM seat WHERE id = ?")) {
      batching.setAutoCommit(false);
      for (int id = 2; id <= 9; id++) {
        delete.setInt(1, id);
        delete.addBatch();
      }
      assertThat(delete.executeBatch()).containsOnly(1);
      CompletableFuture<String> waiting = second.startWaiting(INSERT.formatted("8, 'b'"));

      batching.commit();

      assertThat(waiting.get()).isEqualTo("1");
    }
  }

  @Test
  void aPlainInsertWaitsForASecondaryKeyThatASerializableDeleteFrees() throws Exception {
    first.ok(SERIALIZABLE + "DELETE FROM seat");
    CompletableFuture<String> waiting =
        second.startWaiting(SERIALIZABLE + "INSERT INTO seat VALUES (2, 'a')");

    first.ok("COMMIT");

    assertThat(waiting.get()).isEqualTo("1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT FROM seat FOR UPDATE",
        "SELECT FROM seat FOR SHARE",
        "UPDATE seat SET holder = 'third'"
      })
  void doingNothingNeitherWaitsForNorBlocksAHolderThatKeepsTheKeys(String holder) {
    first.ok("SET lock_timeout = '20s'; " + READ_COMMITTED + holder);
    second.ok("SET lock_timeout = '20s'");

    assertThat(second.run(INSERT.formatted("1, 'a'"))).isEqualTo("0");
    assertThat(second.run(READ_COMMITTED + INSERT.formatted("1, 'a'"))).isEqualTo("0");
    first.ok("DELETE FROM seat; COMMIT");
  }

  @Test
  void doingNothingHoldsNoExistingKeyWhileItWaits() throws Exception {
    String insert = "INSERT INTO seat SELECT generate_series(2, 20) ON CONFLICT DO NOTHING";
    first.ok(insert);
    for (int deleted : new int[] {2, 11, 20}) {
      first.ok(READ_COMMITTED + "DELETE FROM seat WHERE id = " + deleted);
      CompletableFuture<String> waiting = second.startWaiting(READ_COMMITTED + insert);

      first.ok("SELECT FROM seat FOR UPDATE NOWAIT; COMMIT");

      assertThat(waiting.get()).isEqualTo("1");
      second.ok("COMMIT");
    }
  }
}
