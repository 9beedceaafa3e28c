package io.halcyon.integration.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.testing.Eventually;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import io.halcyon.testkit.LogLines;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A subscription in a cluster applies each transaction once, whatever is lost meanwhile, and
/// whatever local transactions do.
@Tag("environment")
class SubscriptionFailoverIT {
  private static final String TABLES =
      "create table counter (id int primary key, n int); create table history (n int);"
          + " create table document (id int primary key, body text, version int)";
  private static final String STATE =
      "select (select sum(n) from counter where id <= 7) || ' ' || (select count(*) from history)";
  private static final List<String> VIEWS =
      List.of(
          "pg_subscription",
          "pg_stat_subscription",
          "halcyon_subscriptions",
          "halcyon_jobs",
          "pg_stat_statements");

  @Test
  void survivesTheLossOfItsRouterItsNodeAndItsSource(@TempDir Path directory) throws IOException {
    try (PrivatePostgres source = PrivatePostgres.start(PrivatePostgres.Version.V15);
        EmbeddedCluster cluster = Halcyon.cluster(3).spreadTables().directory(directory).start();
        LogLines log = new LogLines("io.halcyon");
        LogLines audit = new LogLines("halcyon.audit")) {
      source.execute(
          "postgres",
          TABLES,
          "alter table document alter body set storage external",
          "insert into counter select i, 0 from generate_series(1, 110000) i",
          "insert into document values (0, 'truncated', 0)",
          "create publication p for all tables; create role reader superuser login password 'secret'");
      var _ = run(cluster, TABLES + "; alter table counter add local int default 0");
      subscribe(source, cluster);
      write(source);
      awaitState(cluster, "500 500");
      assertThat(run(cluster, "select count(*) from counter")).isEqualTo("110000");
      followALargeTransactionBesideLocalWrites(source, cluster);
      skipAConflict(source, cluster);
      for (String view : VIEWS) {
        assertThat(run(cluster, "select string_agg(v::text, ' ') from %s v".formatted(view)))
            .as(view)
            .isNotEmpty()
            .doesNotContain("secret");
      }

      // Each loss finds the job running, with transactions to apply.
      write(source);
      cluster.stopRouter();
      cluster.startRouter();
      awaitState(cluster, "1501 1500");
      write(source);
      cluster.node(1).kill();
      awaitState(cluster, "2001 2000");
      write(source);
      source.kill();
      source.restart();
      write(source);
      awaitState(cluster, "3001 3000");

      String end = source.query("postgres", "select pg_current_wal_lsn()").getFirst();
      String confirmed =
          "select confirmed_flush_lsn >= '%s' from pg_replication_slots".formatted(end);
      Eventually.holds(
          "the slot advances", () -> source.query("postgres", confirmed).equals(List.of("t")));
      assertThat(run(cluster, STATE)).isEqualTo("3001 3000");
      var _ = run(cluster, "drop subscription s");
      assertThat(source.query("postgres", confirmed)).isEmpty();
      assertThat(log.texts())
          .anyMatch(line -> line.contains("create subscription s connection ?"))
          .anyMatch(line -> line.contains("subscription stopped"))
          .noneMatch(line -> line.contains("secret"));
      assertThat(audit.texts()).isNotEmpty().noneMatch(line -> line.contains("secret"));
    }
  }

  /// Logs the statement, after an attempt with a wrong password.
  private static void subscribe(PrivatePostgres source, EmbeddedCluster cluster) {
    String create =
        "create subscription s connection 'postgresql://reader:%s@127.0.0.1:%d/postgres' publication p";
    var _ = run(cluster, "alter system set log_min_duration_statement = 0");
    assertThatThrownBy(() -> run(cluster, create.formatted("secret2", source.port())))
        .hasMessageContaining("password authentication failed")
        .hasMessageNotContaining("secret");
    var _ = run(cluster, create.formatted("secret", source.port()));
    var _ = run(cluster, "alter system reset log_min_duration_statement");
  }

  /// The transaction spills, and updates a row that a local session updates all the time.
  private static void followALargeTransactionBesideLocalWrites(
      PrivatePostgres source, EmbeddedCluster cluster) {
    source.execute(
        "postgres",
        """
        update counter set n = n + 1 where id = 1; truncate document;
        insert into document select i, repeat(md5(i::text), 100), 0 from generate_series(1, 4500) i;
        update document set version = 1 where id % 100 = 0\
        """);
    write(source);
    AtomicInteger local = new AtomicInteger();
    Eventually.holds(
        "the large transaction",
        () -> {
          var _ = run(cluster, "update counter set local = local + 1 where id = 1");
          local.incrementAndGet();
          return run(cluster, "select count(*) from history").equals("1000");
        });
    assertThat(run(cluster, "select local from counter where id = 1")).isEqualTo(local.toString());
    String documents =
        "select count(*) || ' ' || sum(version) || ' ' || sum(length(body)) from document";
    assertThat(source.query("postgres", documents)).containsExactly(run(cluster, documents));
  }

  private static void skipAConflict(PrivatePostgres source, EmbeddedCluster cluster) {
    var _ = run(cluster, "alter subscription s set (disable_on_error)");
    var _ = run(cluster, "insert into document values (-1, 'local', 0)");
    source.execute(
        "postgres", "insert into history values (0); insert into document values (-1, '', 0)");
    Eventually.holds(
        "the conflict",
        () -> run(cluster, "select state from halcyon_subscriptions").equals("disabled"));
    assertThat(run(cluster, "select error_table || error_key from halcyon_subscriptions"))
        .isEqualTo("public.document(id)=(-1)");
    String lsn = run(cluster, "select error_lsn from halcyon_subscriptions");
    var _ = run(cluster, "alter subscription s skip (lsn = '%s')".formatted(lsn));
    var _ = run(cluster, "alter subscription s enable");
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
    try (Connection connection = Jdbc.connect(cluster, "user=halcyon");
        Statement statement = connection.createStatement()) {
      return statement.execute(sql) && statement.getResultSet().next()
          ? Objects.requireNonNullElse(statement.getResultSet().getString(1), "")
          : "";
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }
}
