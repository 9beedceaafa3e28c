package io.halcyon.cluster.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlSession;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.runtime.Randomness;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Whatever the isolations and the order, no room is booked twice
/// (docs/internals/sql-execution.md#constraints).
@Timeout(180)
@Tag("release")
class ExclusionsTest {
  private static final List<String> ISOLATIONS =
      List.of("SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED");

  /// Of one: its snapshot, the statement, its commit. In small letters the other's.
  private static final List<String> ORDERS = List.of("SicIC", "IicC", "IiCc");

  /// With neighbours on one shard, with neighbours on any, and with whole groups.
  private static final List<String> TABLES = List.of("by_room", "anywhere", "by_guest");

  @RegisterExtension
  static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables().withGrpc();

  private static SqlClient sql;
  private static int rooms;

  @BeforeAll
  static void setUp() throws Exception {
    sql = CLUSTER.sql();
    sql.update(
        """
        CREATE TABLE by_room (room int, r int4range, guest uuid DEFAULT gen_random_uuid(), EXCLUDE USING gist (room WITH =, r WITH &&));
        CREATE TABLE anywhere (LIKE by_room INCLUDING DEFAULTS, EXCLUDE USING gist (r WITH &&) INITIALLY DEFERRED);
        CREATE TABLE by_guest (LIKE by_room INCLUDING DEFAULTS, EXCLUDE USING gist (room WITH =, r WITH &&, guest WITH <>))
        """);
  }

  static Stream<Arguments> isolations() {
    return ISOLATIONS.stream()
        .flatMap(one -> ISOLATIONS.stream().map(other -> Arguments.of(one, other)));
  }

