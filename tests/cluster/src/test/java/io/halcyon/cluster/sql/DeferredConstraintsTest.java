package io.halcyon.cluster.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlSession;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.testing.SeededTest;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Transactions of any isolation that share unique values for a while never commit one twice, in
/// whatever order their statements come (docs/internals/sql-execution.md#constraints).
@Tag("slow")
@Timeout(120)
class DeferredConstraintsTest {
  private static final List<String> ISOLATIONS =
      List.of("SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED");
  private static final int IDS = 6;
  private static final int VALUES = 4;

  @RegisterExtension
  static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables().withGrpc();

  private static SqlClient sql;

  @BeforeAll
  static void setUp() throws Exception {
    sql = CLUSTER.sql();
    sql.update(
        "CREATE TABLE seat (id int PRIMARY KEY, v int CONSTRAINT once UNIQUE INITIALLY DEFERRED)");
  }

  private static String statement(RandomGenerator random) {
    int id = random.nextInt(IDS);
    int value = random.nextInt(VALUES);
    return switch (random.nextInt(8)) {
      case 0, 1 -> "INSERT INTO seat VALUES (%d, %d)".formatted(id, value);
      case 2, 3 -> "UPDATE seat SET v = %d WHERE id = %d".formatted(value, id);
      case 4 -> "DELETE FROM seat WHERE id = " + id;
      case 5 ->
          "DELETE FROM seat a USING seat b WHERE a.v = b.v AND a.id %s b.id"
              .formatted(random.nextBoolean() ? "<" : ">");
      case 6 -> "UPDATE seat SET v = (v + 1) %% %d WHERE v = %d".formatted(VALUES, value);
      default -> "DELETE FROM seat WHERE v = " + value;
    };
  }

  @SeededTest(runs = 2)
  void noValueIsCommittedTwiceAndNoEntryIsLost(RandomGenerator random) {
    try (SqlSession one = sql.open();
        SqlSession other = sql.open()) {
      List<SqlSession> both = List.of(one, other);
      both.forEach(session -> session.update("SET lock_timeout = 1"));
      for (int round = 0; round < 60; round++) {
        List<String> story = new ArrayList<>(List.of(sql.query("TABLE seat").toString()));
        both.forEach(session ->
            attempt(
                session,
                "BEGIN ISOLATION LEVEL " + ISOLATIONS.get(random.nextInt(ISOLATIONS.size())),
                story));
        for (int step = 0; step < 4; step++) {
          attempt(both.get(random.nextInt(2)), statement(random), story);
        }
        attempt(one, "COMMIT", story);
        for (int step = random.nextInt(3); step > 0; step--) {
          attempt(other, statement(random), story);
        }
        attempt(other, "COMMIT", story);
        assertThat(sql.query("SELECT FROM seat GROUP BY v + 0 HAVING count(*) > 1"))
            .as("after %s", story)
            .isEmpty();
        assertThatCode(() -> sql.query("SELECT bt_index_check('once')"))
            .as("after %s", story)
            .doesNotThrowAnyException();
      }
    }
  }

  private static void attempt(SqlSession session, String statement, List<String> story) {
    story.add("%n%x: %s".formatted(System.identityHashCode(session), statement));
    try {
      session.update(statement);
    } catch (SqlException e) {
      story.add(e.sqlState());
      assertThat(e.sqlState()).isIn("23505", "40001", "55P03", "25P02");
    }
  }
}
