package io.halcyon.integration.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.testkit.Jdbc;
import io.halcyon.testkit.SharedCluster;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.PGConnection;

/// What a session knows of its connection, and tells its client, over both protocols.
class ConnectionFunctionsIT {
  @RegisterExtension static final SharedCluster CLUSTER = SharedCluster.ofNodes(1);

  private static final String ENDS =
      """
      select concat_ws(' ', inet_client_addr(), inet_client_port() not in (0, inet_server_port()),
        host(inet_server_addr()) || ':' || inet_server_port())\
      """;

  @Test
  void bothEndsAreKnown() throws SQLException {
    try (Connection connection = CLUSTER.connect()) {
      assertThat(Jdbc.rows(connection, ENDS))
          .containsExactly("127.0.0.1 t " + CLUSTER.routerPostgresAddress());
    }
    assertThat(CLUSTER.sql().query(ENDS).getFirst().getString(0))
        .isEqualTo("127.0.0.1 t " + CLUSTER.routerAddress());
  }

  @Test
  void aTriggerSeesTheTextOfEachExecutionOfABatch() throws SQLException {
    CLUSTER
        .sql()
        .update(
            """
            create table items (id int primary key);
            create table trail (query text, client inet);
            create function audit() returns trigger language plpgsql as
              $$ begin insert into trail values (current_query(), inet_client_addr()); return null; end $$;
            create trigger audit after insert on items for each row execute function audit()
            """);
    try (Connection connection = CLUSTER.connect();
        PreparedStatement insert = connection.prepareStatement("insert into items values (?)")) {
      for (int id = 0; id < 5; id++) {
        insert.setInt(1, id);
        insert.addBatch();
      }
      insert.executeBatch();
      CLUSTER.sql().update("insert into items values ($1 + 0)", 9);

      assertThat(
              Jdbc.rows(
                  connection,
                  "select concat_ws(' ', query, client, count(*)) from trail group by query, client"))
          .containsExactlyInAnyOrder(
              "insert into items values ($1) 127.0.0.1 5",
              "insert into items values ($1 + 0) 127.0.0.1 1");
    }
  }

  @Test
  void theClientIsToldWhetherItsRoleIsASuperuser() throws SQLException {
    String role = CLUSTER.database() + "_clerk";
    CLUSTER.sql().update("create role " + role + " login");
    try (Connection connection = CLUSTER.connect();
        Connection plain = DriverManager.getConnection(CLUSTER.jdbcUrl(role))) {
      PGConnection reported = connection.unwrap(PGConnection.class);
      assertThat(reported.getParameterStatus("is_superuser")).isEqualTo("on");
      assertThat(plain.unwrap(PGConnection.class).getParameterStatus("is_superuser"))
          .isEqualTo("off");

      Jdbc.rows(connection, "select set_config('role', '" + role + "', false)");
      assertThat(reported.getParameterStatus("is_superuser")).isEqualTo("off");
    } finally {
      CLUSTER.sql().update("drop role " + role);
    }
  }
}