  @ParameterizedTest
  @MethodSource("isolations")
  void ofTwoRivalsJustOneCommits(String ofOne, String ofOther) {
    for (String order : ORDERS) {
      for (String table : TABLES) {
        for (int shift : List.of(-3, 3)) {
          int room = ++rooms;
          try (SqlSession one = begin(ofOne);
              SqlSession other = begin(ofOther)) {
            for (int i = 0; i < order.length(); i++) {
              switch (order.charAt(i)) {
                case 'S' -> attempt(one, "SELECT FROM by_room WHERE room = 0");
                case 'I' -> attempt(one, booking(table, room, 10, 15));
                case 'C' -> attempt(one, "COMMIT");
                case 'i' -> attempt(other, booking(table, room, 10 + shift, 15 + shift));
                default -> attempt(other, "COMMIT");
              }
            }
          }
          assertThat(sql.query("SELECT r FROM %s WHERE room = %d".formatted(table, room)))
              .as("%s after %s, shifted by %d", table, order, shift)
              .hasSize(1);
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"SERIALIZABLE", "REPEATABLE READ"})
  void bookingsWithAnotherBetweenThemBothCommit(String isolation) {
    int room = ++rooms;
    sql.update(booking("by_room", room, 20, 30));
    try (SqlSession one = begin(isolation);
        SqlSession other = begin(isolation)) {
      one.update(booking("by_room", room, 10, 20));
      other.update(booking("by_room", room, 30, 40));
      one.update("COMMIT");
      other.update("COMMIT");
    }
  }

  @Test
  void readCommittedWaitsAndThenSeesItsRival() {
    int room = ++rooms;
    try (SqlSession first = begin("READ COMMITTED");
        SqlSession second = begin("READ COMMITTED")) {
      first.update(booking("by_room", room, 10, 20));
      second.update("SET lock_timeout = 0");
      var waiting =
          CompletableFuture.runAsync(() -> second.update(booking("by_room", room, 15, 25)));
      while (sql.query("SELECT FROM pg_stat_activity WHERE pg_blocking_pids(pid) <> '{}'")
          .isEmpty()) {
        assertThat(waiting).isNotDone();
      }
      first.update("COMMIT");

      assertThatThrownBy(waiting::join).hasMessageContaining("violates exclusion constraint");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"by_room", "anywhere"})
  void manyBookAndCancelAtOnce(String table) {
    int room = ++rooms;
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      IntStream.range(0, 6)
          .mapToObj(i -> CompletableFuture.runAsync(() -> change(table, room, i), threads))
          .toList()
          .forEach(CompletableFuture::join);
    }
    requireApart(table, room);
  }

  private static void change(String table, int room, int seed) {
    RandomGenerator random = Randomness.seeded(seed);
    for (int i = 0; i < 25; i++) {
      try (SqlSession session = begin(ISOLATIONS.get(seed % 3))) {
        session.update("SET lock_timeout = '1s'");
        int from = random.nextInt(60);
        String at = "%s WHERE r @> %d".formatted(table, room * 100 + random.nextInt(60));
        if (attempt(session, random.nextBoolean() ? "SELECT" : "DELETE FROM " + at)) {
          attempt(session, booking(table, room, from, from + 1 + random.nextInt(12)));
        }
        attempt(session, "COMMIT");
      }
      requireApart(table, room);
    }
  }

  /// Groups on several shards are read at once, so that the parts of one do not follow each other.
  @Test
  void rivalsAreFoundHoweverManyLieBetweenThem() {
    String groups = " FROM generate_series(1, 6) g";
    sql.update(
        "CREATE TABLE tiles (g int, x int4range, y int4range, EXCLUDE USING gist (g WITH =, x WITH &&, y WITH &&))");
    sql.update(
        "INSERT INTO tiles SELECT g, int4range(i, i + 1), '[0,1)'"
            + groups
            + ", generate_series(1, 200) i");
    sql.update("INSERT INTO tiles SELECT g, '[0,900)', '[5,6)'" + groups);

    for (int rivalled = 1; rivalled <= 6; rivalled++) {
      String insert =
          "INSERT INTO tiles SELECT g, '[800,801)', int4range(5 + (g <> %d)::int, 9)"
              .formatted(rivalled);
      assertThatThrownBy(() -> sql.update(insert + groups))
          .hasMessageContaining("violates exclusion");
    }
  }

  /// The index is built beside the transaction then.
  @Test
  void aConstraintIsAddedToManyRowsOnlyIfItHolds() {
    sql.update(
        "CREATE TABLE many AS SELECT i % 3 AS room, int4range(i, i + 3 + (i = 5000)::int) AS r FROM generate_series(1, 6000) i");
    String add = "ALTER TABLE many ADD CONSTRAINT free EXCLUDE USING gist (room WITH =, r WITH &&)";

    assertThatThrownBy(() -> sql.update(add)).hasMessageContaining("could not create exclusion");
    sql.update("DELETE FROM many WHERE lower(r) = 5003");
    sql.update(add);

    assertThatThrownBy(() -> sql.update("INSERT INTO many VALUES (1, '[77,78)')"))
        .hasMessageContaining("violates exclusion");
    sql.query("SELECT bt_index_check('free')");
  }

  private static void requireApart(String table, int room) {
    assertThat(
            sql.query(
                "SELECT a.r FROM %s a JOIN %1$s b USING (room) WHERE room = %d AND a.r && b.r AND a.guest <> b.guest"
                    .formatted(table, room)))
        .isEmpty();
  }

  private static String booking(String table, int room, int from, int to) {
    return "INSERT INTO %s VALUES (%d, '[%d,%d)')"
        .formatted(table, room, room * 100 + from, room * 100 + to);
  }

  private static SqlSession begin(String isolation) {
    SqlSession session = sql.open();
    session.update("SET lock_timeout = 1");
    session.update("BEGIN ISOLATION LEVEL " + isolation);
    return session;
  }

  private static boolean attempt(SqlSession session, String statement) {
    try {
      session.update(statement);
      return true;
    } catch (SqlException e) {
      // The commit of a transaction that has failed names the first error as its cause.
      SqlException first = e.getCause() instanceof SqlException cause ? cause : e;
      assertThat(first.sqlState()).isIn("23P01", "40001", "55P03");
      return false;
    }
  }
}
