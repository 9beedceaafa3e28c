package io.halcyon.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The cluster splits shards at times that no script can foresee.
class ShardCommandsIT {
  @Test
  void aRingChangeWaitsForARunningSplit() throws IOException {
    try (var cluster = Halcyon.cluster(3).shards(1).start()) {
      for (String change : List.of("add", "split s2", "remove s3")) {
        Run split = shard(cluster, "split s1 --no-wait");
        assertThat(split.code()).as(split.err()).isZero();

        Run next = shard(cluster, change);

        assertThat(next.code()).as(next.err()).isZero();
      }
      assertThat(cluster.admin().cluster().getState().getRing().getShardsList())
          .containsOnly(1, 2, 4, 5, 6);

      Run refused = shard(cluster, "split s3");
      assertThat(refused.code()).isNotZero();
      assertThat(refused.err()).contains("not on the ring").doesNotContain("waiting");
    }
  }

  private static Run shard(EmbeddedCluster cluster, String words) {
    String line = "admin shard " + words + " --router=" + cluster.routerAddress();
    return Run.halcyon(List.of(line.split(" ")));
  }
}
