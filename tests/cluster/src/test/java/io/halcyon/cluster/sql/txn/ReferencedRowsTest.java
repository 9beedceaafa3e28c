package io.halcyon.cluster.sql.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.JdbcSession;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A serializable transaction refers to a row that another changes after its snapshot.
@Timeout(120)
class ReferencedRowsTest {
  private static final String SERIALIZABLE = "BEGIN ISOLATION LEVEL SERIALIZABLE; ";

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

  private JdbcSession first;
  private JdbcSession second;

  @BeforeAll
  static void createTables() throws SQLException {
    try (JdbcSession session = CLUSTER.session()) {
      session.ok(
          """
          CREATE TABLE tag (id int PRIMARY KEY, code text UNIQUE, name text);
          CREATE TABLE post (tag int REFERENCES tag, code text REFERENCES tag (code));
          INSERT INTO tag SELECT i, 'c' || i, 'old' FROM generate_series(1, 1000) i
          """);
    }
  }

  @BeforeEach
  void connect() throws SQLException {
    first = CLUSTER.session();
    second = CLUSTER.session();
    first.ok(
        """
        DELETE FROM post; DELETE FROM tag WHERE id <= 1; INSERT INTO tag VALUES (1, 'c1', 'old')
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
  @CsvSource(
      delimiter = '#',
      value = {
        "SELECT name FROM tag WHERE id = 1 # INSERT INTO post (tag) VALUES (1)",
        "SELECT name FROM tag WHERE code = 'c1' # INSERT INTO post (code) VALUES ('c1')",
        "SELECT min(name) FROM tag # INSERT INTO post (tag) VALUES (1)",
        "SELECT FROM tag WHERE id = 2 # INSERT INTO post (tag) VALUES (1); SELECT name FROM tag WHERE id = 1"
      })
  void itCommitsIfAnotherColumnHasChanged(String before, String after) {
    first.ok(SERIALIZABLE + before);
    second.ok("UPDATE tag SET name = 'new' WHERE id = 1");

    first.ok(after + "; COMMIT");

    assertThat(second.run("SELECT count(*) FROM post")).isEqualTo("1");
  }

  @Test
  void itFailsIfTheOtherTransactionHasReadWhatItWrites() {
    first.ok(SERIALIZABLE + "SELECT name FROM tag WHERE id = 1");
    second.ok(
        SERIALIZABLE
            + "UPDATE tag SET name = 'unused' WHERE id = 1 AND NOT EXISTS (TABLE post); COMMIT");

    assertThat(first.run("INSERT INTO post (tag) VALUES (1); COMMIT")).isEqualTo("!40001");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '#',
      value = {
        "1 # DELETE FROM tag WHERE id = 1",
        "1 # UPDATE tag SET id = -1 WHERE id = 1",
        "0 # INSERT INTO tag VALUES (0)"
      })
  void itFailsIfTheKeyThatItHasReadHasGoneOrCome(int id, String change) {
    first.ok(SERIALIZABLE + "SELECT name FROM tag WHERE id = " + id);
    second.ok(change);

    assertThat(first.run("INSERT INTO post (tag) VALUES (" + id + "); COMMIT")).isEqualTo("!40001");
    assertThat(second.run("TABLE post")).isEmpty();
  }
}
