package io.halcyon.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.chaos.cluster.LocalCluster;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.client.Entry;
import io.halcyon.client.HalcyonClient;
import io.halcyon.core.testing.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A node that lives and is heard, but whose logs never get to its disk, keeps no shard waiting.
@Tag("release")
class StalledDiskIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int SYSTEM_SHARD = 0;

  /// Enough to have some in every shard.
  private static final int KEYS = 30;

  @Test
  void writesContinueWhileALeadersLogWritesStall() {
    withCluster(
        "stall",
        (cluster, client) -> {
          // Also the system shard's leader, which would be the one to notice of others.
          for (int shard : new int[] {SYSTEM_SHARD, 1}) {
            ServerId stalled = leader(cluster, shard);
            cluster.machine(stalled).slowDisk(Duration.ofHours(1));
            write(client, "without the leader of s" + shard);
            cluster.machine(stalled).slowDisk(Duration.ZERO);
          }
        });
  }

  /// Else a rolling restart would go on to the next node, and leave one replica that works.
  @Test
  void aNodeThatComesBackIsNotReadyAndLeadsNothingUntilItHasCaughtUp() {
    withCluster(
        "behind",
        (cluster, client) -> {
          ServerId late = leader(cluster, 1);
          cluster.kill(late);
          write(client, "missed");
          cluster.machine(late).slowDisk(Duration.ofHours(1));
          cluster.start(late);

          Eventually.holds(
              "the node reports that it is catching up",
              () -> {
                String reason = cluster.unready().get(late);
                assertThat(reason).as("why it is not ready").isNotNull();
                return reason != null && reason.endsWith("is catching up");
              });
          write(client, "meanwhile");
          assertThat(cluster.unready()).containsKey(late);
          assertThat(cluster.leaders()).doesNotContainValue(late);

          cluster.machine(late).slowDisk(Duration.ZERO);
          cluster.awaitReady(PATIENCE);
        });
  }

  private static void withCluster(String name, BiConsumer<LocalCluster, HalcyonClient> test) {
    try (LocalCluster cluster = ThisBuild.started(name)) {
      try (HalcyonClient client =
          HalcyonClient.builder()
              .addresses(cluster.routerAddresses().getFirst())
              .timeout(PATIENCE)
              .build()) {
        write(client, "before");
        test.accept(cluster, client);
      }
      assertThat(cluster.unexpectedExits()).isEmpty();
      assertThat(ServerLogs.errors(cluster.logs(), List.of())).isEmpty();
    }
  }

  private static ServerId leader(LocalCluster cluster, int shard) {
    return Eventually.matches(
            "a leader of s" + shard,
            () -> Optional.ofNullable(cluster.leaders().get(shard)),
            Optional::isPresent)
        .orElseThrow();
  }

  private static void write(HalcyonClient client, String value) {
    IntStream.range(0, KEYS).forEach(i -> client.put("key" + i, value));
    for (int i = 0; i < KEYS; i++) {
      assertThat(client.get("key" + i).map(Entry::text)).contains(value);
    }
  }
}
