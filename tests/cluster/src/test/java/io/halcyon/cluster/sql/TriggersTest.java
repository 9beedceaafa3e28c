package io.halcyon.cluster.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlSession;
import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.Jdbc;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// What triggers write is part of their statement's transaction, on whichever shards it is.
@Timeout(120)
class TriggersTest {
  private static final List<String> ISOLATIONS =
      List.of("SERIALIZABLE", "REPEATABLE READ", "READ COMMITTED");

  /// Of the one: its snapshot, its change, its commit. In small letters the other's.
  private static final List<String> ORDERS = List.of("SucUC", "UuCc", "UucC", "SsUCuc");

  private static final List<String> CHANGES =
      List.of(
          "UPDATE account SET balance = balance + 1 WHERE id = 1",
          "UPDATE account SET balance = balance + 1 WHERE balance >= 0",
          "INSERT INTO account VALUES (2, 0) ON CONFLICT (id) DO UPDATE SET balance = account.balance + 1",
          "SELECT pay(3)");

  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(3).withGrpc();

  private static SqlClient sql;

  @BeforeAll
  static void setUp() throws Exception {
    sql = CLUSTER.sql();
    sql.update(
        """
        CREATE TABLE account (id int PRIMARY KEY, balance int, version int DEFAULT 0);
        CREATE TABLE total (id int PRIMARY KEY, sum int);
        CREATE TABLE history (account int);
        INSERT INTO account VALUES (1, 0), (2, 0), (3, 0);
        INSERT INTO total VALUES (1, 0);
        CREATE FUNCTION pay(int) RETURNS void LANGUAGE sql
          AS 'UPDATE account SET balance = balance + 1 WHERE id = $1';
        CREATE FUNCTION number() RETURNS trigger LANGUAGE plpgsql
          AS 'BEGIN NEW.version := OLD.version + 1; RETURN NEW; END';
        CREATE FUNCTION book() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          INSERT INTO history VALUES (NEW.id);
          UPDATE total SET sum = sum + NEW.balance - OLD.balance WHERE id = 1;
          RETURN NULL;
        END $$;
        CREATE TRIGGER number BEFORE UPDATE ON account FOR EACH ROW EXECUTE FUNCTION number();
        CREATE TRIGGER book AFTER UPDATE ON account FOR EACH ROW EXECUTE FUNCTION book()
        """);
  }

  static Stream<Arguments> isolations() {
    return ISOLATIONS.stream()
        .flatMap(one -> ISOLATIONS.stream().map(other -> Arguments.of(one, other)));
  }

  @ParameterizedTest
  @MethodSource("isolations")
  @Tag("release")
  void noChangeIsLostOrBookedTwice(String ofOne, String ofOther) {
    for (String order : ORDERS) {
      for (String change : CHANGES) {
        try (SqlSession one = begin(ofOne);
            SqlSession other = begin(ofOther)) {
          for (int i = 0; i < order.length(); i++) {
            SqlSession who = Character.isUpperCase(order.charAt(i)) ? one : other;
            switch (Character.toUpperCase(order.charAt(i))) {
              case 'S' ->
                  attempt(who, "SELECT * FROM history WHERE false UNION SELECT id FROM total");
              case 'U' -> attempt(who, change);
              default -> attempt(who, "COMMIT");
            }
          }
        }
        assertThat(
                sql.query(
                    """
                    SELECT FROM account HAVING bool_and(balance = version) AND sum(balance) > 0
                      AND sum(balance) = (SELECT sum FROM total)
                      AND sum(balance) = (SELECT count(*) FROM history)
                    """))
            .as("after %s of %s", order, change)
            .hasSize(1);
      }
    }
  }

  @Test
  void aPreparedStatementFiresALaterTriggerAndItsReplacedFunction() {
    sql.update("CREATE TABLE late (n int)");
    String function =
        "CREATE OR REPLACE FUNCTION late() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.n := %d; RETURN NEW; END'";
    try (SqlSession session = sql.open()) {
      session.update("PREPARE add AS INSERT INTO late VALUES (0); EXECUTE add");
      sql.update(function.formatted(1));
      sql.update("CREATE TRIGGER late BEFORE INSERT ON late FOR EACH ROW EXECUTE FUNCTION late()");
      session.update("EXECUTE add");
      sql.update(function.formatted(2));
      session.update("EXECUTE add");
    }
    assertThat(sql.query("SELECT DISTINCT n FROM late")).hasSize(3);
  }

