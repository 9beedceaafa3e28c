package io.halcyon.raftstorage.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.testing.Eventually;
import io.halcyon.raftstorage.log.RecordingListener;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.util.Daemon;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Ratis does not stop working unnoticed.
class RatisDeathIT {
  private static final NodeId NODE = new NodeId(1);

  @Test
  void aReplicaWhoseThreadDiesFailsSoThatItIsOpenedAgain(@TempDir Path directory) {
    try (var nodes = new RatisNodes(directory)) {
      ShardId shard = nodes.newShard();
      var listener = new RecordingListener();
      nodes.open(NODE, shard, List.of(NODE), listener);
      RatisHost host = nodes.host(NODE);

      Daemon.newBuilder()
          .setName("doomed")
          .setThreadGroup(Objects.requireNonNull(host.division(shard)).getThreadGroup())
          .setRunnable(() -> {
            throw new IllegalStateException("a bug");
          })
          .build()
          .start();

      Eventually.holds("the replica fails", () -> !listener.failures.isEmpty());
      assertThat(listener.failures)
          .singleElement()
          .isEqualTo(
              new Failure.Unavailable(
                  "Raft's thread doomed has died: java.lang.IllegalStateException: a bug"));
      assertThat(host.whenDead()).isNotDone();
    }
  }
}
