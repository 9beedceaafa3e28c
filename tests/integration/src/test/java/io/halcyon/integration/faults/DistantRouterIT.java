package io.halcyon.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.HalcyonCommand;
import io.halcyon.cli.chaos.InProcessCommands;
import io.halcyon.client.Action;
import io.halcyon.client.Feed;
import io.halcyon.client.FeedSpec;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.KeyRange;
import io.halcyon.client.Program;
import io.halcyon.client.Scan;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlSession;
import io.halcyon.client.Transaction;
import io.halcyon.client.TransactionOptions;
import io.halcyon.client.Watch;
import io.halcyon.client.WatchSpec;
import io.halcyon.client.Write;
import io.halcyon.integration.Pages;
import io.halcyon.integration.PrometheusText;
import io.halcyon.router.ListenConfig;
import io.halcyon.router.Router;
import io.halcyon.router.RouterConfig;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.HalcyonTest;
import io.halcyon.testkit.WithSpreadTables;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Transactions without conflicts commit through a distant router at their first attempt, beside
/// everything that makes leaders close timestamps promptly. The neighbours use a near router.
@Timeout(300)
@HalcyonTest(nodes = 1, shards = 3)
@WithSpreadTables
class DistantRouterIT {
  private static final Duration ROUND_TRIP = Duration.ofMillis(150);
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  enum Neighbour {
    WATCH,
    FEED,
    CONTINUOUS_BACKUP,
    FOLLOWER_READS
  }

  @TempDir Path archive;

  // A leader keeps closing promptly for a while, so a failure may be an earlier neighbour's.
  @ParameterizedTest
  @EnumSource
  void noTransactionRestartsBeside(Neighbour neighbour, EmbeddedCluster cluster) throws Exception {
    // A new router has learned nothing about its distance.
    cluster.network().delay(Duration.ZERO, Duration.ZERO);
    cluster.stopRouter();
    cluster.startRouter();
    cluster.awaitReady(PATIENCE);
    try (Router near = nearRouter(cluster);
        HalcyonClient distant =
            HalcyonClient.builder().addresses(cluster.routerAddress()).timeout(PATIENCE).build();
        HalcyonClient nearClient =
            HalcyonClient.builder().addresses(near.grpcAddress()).timeout(PATIENCE).build();
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      distant.deleteRange(KeyRange.prefix("kv/"));
      distant
          .sql()
          .update(
              """
              DROP TABLE IF EXISTS scanned, children, parents, unrelated;
              CREATE TABLE scanned (id int PRIMARY KEY, n int);
              CREATE TABLE parents (id int PRIMARY KEY);
              CREATE TABLE children (id serial PRIMARY KEY, parent int REFERENCES parents);
              CREATE TABLE unrelated (id int PRIMARY KEY);
              INSERT INTO scanned SELECT i, 0 FROM generate_series(1, 30) i;
              INSERT INTO parents SELECT generate_series(1, 6)
              """);
      Runnable round = start(neighbour, near, nearClient);
      round.run();
      cluster.network().delay(Duration.ZERO, ROUND_TRIP);
      double restarts = restarts(cluster);

      CompletableFuture<Void> work =
          CompletableFuture.allOf(
              CompletableFuture.runAsync(() -> scanAndUpdate(distant), threads),
              CompletableFuture.runAsync(() -> insertChildren(distant), threads),
              CompletableFuture.runAsync(() -> runSession(distant), threads),
              CompletableFuture.runAsync(() -> runProgram(distant), threads));
      while (!completes(work)) {
        round.run();
      }

      cluster.network().delay(Duration.ZERO, Duration.ZERO);
      assertThat(restarts(cluster)).isEqualTo(restarts);
      assertThat(
              nearClient
                  .sql()
                  .query("SELECT sum(n) + (SELECT count(*) FROM children) FROM scanned")
                  .getFirst()
                  .getLong(0))
          .isEqualTo(12);
      assertThat(nearClient.scan(Scan.prefix("kv/"))).hasSize(7);
    }
  }

  private static Router nearRouter(EmbeddedCluster cluster) throws Exception {
    return Router.start(
        RouterConfig.DEFAULT
            .withContacts(List.of(cluster.node(1).config().rpcListen()))
            .withListen(new ListenConfig("127.0.0.1", 0, 0, 0)));
  }

  /// Returns one round of a neighbour's work. Streams end with their client.
  private Runnable start(Neighbour neighbour, Router router, HalcyonClient client) {
    return switch (neighbour) {
      case WATCH -> {
        Watch watch = client.watch(WatchSpec.prefix("unrelated/"));
        yield () -> assertThat(watch.next()).isPresent();
      }
      case FEED -> {
        Feed feed = client.feed(FeedSpec.tables("unrelated"));
        yield () -> assertThat(feed.next()).isPresent();
      }
      case CONTINUOUS_BACKUP ->
          () ->
              new InProcessCommands(HalcyonCommand::line)
                  .run(
                      router.grpcAddress(),
                      "backup",
                      "continuous",
                      "--in=" + archive,
                      "--rounds=1");
      case FOLLOWER_READS -> {
        SqlClient stale = client.sql().with(SqlOptions.DEFAULT.with("halcyon.max_staleness", "3s"));
        yield () -> assertThat(stale.query("SELECT * FROM unrelated")).isEmpty();
      }
    };
  }

  private static boolean completes(CompletableFuture<Void> work) throws Exception {
    try {
      work.get(500, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException _) {
      return false;
    }
  }

  private static double restarts(EmbeddedCluster cluster) {
    return PrometheusText.parse(Pages.get(cluster.routerHttpAddress(), "/metrics").body())
        .sum("halcyon_router_transactions_restarts_total");
  }

  private static void scanAndUpdate(HalcyonClient client) {
    try (SqlSession session = client.sql().open()) {
      session.update("BEGIN; SELECT sum(n) FROM scanned; UPDATE scanned SET n = 1 WHERE id <= 6");
      session.update("COMMIT");
    }
  }

  /// The commit verifies the locks of the parent rows.
  private static void insertChildren(HalcyonClient client) {
    try (SqlSession session = client.sql().open()) {
      session.update("BEGIN ISOLATION LEVEL READ COMMITTED");
      session.update("INSERT INTO children (parent) VALUES (1), (2), (3), (4), (5), (6)");
      session.update("COMMIT");
    }
  }

  private static void runSession(HalcyonClient client) {
    try (Transaction txn = client.begin(TransactionOptions.DEFAULT)) {
      assertThat(txn.scan(Scan.prefix("kv/session/"))).isEmpty();
      for (int i = 0; i < 6; i++) {
        txn.put("kv/session/" + i, "v");
      }
      txn.commit();
    }
  }

  private static void runProgram(HalcyonClient client) {
    Program program =
        Program.of(
            Action.get("a"),
            Action.get("b"),
            Action.get("c"),
            Action.get("d"),
            Write.put("kv/program", "v"));
    assertThat(client.execute(program).succeeded()).isTrue();
  }
}
