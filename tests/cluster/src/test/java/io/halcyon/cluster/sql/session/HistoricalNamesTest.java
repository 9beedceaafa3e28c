package io.halcyon.cluster.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.SqlClient;
import io.halcyon.cluster.TestCluster;
import io.halcyon.testkit.Jdbc;
import io.halcyon.testkit.Moments;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `SELECT … AS OF SYSTEM TIME` names the tables and columns of that time.
@Tag("slow")
class HistoricalNamesTest {
  @RegisterExtension static final TestCluster CLUSTER = TestCluster.ofShards(1).withGrpc();

  private static String asOf;

  @BeforeAll
  static void dropWhatThePastHas() throws SQLException {
    SqlClient sql = CLUSTER.sql();
    sql.update(
        """
        create table narrowed (id int primary key, note text);
        create table dropped (id int primary key, note text);
        insert into narrowed values (1, 'kept');
        insert into dropped values (1, 'kept')
        """);
    asOf = asOfNow();
    sql.update("alter table narrowed drop note; drop table dropped");
  }

  private static String asOfNow() throws SQLException {
    try (Connection connection = CLUSTER.connect()) {
      return " as of system time '%s'".formatted(Moments.betweenCommits(connection));
    }
  }

  @Test
  void aPreparedStatementStillNeedsTodaysPrivileges() throws SQLException {
    String role = "reader";
    SqlClient sql = CLUSTER.sql();
    sql.update(
        "create table notes (id int); create role " + role + "; grant select on notes to " + role);
    String query = "select id from notes" + asOfNow();
    try (Connection connection = CLUSTER.connect("prepareThreshold=1");
        PreparedStatement select = connection.prepareStatement(query)) {
      Jdbc.run(connection, "set role " + role);
      assertThat(Jdbc.rows(select.executeQuery(), ",")).isEmpty();

      sql.update("revoke select on notes from " + role);

      Jdbc.failsWith("42501", select::executeQuery);
    } finally {
      sql.update("drop table notes; drop role " + role);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"narrowed", "dropped"})
  void inASimpleQuery(String table) throws SQLException {
    try (Connection connection = CLUSTER.connect("preferQueryMode=simple")) {
      assertThat(Jdbc.rows(connection, "select note from " + table + asOf)).containsExactly("kept");
      assertThat(Jdbc.rows(connection, "select current_setting('transaction_read_only')"))
          .containsExactly("off");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"narrowed", "dropped"})
  void inAPreparedStatement(String table) throws SQLException {
    try (Connection connection = CLUSTER.connect("prepareThreshold=1");
        PreparedStatement select =
            connection.prepareStatement("select * from " + table + asOf + " where id = ?")) {
      for (int i = 0; i < 3; i++) {
        select.setInt(1, 1);
        assertThat(Jdbc.rows(select.executeQuery(), ",")).containsExactly("1,kept");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"narrowed", "dropped"})
  void overGrpc(String table) {
    for (int i = 0; i < 2; i++) {
      assertThat(CLUSTER.sql().query("select note from " + table + asOf + " where id = $1", 1))
          .extracting(row -> row.getString(0))
          .containsExactly("kept");
    }
  }
}
