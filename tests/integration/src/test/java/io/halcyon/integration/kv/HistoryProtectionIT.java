package io.halcyon.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.halcyon.client.Feed;
import io.halcyon.client.FeedBatch;
import io.halcyon.client.FeedEvent;
import io.halcyon.client.FeedSpec;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.ReadOptions;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.Pages;
import io.halcyon.proto.v1.EraseRequest;
import io.halcyon.proto.v1.HistoryGrpc;
import io.halcyon.proto.v1.ProtectHistoryRequest;
import io.halcyon.proto.v1.RecordBackupRequest;
import io.halcyon.proto.v1.ReleaseHistoryRequest;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.tls.Login;
import io.halcyon.rpc.tls.PemFiles;
import io.halcyon.rpc.tls.Tls;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Protections on a cluster with authentication, whose GC window is two seconds.
class HistoryProtectionIT {
  private static final String NODE = "node: {replica: {gc-window: 2s}}";

  /// So that routers hold nothing by themselves.
  private static final String ROUTER = "router: {transactions: {hold-after: 5m}}";

  private static final FeedSpec ORDERS = FeedSpec.tables("orders");

  private static void history(
      EmbeddedCluster cluster, @Nullable Tls tls, Consumer<HistoryGrpc.HistoryBlockingStub> calls) {
    try (EventLoops loops = EventLoops.start(1, tls)) {
      ManagedChannel channel = Channels.open(cluster.routerAddress(), loops);
      try {
        calls.accept(HistoryGrpc.newBlockingStub(channel));
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static boolean collected(HalcyonClient client, long timestamp) {
    try {
      var _ = client.get("k", ReadOptions.at(new HlcTimestamp(timestamp)));
      return false;
    } catch (HalcyonException e) {
      assertThat(e.failure()).isInstanceOf(Failure.OutOfRange.class);
      return true;
    }
  }

  private static FeedBatch first(HalcyonClient client, FeedSpec spec) {
    try (Feed feed = client.feed(spec)) {
      return feed.next().orElseThrow();
    }
  }

  private static void awaitGauge(EmbeddedCluster cluster, String name, boolean zero) {
    Eventually.holds(
        name,
        () ->
            Pages.get(cluster.routerHttpAddress(), "/metrics")
                .body()
                .lines()
                .anyMatch(line ->
                    line.startsWith("halcyon_router_" + name) && line.endsWith(" 0.0") == zero));
  }

  @Test
  void aProtectedFeedOutlastsTheWindowASplitAndItsTable() throws IOException {
    try (EmbeddedCluster cluster =
        Halcyon.cluster(1)
            .shards(1)
            .spreadTables()
            .tls()
            .nodeSettings(
                config -> ConfigLoader.of("node", config).file("test", NODE).load().value())
            .routerSettings(
                config -> ConfigLoader.of("router", config).file("test", ROUTER).load().value())
            .start()) {
      HalcyonClient admin = cluster.client().withTimeout(Duration.ofMinutes(2));
      long start = admin.put("k", "v").packed();
      history(
          cluster,
          cluster.endpoints().tls(),
          stub -> {
            stub.protectHistory(
                ProtectHistoryRequest.newBuilder().setName("backup").setTimestamp(start).build());
            stub.recordBackup(
                RecordBackupRequest.newBuilder().setPlace("/b").setTimestamp(start).build());
          });
      awaitGauge(cluster, "history_protected_ratio", false);
      awaitGauge(cluster, "backup_age_seconds", false);
      awaitGauge(cluster, "backup_continuous_lag_seconds", true);
      admin.sql().update("CREATE TABLE orders (id int PRIMARY KEY)");
      admin.sql().update("CREATE USER alice PASSWORD 'a'");
      admin.sql().update("GRANT SELECT ON orders TO alice");
      Tls login =
          Tls.client(
              PemFiles.trusting(cluster.directory().resolve("certificates/ca.crt")),
              new Login("alice", "a"));
      var release = ReleaseHistoryRequest.newBuilder().setName("backup").build();

      try (HalcyonClient alice =
          HalcyonClient.builder()
              .addresses(cluster.routerAddress())
              .timeout(Duration.ofMinutes(2))
              .tls(login)
              .build()) {
        FeedBatch paused = first(alice, ORDERS);
        long pausedAt = paused.resolved().orElseThrow().packed();
        alice.protectFeed("mine", paused.position());
        String ofKeys = first(admin, FeedSpec.keys("k")).position();
        assertThatThrownBy(() -> alice.protectFeed("keys", ofKeys))
            .hasMessageContaining("permission denied");
        assertThatThrownBy(() -> history(cluster, login, stub -> stub.releaseHistory(release)))
            .hasMessageContaining("PERMISSION_DENIED");
        assertThatThrownBy(() ->
                history(
                    cluster, login, stub -> stub.erase(EraseRequest.getDefaultInstance()).next()))
            .hasMessageContaining("PERMISSION_DENIED");
        admin.releaseFeed("mine"); // another role's name
        history(cluster, cluster.endpoints().tls(), stub -> stub.releaseHistory(release));

        admin.sql().update("INSERT INTO orders SELECT generate_series(1, 10)");
        admin.sql().update("DELETE FROM orders WHERE id > 5");
        admin.sql().update("DROP TABLE orders");
        var _ = cluster.splitShard(1);
        Eventually.holds("collection up to the protection", () -> collected(admin, pausedAt - 1));

        assertThat(collected(admin, pausedAt)).isFalse();
        assertThat(events(alice, ORDERS.from(paused.position()))).hasSize(10 + 5 + 1);
        alice.releaseFeed("mine");
        Eventually.holds("collection", () -> collected(admin, pausedAt));
        awaitGauge(cluster, "history_protected_ratio", true);
      }
    }
  }

  private static List<FeedEvent> events(HalcyonClient client, FeedSpec spec) {
    List<FeedEvent> events = new ArrayList<>();
    try (Feed feed = client.feed(spec)) {
      for (var batch = feed.next(); batch.isPresent(); batch = feed.next()) {
        events.addAll(batch.get().events());
      }
    }
    return events;
  }
}