  @Test
  void aDriverReadsTheCursorThatAFunctionReturns() throws SQLException {
    sql.update(
        """
        CREATE TABLE many AS SELECT generate_series(1, 3000) AS n;
        CREATE FUNCTION above(low int) RETURNS refcursor LANGUAGE plpgsql AS $$ DECLARE c refcursor; BEGIN
          OPEN c FOR SELECT n FROM many WHERE n > low;
          DELETE FROM many;
          RETURN c;
        END $$
        """);
    String url = CLUSTER.jdbcUrl("halcyon");
    try (Connection connection = DriverManager.getConnection(url);
        CallableStatement call = connection.prepareCall("{? = call above(?)}")) {
      connection.setAutoCommit(false);
      call.registerOutParameter(1, Types.REF_CURSOR);
      for (int low = 0; low < 7; low++) {
        call.setInt(2, low);
        call.execute();
        int count = 0;
        for (ResultSet rows = (ResultSet) call.getObject(1); rows.next(); ) {
          count++;
        }
        assertThat(count).isEqualTo(3_000 - low);
        connection.rollback();
      }
    }
  }

  @Test
  @Tag("release")
  void triggersOfAViewLoseNoUpdate() {
    sql.update(
        """
        CREATE TABLE halves_a (id int PRIMARY KEY, n int); CREATE TABLE halves_b (id int PRIMARY KEY, n int);
        INSERT INTO halves_a VALUES (1, 0); INSERT INTO halves_b VALUES (1, 0);
        CREATE VIEW wholes AS SELECT id, a.n AS a, b.n AS b FROM halves_a a JOIN halves_b b USING (id);
        CREATE FUNCTION split() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
          UPDATE halves_a SET n = NEW.a WHERE id = OLD.id; UPDATE halves_b SET n = NEW.b WHERE id = OLD.id; RETURN NEW;
        END $$;
        CREATE TRIGGER split INSTEAD OF UPDATE ON wholes FOR EACH ROW EXECUTE FUNCTION split()
        """);
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 12; i++) {
        threads.execute(() ->
            sql.transact(session -> session.update("UPDATE wholes SET a = a + 1, b = b - 1")));
      }
    }
    assertThat(sql.query("SELECT concat(a, b) FROM wholes").getFirst().getString(0))
        .isEqualTo("12-12");
  }

  @Test
  void proceduresAreCalledWithParametersByBothProtocols() throws SQLException {
    sql.update(
        """
        CREATE TABLE kept (n int);
        CREATE PROCEDURE keep(n int, INOUT word text, OUT kept bigint) LANGUAGE plpgsql AS $$ BEGIN
          INSERT INTO kept VALUES (n);
          COMMIT;
          word := upper(word);
          kept := count(*) / keep.n FROM kept;
        END $$
        """);
    assertThat(sql.query("CALL keep($1, $2, NULL)", 1, "a").getFirst().getString("word"))
        .isEqualTo("A");
    String url = CLUSTER.jdbcUrl("halcyon") + "&escapeSyntaxCallMode=call";
    try (Connection connection = DriverManager.getConnection(url);
        CallableStatement call = connection.prepareCall("{call keep(?, ?, ?)}")) {
      call.setString(2, "b");
      call.registerOutParameter(2, Types.VARCHAR);
      call.registerOutParameter(3, Types.BIGINT);
      // From the fifth time on it is prepared by name, and answered in binary.
      for (int i = 2; i < 9; i++) {
        call.setInt(1, 1);
        call.execute();
        assertThat(call.getString(2) + call.getLong(3)).isEqualTo("B" + i);
      }
      call.setInt(1, 0);
      Jdbc.failsWith("22012", call::execute);
      connection.setAutoCommit(false);
      Jdbc.failsWith("2D000", call::execute);
    }
    assertThat(sql.query("TABLE kept")).hasSize(9);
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
      assertThat(e.sqlState()).isIn("40001", "55P03", "25P02");
    }
  }
}
