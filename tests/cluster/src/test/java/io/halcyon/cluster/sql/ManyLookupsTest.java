package io.halcyon.cluster.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlSession;
import io.halcyon.cluster.TestCluster;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Tests batched lookups of many values in a non-unique index, on real shards.
@Timeout(120)
@Tag("release")
class ManyLookupsTest {
  private static final String JOINED =
      "SELECT count(*) || ' ' || sum(o.total) FROM users u JOIN orders o ON o.user_id = u.id"
          + " WHERE u.id <= 300";
  private static final String NEWEST =
      "SELECT string_agg(x.id::text, ' ' ORDER BY u.id, x.id) FROM users u, LATERAL (SELECT o.id"
          + " FROM orders o WHERE o.user_id = u.id ORDER BY o.created DESC LIMIT 2) x"
          + " WHERE u.id <= 2";

  @RegisterExtension
  static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables().withGrpc();

  private static SqlClient sql;

  @BeforeAll
  static void setUp() throws Exception {
    sql = CLUSTER.sql();
    sql.update("CREATE TABLE users (id int PRIMARY KEY)");
    sql.update("INSERT INTO users SELECT i FROM generate_series(1, 1000) i");
    sql.update("CREATE TABLE orders (id int PRIMARY KEY, user_id int, created int, total int)");
    // Ten orders for each user. The first user's newest orders are 9001 and 8001.
    sql.update(
        "INSERT INTO orders SELECT i, (i - 1) % 1000 + 1, i, 1 FROM generate_series(1, 10000) i");
    sql.update("CREATE INDEX orders_user ON orders (user_id, created)");
    sql.update("ANALYZE users");
    sql.update("ANALYZE orders");
  }

  private static @Nullable String ask(SqlSession session, String query) {
    return session.query(query).getFirst().getString(0);
  }

  @Test
  void theyAreFoundUnderTheTransactionsOwnWrites() {
    try (SqlSession session = sql.open()) {
      assertThat(ask(session, JOINED)).isEqualTo("3000 3000");
      assertThat(ask(session, NEWEST)).isEqualTo("8001 9001 8002 9002");
      session.update("BEGIN");
      session.update("DELETE FROM orders WHERE id IN (9001, 9002, 8002)");
      session.update("INSERT INTO orders VALUES (20000, 1, 20000, 50)");
      assertThat(ask(session, JOINED)).isEqualTo("2998 3047");
      assertThat(ask(session, NEWEST)).isEqualTo("8001 20000 6002 7002");
      session.update("ROLLBACK");
      assertThat(ask(session, JOINED)).isEqualTo("3000 3000");
    }
  }

  @Test
  void whatWasReadMustNotChangeBeforeASerializableCommit() {
    try (SqlSession session = sql.open()) {
      session.update("BEGIN ISOLATION LEVEL SERIALIZABLE");
      session.query(JOINED);
      session.update("INSERT INTO users VALUES (5001)");
      sql.update("INSERT INTO orders VALUES (30001, 299, 0, 0)");
      // This read of the absent user pushes the commit timestamp above it.
      assertThat(sql.query("SELECT id FROM users WHERE id = 5001")).isEmpty();
      assertThatThrownBy(() -> session.update("COMMIT"))
          .isInstanceOfSatisfying(
              SqlException.class, e -> assertThat(e.sqlState()).isEqualTo("40001"));
    } finally {
      sql.update("DELETE FROM orders WHERE id = 30001");
    }
  }

  @Test
  void eachStatementOfReadCommittedSeesWhatIsCommitted() {
    try (SqlSession session = sql.open()) {
      session.update("BEGIN ISOLATION LEVEL READ COMMITTED");
      assertThat(ask(session, JOINED)).isEqualTo("3000 3000");
      sql.update("INSERT INTO orders VALUES (30002, 299, 0, 7)");
      assertThat(ask(session, JOINED)).isEqualTo("3001 3007");
      session.update("INSERT INTO users VALUES (5002)");
      session.update("COMMIT");
    } finally {
      sql.update("DELETE FROM orders WHERE id = 30002");
    }
  }
}
