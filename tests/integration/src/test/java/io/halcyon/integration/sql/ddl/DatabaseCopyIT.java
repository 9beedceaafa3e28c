package io.halcyon.integration.sql.ddl;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.testing.Eventually;
import io.halcyon.router.ListenConfig;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import io.halcyon.router.sql.SqlConfig;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// `CREATE DATABASE … TEMPLATE` beside splits and the loss of its router.
@Timeout(300)
@Tag("release")
class DatabaseCopyIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /// Each transfer keeps the sum of both tables, and is logged.
  private static final String TRANSFER =
      """
      with n as (select 1 + floor(random() * 1000)::int as id),
        a as (update near set amount = amount - 1 where id = (table n)),
        b as (update wide set amount = amount + 1 where id = (table n))
      insert into log default values
      """;

  private static final String INVARIANTS =
      """
      select (select sum(amount) from near) + (select sum(amount) from wide),
        (select sum(amount) from wide) - (select count(*) from log),
        nextval('log_id_seq') > (select coalesce(max(id), 0) from log),
        (select count(*) from near), (select count(*) from wide),
        (select count(bt_index_check(indexrelid)) from pg_index where indexrelid > 16384)
      """;

  private static final ExecutorService THREADS = Executors.newVirtualThreadPerTaskExecutor();
  private static EmbeddedCluster cluster;
  private static Connection bank;

  @BeforeAll
  static void start() throws Exception {
    cluster = Halcyon.cluster(1).shards(2).start();
    cluster.client().sql().update("create database bank");
    bank = connect("bank");
    run(
        bank,
        """
        create table near (id int primary key, amount int); create index on near (amount);
        create table wide (id int primary key, amount int) with (placement = spread); create index on wide (amount);
        create table log (id bigserial primary key);
        insert into near select generate_series(1, 1000), 0; insert into wide table near; analyze
        """);
  }

  @AfterAll
  static void stop() throws SQLException {
    try (var _ = cluster;
        var _ = THREADS) {
      bank.close();
    }
  }

  private static Connection connect(String database) throws SQLException {
    return Jdbc.connectToDatabase(cluster.routerPostgresAddress(), database, "user=halcyon");
  }

  private static Future<?> copyLater(String address, String name, int keysPerSecond) {
    return THREADS.submit(() -> {
      try (Connection session = Jdbc.connect(address)) {
        run(
            session,
            "set job_rows_per_second = " + keysPerSecond,
            "create database %s template bank".formatted(name));
      }
      return true;
    });
  }

  private static void assertConsistent(String database) throws SQLException {
    try (Connection copy = connect(database)) {
      assertThat(rows(copy, INVARIANTS, ",")).as(database).containsExactly("0,0,t,1000,1000,5");
    }
  }

  /// Waits for a copy's job to meet a condition, and returns its id.
  private static String await(String database, String condition) throws Exception {
    String query =
        "select job_id from halcyon_jobs where target = '%s' and %s".formatted(database, condition);
    Eventually.holds(condition, PATIENCE, () -> !rows(bank, query).isEmpty());
    return rows(bank, query).getFirst();
  }

  @Test
  void aPausedCopyKeepsItsSnapshotAcrossSplitsDdlAndTheLossOfItsRouter() throws Exception {
    List<String> logged = rows(bank, "select count(*) from log");
    try (Router lost = Router.start(withShortLeases())) {
      var _ = copyLater(lost.postgresAddress(), "survivor", 300);
      run(bank, "pause job " + await("survivor", "rows_done > 0"));
    }
    String job = await("survivor", "status = 'paused' and resumed = 1");
    for (int i = 0; i < 20; i++) {
      run(bank, TRANSFER);
    }
    run(bank, "alter table near set (placement = spread)", "alter table wide add note text");
    assertThat(rows(bank, "select from pg_database where datname = 'survivor'")).isEmpty();

    run(bank, "resume job " + job);
    var _ = cluster.splitShard(cluster.splitShard(1));

    assertThat(await("survivor", "finished is not null"))
        .isEqualTo(await("survivor", "status = 'succeeded'"));
    assertConsistent("survivor");
    try (Connection copy = connect("survivor")) {
      assertThat(rows(copy, "select count(*) from log")).isEqualTo(logged);
      Jdbc.failsWith("42703", () -> rows(copy, "select note from wide"));
    }
    run(bank, "alter table near set (placement = auto)");
  }

  private static RouterConfig withShortLeases() {
    SqlConfig usual = SqlConfig.DEFAULT;
    return RouterConfig.DEFAULT
        .withContacts(
            cluster.ports().nodes().stream().map(node -> "127.0.0.1:" + node.rpc()).toList())
        .withListen(new ListenConfig("127.0.0.1", 0, 0, 0))
        .withSql(
            new SqlConfig(
                usual.sessionsMax(),
                usual.statementBytesMax(),
                usual.memoryBytesMax(),
                null,
                usual.spillBytesMax(),
                usual.catalogLease(),
                Duration.ofSeconds(4),
                usual.statistics(),
                usual.defaultIsolation(),
                usual.spread(),
                usual.replication()));
  }
}
