package io.halcyon.node;

import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.testing.Eventually;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// A shard that no client uses for transactions serves key-value writes in plain mode (ADR-0012).
class IdleShardIT {
  /// A router renews such a lease often enough to keep the participant running, and while it is
  /// unused for three minutes, which is longer than the test waits.
  private static final String ROUTER = "router: {sql: {catalog-lease: 18s}}";

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @Test
  void returnsToPlainModeAfterTheWarmUpOfARouter() throws IOException {
    try (EmbeddedCluster cluster =
        Halcyon.cluster(1)
            .shards(1)
            .routerSettings(
                config -> ConfigLoader.of("router", config).file("test", ROUTER).load().value())
            .start()) {
      ActiveNode node = cluster.node(1).running().flatMap(Node::current).orElseThrow();
      cluster.router().startWarmUp();
      Eventually.holds("participant mode", () -> hostsTransactions(node));
      cluster.awaitReady(PATIENCE);

      Eventually.holds("plain mode", () -> !hostsTransactions(node));
    }
  }

  private static boolean hostsTransactions(ActiveNode node) {
    return node.replicas().all().stream().anyMatch(Replica::hostsTransactions);
  }
}
