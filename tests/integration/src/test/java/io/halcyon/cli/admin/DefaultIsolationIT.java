package io.halcyon.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cli.Run;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlSession;
import io.halcyon.client.TransactionOptions;
import io.halcyon.core.testing.Eventually;
import io.halcyon.router.ListenConfig;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import io.halcyon.router.sql.DefaultIsolation;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.HalcyonTest;
import io.halcyon.testkit.Jdbc;
import io.halcyon.testkit.JdbcSession;
import io.halcyon.testkit.WithDefaultIsolation;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A cluster whose routers default to READ COMMITTED.
@HalcyonTest(nodes = 1)
@WithDefaultIsolation(DefaultIsolation.READ_COMMITTED)
class DefaultIsolationIT {
  private static final String SETTING = "router.sql.default-isolation";
  private static final String SHOW = "show transaction_isolation";
  private static final String LEVEL =
      """
      select current_setting('transaction_isolation'), setting, reset_val, source
      from pg_settings where name = 'default_transaction_isolation'
      """;

  private final EmbeddedCluster cluster;
  private final SqlClient sql;

  DefaultIsolationIT(EmbeddedCluster cluster) {
    this.cluster = cluster;
    this.sql = cluster.client().sql();
  }

  private String url(String database, String user) {
    return Jdbc.databaseUrl(cluster.routerPostgresAddress(), database, "user=" + user);
  }

  private static void assertLevel(String url, String level, String source) throws SQLException {
    String expected = String.join("|", level, level, level, source);
    try (JdbcSession session = new JdbcSession(url)) {
      assertThat(session.run(LEVEL)).isEqualTo(expected);
      for (String reset :
          List.of("reset default_transaction_isolation", "reset all", "discard all")) {
        session.ok("set default_transaction_isolation = 'read uncommitted'");
        assertThat(session.run(LEVEL)).endsWith("|read uncommitted|" + level + "|session");
        session.ok(reset);
        assertThat(session.run(LEVEL)).as(reset).isEqualTo(expected);
      }
    }
  }

  @Test
  void eachSourceOverridesThoseBeforeIt() throws SQLException {
    sql.update("create database shop");
    sql.update("create role clerk login");
    String url = url("shop", "clerk");
    String set = " set default_transaction_isolation = ";
    assertLevel(url, "read committed", "configuration file");

    try (JdbcSession open = new JdbcSession(url)) {
      try {
        sql.update("alter system" + set + "serializable");
        assertThat(open.run(SHOW)).isEqualTo("serializable");
        assertLevel(url, "serializable", "configuration file");

        sql.update("alter database shop" + set + "'repeatable read'");
        assertLevel(url, "repeatable read", "database");
      } finally {
        sql.update("alter system reset default_transaction_isolation");
      }
      assertThat(open.run(SHOW)).isEqualTo("read committed");
    }

    sql.update("alter role clerk" + set + "serializable");
    assertLevel(url, "serializable", "user");
    sql.update("alter role clerk in database shop" + set + "'repeatable read'");
    assertLevel(url, "repeatable read", "database user");
    assertLevel(
        url + "&options=-c%20default_transaction_isolation=serializable", "serializable", "client");
  }

  @Test
  void aPooledGrpcSessionStartsAtTheDefaultEachTime() {
    sql.update("create table pooled (id int primary key, n int); insert into pooled values (1, 0)");
    sql.update("set default_transaction_isolation = serializable");

    long seen =
        sql.transact(session -> {
          assertThat(session.query(SHOW).getFirst().getString(0)).isEqualTo("read committed");
          assertThat(session.query("table pooled")).hasSize(1);
          sql.update("update pooled set n = 1");
          return session.query("select n from pooled").getFirst().getLong(0);
        });

    assertThat(seen).isOne();
    SqlClient strict =
        sql.with(SqlOptions.DEFAULT.with("default_transaction_isolation", "serializable"));
    assertThat(strict.query(SHOW).getFirst().getString(0)).isEqualTo("serializable");
  }

  @Test
  void keyValueTransactionsKeepTheirSnapshot() {
    cluster.client().put("k", "old");
    try (var txn = cluster.client().begin(TransactionOptions.DEFAULT)) {
      assertThat(txn.get("other")).isEmpty();
      cluster.client().put("k", "new");
      assertThat(txn.get("k").orElseThrow().text()).isEqualTo("old");
    }
  }

  @Test
  void failuresAtAStricterLevelNameTheSettingAndReachDoctor() throws SQLException {
    sql.update(
        "create table counter (id int primary key, n int); insert into counter values (1, 0)");
    String increment = "update counter set n = n + 1 where id = 1";
    assertThat(doctor()).doesNotContain("40001");

    try (SqlSession grpc = sql.open();
        Connection connection = Jdbc.connect(cluster);
        Statement jdbc = connection.createStatement()) {
      for (int i = 0; i < 5; i++) {
        String begin = i % 2 == 0 ? "serializable" : "repeatable read";
        String read = "begin isolation level " + begin + "; select n from counter where id = 1";
        grpc.update(read);
        jdbc.execute(read);
        sql.update(increment);

        assertThatThrownBy(() -> grpc.update(increment + "; commit"))
            .isInstanceOfSatisfying(
                SqlException.class, e -> assertThat(e.hint().orElseThrow()).contains(SETTING));
        grpc.update("rollback");
        assertThatThrownBy(() -> jdbc.execute(increment + "; commit"))
            .hasFieldOrPropertyWithValue("SQLState", "40001")
            .hasMessageContaining(SETTING);
        jdbc.execute("rollback");
      }
    }

    assertThat(doctor()).contains("10 serialization failures (40001)", SETTING);
  }

  @Test
  void doctorNamesRoutersThatDisagree() throws Exception {
    try (Router other =
        Router.start(
            RouterConfig.DEFAULT
                .withContacts(List.of("127.0.0.1:" + cluster.ports().nodes().getFirst().rpc()))
                .withListen(new ListenConfig("127.0.0.1", 0, 0, 0)))) {
      // The new router registers with a node in the background.
      String out =
          Eventually.matches("the finding", () -> doctor(), text -> text.contains("disagree"));

      assertThat(out)
          .contains(
              "read committed at " + cluster.routerAddress(),
              "serializable at " + other.grpcAddress());
    }
  }

  private String doctor() {
    return Run.halcyon(List.of("doctor", "--router=" + cluster.routerAddress())).out();
  }
}
