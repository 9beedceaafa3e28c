package io.halcyon.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.chaos.cluster.Backend;
import io.halcyon.chaos.cluster.LocalCluster;
import io.halcyon.chaos.cluster.LocalSpec;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.client.Entry;
import io.halcyon.client.HalcyonClient;
import io.halcyon.core.hlc.SystemClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A node that lives and is heard, but whose logs never get to its disk, keeps no shard waiting.
class StalledDiskIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int SYSTEM_SHARD = 0;

  /// Enough to have some in every shard.
  private static final int KEYS = 30;

  @Test
  void writesGoOnWhileTheLogsOfALeaderHang() {
    Path directory = ThisBuild.FILES.resolve("stall-" + ProcessHandle.current().pid());
    LocalSpec spec =
        new LocalSpec(
            Backend.LOCAL,
            3,
            1,
            3,
            directory,
            ThisBuild.launch(),
            LocalSpec.IMAGE,
            Optional.empty());
    try (LocalCluster cluster = new LocalCluster(spec, spec.launch())) {
      cluster.servers().forEach(cluster::start);
      cluster.awaitReady(Duration.ofMinutes(3));
      try (HalcyonClient client =
          HalcyonClient.builder()
              .addresses(cluster.routerAddresses().getFirst())
              .timeout(PATIENCE)
              .build()) {
        write(client, "before");
        // Also the system shard's leader, which would be the one to notice of others.
        for (int shard : new int[] {SYSTEM_SHARD, 1}) {
          ServerId stalled = leader(cluster, shard);
          cluster.machine(stalled).slowDisk(Duration.ofHours(1));
          write(client, "without the leader of s" + shard);
          cluster.machine(stalled).slowDisk(Duration.ZERO);
        }
      }
      assertThat(cluster.unexpectedExits()).isEmpty();
      assertThat(ServerLogs.errors(cluster.logs(), List.of())).isEmpty();
    }
  }

  /// Each look is a request to every node.
  private static ServerId leader(LocalCluster cluster, int shard) {
    long until = SystemClock.INSTANCE.monotonicNanos() + PATIENCE.toNanos();
    while (SystemClock.INSTANCE.monotonicNanos() < until) {
      ServerId leader = cluster.leaders().get(shard);
      if (leader != null) {
        return leader;
      }
    }
    throw new AssertionError("nobody leads s" + shard);
  }

  private static void write(HalcyonClient client, String value) {
    IntStream.range(0, KEYS).forEach(i -> client.put("key" + i, value));
    for (int i = 0; i < KEYS; i++) {
      assertThat(client.get("key" + i).map(Entry::text)).contains(value);
    }
  }
}
