package io.halcyon.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.chaos.cluster.Backend;
import io.halcyon.chaos.cluster.ClusterDriver;
import io.halcyon.chaos.cluster.LocalCluster;
import io.halcyon.chaos.cluster.LocalSpec;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.cluster.ServerLaunch;
import io.halcyon.chaos.cluster.rpc.AdminClient;
import io.halcyon.core.testing.Eventually;
import io.halcyon.core.version.Finalization;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Kills real processes of a release that cannot run beside this one amid a schema change, a move
/// of tokens and open transactions, and starts this build on their data. The servers' logs are in
/// `target/chaos`.
@Tag("release")
class FullStopUpgradeIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final ServerId ROUTER = ServerId.router(1);
  private static final ServerId LATECOMER = ServerId.node(3);
  private static final String USER = "user=halcyon";
  private static final int OLD_VERSION = 21;

  /// Enough for an online backfill.
  private static final int ROWS = 8_000;

  private static final String JOB = "FROM halcyon_jobs WHERE statement LIKE '%by_balance%'";

  private final Path directory =
      ThisBuild.FILES.resolve("full-stop-" + ProcessHandle.current().pid());
  private final Path backup = directory.resolve("backup");
  private final ServerLaunch older = EarlierRelease.OLDER.launch();
  private final ServerLaunch current = ThisBuild.launch();
  private final AtomicInteger acknowledged = new AtomicInteger();

  FullStopUpgradeIT() throws IOException, InterruptedException {}

  @Test
  void whatWasCommittedRemainsAndWhatWasUnderWayEnds() throws SQLException {
    var spec =
        new LocalSpec(Backend.LOCAL, 3, 1, 2, directory, older, LocalSpec.IMAGE, Optional.empty());
    try (var cluster = new LocalCluster(spec, current);
        var admin = new AdminClient(cluster)) {
      cluster.servers().forEach(cluster::start);
      cluster.awaitReady(PATIENCE);
      load(cluster);
      killAmidWork(cluster, admin);

      upgrade(cluster);

      ClusterState migrated = admin.state();
      assertThat(migrated.getLevel()).isEqualTo(Finalization.AFTER);
      assertThat(migrated.getMigratedFrom()).isEqualTo(OLD_VERSION);
      assertThat(migrated.hasRingChange()).as("the move is still under way").isTrue();
      try (Connection sql = connect(cluster)) {
        finishWork(cluster, admin, sql);
        checkData(sql);
      }
      checkRestore(cluster);
      assertThat(ReplicaCheck.of(cluster, PATIENCE).summary()).startsWith("equal");
      assertThat(cluster.unexpectedExits()).isEmpty();
      // The router has met the node that was started with the old release.
      assertThat(ServerLogs.errors(cluster.logs(), List.of()))
          .allMatch(line -> line.contains("router is too new for cluster version " + OLD_VERSION));
    }
  }

  private static Connection connect(LocalCluster cluster) throws SQLException {
    return Jdbc.connectToDatabase(cluster.postgresAddress(ROUTER), "halcyon", USER);
  }

  private void load(LocalCluster cluster) throws SQLException {
    try (Connection sql = connect(cluster)) {
      Jdbc.run(
          sql,
          "CREATE EXTENSION amcheck",
          "CREATE TABLE accounts (id int PRIMARY KEY, name text, balance int) DISTRIBUTE BY (id)",
          "INSERT INTO accounts SELECT i, 'Name' || i, 10 FROM generate_series(1, %d) i"
              .formatted(ROWS),
          "CREATE UNIQUE INDEX by_name ON accounts (lower(name))",
          "CREATE VIEW totals AS SELECT count(*), sum(balance) FROM accounts",
          "CREATE TABLE ledger (id int PRIMARY KEY, amount int) DISTRIBUTE BY (id)",
          "CREATE TABLE notes (id int PRIMARY KEY, note text) DISTRIBUTE BY (id)",
          "INSERT INTO notes SELECT i, 'first' FROM generate_series(1, 30) i");
    }
    older.run(cluster.address(ROUTER), "backup", "create", "--to=" + backup);
  }

  private void killAmidWork(LocalCluster cluster, AdminClient admin) throws SQLException {
    try (ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor();
        Connection sql = connect(cluster);
        Connection open = connect(cluster);
        Connection ddl = connect(cluster);
        Connection busy = connect(cluster)) {
      try {
        Jdbc.run(ddl, "SET job_rows_per_second = 200");
        older.run(cluster.address(ROUTER), "admin", "shard", "add", "--throttle=1KiB", "--no-wait");
        Future<?> change =
            pool.submit(() -> {
              Jdbc.run(ddl, "CREATE INDEX by_balance ON accounts ((balance + id))");
              return ddl;
            });
        Eventually.holds(
            "the backfill",
            () -> !Jdbc.rows(sql, "SELECT 1 " + JOB + " AND rows_done > 0").isEmpty());
        Jdbc.run(sql, "UPDATE accounts SET balance = balance + 1 WHERE id <= 100");
        Jdbc.run(open, "BEGIN", "UPDATE notes SET note = 'open'");
        Future<?> commits = pool.submit(() -> commitUntilKilled(busy));
        Eventually.holds("commits", () -> acknowledged.get() >= 20);
        Eventually.holds("the move", () -> admin.state().hasTokenMove());
        assertThat(admin.state().getLevel()).isEqualTo(OLD_VERSION);
        assertThat(commits).isNotDone();
        assertThat(change).isNotDone();
      } finally {
        cluster.servers().reversed().forEach(cluster::kill);
      }
    }
  }

  /// Each transaction writes rows of several shards, whose amounts add up to 0.
  private int commitUntilKilled(Connection sql) throws SQLException {
    while (true) {
      Jdbc.run(
          sql,
          "INSERT INTO ledger SELECT 5 * %d + i, i FROM generate_series(-2, 2) i"
              .formatted(acknowledged.get()));
      acknowledged.incrementAndGet();
    }
  }

  /// One node is first started with the old release by mistake.
  private void upgrade(LocalCluster cluster) {
    cluster.start(LATECOMER);
    Eventually.holds(
        "the old node",
        () -> !cluster.unready(LATECOMER).equals(Optional.of(ClusterDriver.NO_ANSWER)));
    for (ServerId server : cluster.servers()) {
      if (!server.equals(LATECOMER)) {
        cluster.install(server, current);
        cluster.start(server);
      }
    }
    Eventually.holds(
        "the wait for the old node",
        () ->
            cluster.unready(ServerId.node(1)).orElse("").contains("an earlier release still runs"));
    cluster.kill(LATECOMER);
    cluster.awaitReady(PATIENCE);
    cluster.install(LATECOMER, current);
    cluster.start(LATECOMER);
    cluster.awaitReady(PATIENCE);
  }

  private static void finishWork(LocalCluster cluster, AdminClient admin, Connection sql)
      throws SQLException {
    cluster.operate("admin", "rebalance", "throttle", "0B");
    Eventually.holds("the end of the move", PATIENCE, () -> !admin.state().hasRingChange());
    assertThat(admin.state().getRing().getShardsList().stream().distinct()).hasSize(3);
    Eventually.holds(
        "the end of the schema change",
        PATIENCE,
        () -> !Jdbc.rows(sql, "SELECT status " + JOB).contains("running"));
    assertThat(Jdbc.rows(sql, "SELECT status " + JOB)).containsExactly("succeeded");
    awaitRebuilds(sql);
  }

  private static void awaitRebuilds(Connection sql) throws SQLException {
    Eventually.holds(
        "the rebuilds",
        PATIENCE,
        () ->
            Jdbc.rows(sql, "SELECT 1 FROM halcyon_index_advice WHERE kind = 'invalid'").isEmpty());
  }

  private void checkData(Connection sql) throws SQLException {
    assertThat(Jdbc.rows(sql, "SELECT count(*), sum(amount) FROM ledger", ","))
        .singleElement()
        .isIn(5 * acknowledged.get() + ",0", 5 * (acknowledged.get() + 1) + ",0");
    assertThat(Jdbc.rows(sql, "TABLE totals", ",")).containsExactly(ROWS + "," + (10 * ROWS + 100));
    assertThat(Jdbc.rows(sql, "UPDATE notes SET note = 'later' WHERE note = 'first' RETURNING id"))
        .hasSize(30);
    assertThat(Jdbc.rows(sql, "SELECT status FROM halcyon_jobs WHERE statement LIKE 'REINDEX%'"))
        .containsExactly("succeeded");
    checkIndexes(sql, 3);
  }

  private void checkRestore(LocalCluster cluster) throws SQLException {
    assertThat(
            cluster.operate("restore", "--from=" + backup, "--database=halcyon", "--as=restored"))
        .contains("rebuilt");
    try (Connection sql =
        Jdbc.connectToDatabase(cluster.postgresAddress(ROUTER), "restored", USER)) {
      awaitRebuilds(sql);
      checkIndexes(sql, 2);
      assertThat(Jdbc.rows(sql, "TABLE totals", ",")).containsExactly(ROWS + "," + 10 * ROWS);
    }
  }

  private static void checkIndexes(Connection sql, int count) throws SQLException {
    assertThat(
            Jdbc.rows(
                sql,
                "SELECT bt_index_check(indexrelid) FROM pg_index WHERE indrelid = 'accounts'::regclass"))
        .hasSize(count);
    Jdbc.failsWith("23505", () -> Jdbc.run(sql, "INSERT INTO accounts VALUES (0, 'NAME7', 0)"));
  }
}
