package io.halcyon.cluster.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlSession;
import io.halcyon.cluster.TestCluster;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// A parent goes while a child comes: whatever the isolations and the order, no orphan is left.
@Timeout(120)
@Tag("release")
class ConcurrentForeignKeysTest {
  private static final List<String> ISOLATIONS =
      List.of("SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED");

  /// Of the one who removes: its snapshot, the statement, its commit. In small letters the child's.
  private static final List<String> ORDERS = List.of("SicDC", "DicC", "iDCc", "iDcC");

  @RegisterExtension
  static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables().withGrpc();

  private static SqlClient sql;
  private static int parents;

  @BeforeAll
  static void setUp() throws Exception {
    sql = CLUSTER.sql();
    sql.update(
        """
        CREATE TABLE parent (id int PRIMARY KEY, name int);
        CREATE TABLE plain (parent int REFERENCES parent);
        CREATE TABLE cascading (parent int REFERENCES parent ON DELETE CASCADE);
        INSERT INTO parent SELECT i, i FROM generate_series(0, 500) i
        """);
  }

  static Stream<Arguments> isolations() {
    return ISOLATIONS.stream()
        .flatMap(one -> ISOLATIONS.stream().map(other -> Arguments.of(one, other)));
  }

  @ParameterizedTest
  @MethodSource("isolations")
  void noOrphanIsLeft(String ofRemover, String ofInserter) {
    for (String order : ORDERS) {
      for (String child : List.of("plain", "cascading")) {
        for (String by : List.of("id", "name")) {
          int parent = ++parents;
          try (SqlSession remover = begin(ofRemover);
              SqlSession inserter = begin(ofInserter)) {
            for (int i = 0; i < order.length(); i++) {
              switch (order.charAt(i)) {
                case 'S' -> attempt(remover, "SELECT * FROM parent WHERE id = 0");
                case 'D' -> attempt(remover, "DELETE FROM parent WHERE " + by + " = " + parent);
                case 'C' -> attempt(remover, "COMMIT");
                case 'i' -> attempt(inserter, "INSERT INTO " + child + " VALUES (" + parent + ")");
                default -> attempt(inserter, "COMMIT");
              }
            }
          }
          assertThat(
                  sql.query(
                      "SELECT * FROM " + child + " WHERE parent NOT IN (SELECT id FROM parent)"))
              .as("orphans in %s after %s by %s", child, order, by)
              .isEmpty();
        }
      }
    }
  }

  private static SqlSession begin(String isolation) {
    SqlSession session = sql.open();
    session.update("SET lock_timeout = 1");
    session.update("BEGIN ISOLATION LEVEL " + isolation);
    return session;
  }

  private static void attempt(SqlSession session, String statement) {
    try {
      session.update(statement);
    } catch (SqlException e) {
      // The commit of a transaction that has failed names the first error as its cause.
      SqlException first = e.getCause() instanceof SqlException cause ? cause : e;
      assertThat(first.sqlState()).isIn("23503", "40001", "55P03");
    }
  }
}
