package io.halcyon.cli.feed;

import io.halcyon.client.Feed;
import io.halcyon.client.FeedBatch;
import io.halcyon.client.FeedSpec;
import io.halcyon.client.HalcyonClient;
import io.halcyon.cluster.TestCluster;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.TestClusters;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 2, unit = TimeUnit.MINUTES)
class ProtectedHistoryIT {
  private static final String ROUTER = "router: {transactions: {hold-after: 1s}}";
  private static final FeedSpec SPEC = FeedSpec.tables("t").progress(Duration.ofMillis(100));

  private static FeedBatch now(HalcyonClient client) {
    try (Feed feed = client.feed(SPEC)) {
      return feed.next().orElseThrow();
    }
  }

  private static void awaitProtection(TestCluster cluster, FeedBatch of) {
    HlcTimestamp at = of.resolved().orElseThrow();
    Eventually.holds(
        "a protected timestamp at or below " + at,
        () ->
            cluster.router().process().view().current().state().getHoldsList().stream()
                .anyMatch(hold -> hold.getTimestamp() <= at.packed()));
  }

  @Test
  void theHistoryOfABlockedSinkIsProtectedWhetherItsPositionIsKnownOrNot() throws Exception {
    try (TestCluster cluster =
        TestClusters.ofShards(1)
            .routerSettings(
                config -> ConfigLoader.of("router", config).file("test", ROUTER).load().value())
            .start()) {
      HalcyonClient client = cluster.client();
      client.sql().update("CREATE TABLE t (id int PRIMARY KEY)");
      client.sql().update("INSERT INTO t VALUES (1)");
      FeedBatch earlier = now(client);
      client.sql().update("INSERT INTO t VALUES (2)");
      FeedBatch later = now(client);

      try (ProtectedHistory history = ProtectedHistory.start(client, SPEC)) {
        history.after(later.position());
        awaitProtection(cluster, later);
      }
      try (ProtectedHistory _ = ProtectedHistory.start(client, SPEC)) {
        awaitProtection(cluster, earlier);
      }
    }
  }
}
