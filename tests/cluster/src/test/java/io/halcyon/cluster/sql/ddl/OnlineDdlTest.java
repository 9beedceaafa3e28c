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
import org.junit.jupiter.params.provider.ValueSource;

/// DDL that concerns only a table's writers lets its readers continue.
@Timeout(120)
@Tag("slow")
class OnlineDdlTest {
  private static final String READ =
      "BEGIN ISOLATION LEVEL READ COMMITTED; TABLE parent; TABLE child; TABLE part";
  private static final String TRIGGER =
      "CREATE TRIGGER t BEFORE INSERT ON child FOR EACH ROW EXECUTE FUNCTION doubled()";

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).spreadTables();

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
        CREATE TABLE parent (id int PRIMARY KEY);
        CREATE TABLE child (id int PRIMARY KEY, parent int, n int);
        CREATE TABLE part (id int PRIMARY KEY) PARTITION BY RANGE (id);
        CREATE TABLE part_rest PARTITION OF part DEFAULT;
        CREATE TABLE log (n int);
        INSERT INTO parent VALUES (1);
        INSERT INTO child VALUES (1, 1, 1);
        ALTER TABLE child ADD CONSTRAINT positive CHECK (n > 0) NOT VALID;
        CREATE FUNCTION doubled() RETURNS trigger LANGUAGE plpgsql
          AS 'BEGIN new.n = 2 * new.n; RETURN new; END';
        SET lock_timeout = '20s'
        """
            .formatted(schema));
  }

  @AfterEach
  void disconnect() throws SQLException {
    changer.close();
    user.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED"})
  void aReaderIsNeitherWaitedForNorAborted(String isolation) {
    user.ok(READ.replace("READ COMMITTED", isolation) + "; INSERT INTO log VALUES (1)");

    changer.ok("ALTER TABLE child VALIDATE CONSTRAINT positive");
    changer.ok(
        "ALTER TABLE child ADD CONSTRAINT fk FOREIGN KEY (parent) REFERENCES parent NOT VALID");
    changer.ok("ALTER TABLE child VALIDATE CONSTRAINT fk");
    changer.ok("ALTER TABLE part ADD FOREIGN KEY (id) REFERENCES parent");
    changer.ok("CREATE TABLE other (parent int REFERENCES parent)");
    changer.ok(TRIGGER);
    changer.ok("ALTER TABLE child DISABLE TRIGGER ALL");
    changer.ok("ALTER TABLE child ALTER n SET STATISTICS 50, SET (fillfactor = 70)");
    changer.ok("CREATE INDEX child_n ON child (n)");
    changer.ok("CREATE INDEX ON part ((-id))");
    changer.ok("ALTER INDEX child_pkey RENAME TO child_key");
    changer.ok("CREATE PUBLICATION p%d FOR TABLE child".formatted(schemas));
    // The reader cannot commit at its snapshot after this.
    changer.ok("TABLE log");

    assertThat(user.run("TABLE child")).isEqualTo("1|1|1");
    user.ok("COMMIT");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ALTER TABLE child ADD FOREIGN KEY (parent) REFERENCES parent NOT VALID | INSERT INTO child VALUES (2, 9, 2)             | !23503
          ALTER TABLE child ADD FOREIGN KEY (parent) REFERENCES parent           | DELETE FROM parent                             | !23503
          CREATE TABLE other (p int REFERENCES parent); INSERT INTO other VALUES (1) | DELETE FROM parent                         | !23503
          CREATE UNIQUE INDEX ON child (n)                                       | INSERT INTO child VALUES (2, 1, 1)             | !23505
          CREATE TRIGGER t BEFORE INSERT ON child FOR EACH ROW EXECUTE FUNCTION doubled() | INSERT INTO child VALUES (2, 1, 2) RETURNING n | 4
          """)
  void aReaderThatWritesAfterwardsObeysTheChange(String change, String write, String result) {
    user.ok(READ);
    changer.ok(change);

    assertThat(user.run(write)).isEqualTo(result);
  }

  @Test
  void anUncommittedTriggerBlocksWritersButNotReaders() throws Exception {
    changer.ok("BEGIN; " + TRIGGER);
    user.ok(READ);

    CompletableFuture<String> waiting =
        user.startWaiting("INSERT INTO child VALUES (2, 1, 2) RETURNING n");
    changer.ok("COMMIT");

    assertThat(waiting.get()).isEqualTo("4");
    user.ok("COMMIT");
  }

  @Test
  void otherChangesStillWaitForReaders() {
    changer.ok(TRIGGER + "; SET lock_timeout = 1");
    user.ok(READ);

    assertThat(changer.run("ALTER TABLE child VALIDATE CONSTRAINT positive, ADD x int"))
        .isEqualTo("!55P03");
    assertThat(changer.run("ALTER TABLE child ADD CHECK (n < 9) NOT VALID")).isEqualTo("!55P03");
    assertThat(changer.run("DROP TRIGGER t ON child")).isEqualTo("!55P03");
  }
}
