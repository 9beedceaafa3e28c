package io.halcyon.integration.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.integration.Eventually;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A subscription in a cluster applies each transaction once, whatever is lost meanwhile.
@Tag("environment")
class SubscriptionFailoverIT {
  private static final String TABLES =
      "create table counter (id int primary key, n int); create table history (n int)";
  private static final String STATE =
      "select (select sum(n) from counter) || ' ' || (select count(*) from history)";

  @Test
  void survivesTheLossOfItsRouterItsNodeAndItsSource(@TempDir Path directory) throws IOException {
    try (PrivatePostgres source = PrivatePostgres.start(PrivatePostgres.Version.V15);
        EmbeddedCluster cluster = Halcyon.cluster(3).directory(directory).start()) {
      source.execute(
          "postgres",
          TABLES,
          "insert into counter select i, 0 from generate_series(1, 110000) i",
          "create publication p for all tables; create role reader superuser login password 'secret'");
      var _ = run(cluster, TABLES);
      var _ =
          run(
              cluster,
              "create subscription s connection 'postgresql://reader:secret@127.0.0.1:%d/postgres' publication p"
                  .formatted(source.port()));
      write(source);
      awaitState(cluster, "500 500");

      write(source);
      cluster.stopRouter();
      cluster.startRouter();
      write(source);
      cluster.node(1).kill();
      source.kill();
      source.restart();
      write(source);
      awaitState(cluster, "2000 2000");

      String end = source.query("postgres", "select pg_current_wal_lsn()").getFirst();
      String confirmed =
          "select confirmed_flush_lsn >= '%s' from pg_replication_slots".formatted(end);
      Eventually.holds(
          "the slot advances", () -> source.query("postgres", confirmed).equals(List.of("t")));
      assertThat(run(cluster, STATE)).isEqualTo("2000 2000");
      var _ = run(cluster, "drop subscription s");
      assertThat(source.query("postgres", confirmed)).isEmpty();
    }
  }

  private static void write(PrivatePostgres source) {
    source.execute(
        "postgres",
        """
        do $$ begin for i in 1..500 loop
          update counter set n = n + 1 where id = 1 + i % 7; insert into history values (i); commit;
        end loop; end $$\
        """,
        "create temporary table flushed (i int)");
  }

  private static void awaitState(EmbeddedCluster cluster, String expected) {
    Eventually.holds(expected, () -> run(cluster, STATE).equals(expected));
  }

  /// Returns the first value; the empty string if there is none.
  private static String run(EmbeddedCluster cluster, String sql) {
    String url = "jdbc:postgresql://" + cluster.routerPostgresAddress() + "/halcyon?user=halcyon";
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      return statement.execute(sql) && statement.getResultSet().next()
          ? Objects.requireNonNullElse(statement.getResultSet().getString(1), "")
          : "";
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }
}
