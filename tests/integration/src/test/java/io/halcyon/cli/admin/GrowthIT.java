package io.halcyon.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.testing.Eventually;
import io.halcyon.node.sharding.ShardingConfig;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.EmbeddedNode;
import io.halcyon.testkit.Halcyon;
import io.halcyon.verify.database.ClientDatabase;
import io.halcyon.verify.run.FaultInjector;
import io.halcyon.verify.run.FaultLog;
import io.halcyon.verify.run.RunSpec;
import io.halcyon.verify.run.Runner;
import io.halcyon.verify.run.Stop;
import io.halcyon.verify.run.Verification;
import io.halcyon.verify.run.Watcher;
import io.halcyon.verify.workload.Decision;
import io.halcyon.verify.workload.HistoryChecker;
import io.halcyon.verify.workload.WorkloadKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Under the workloads of `halcyon verify`, one shard splits for its size although a node is
/// killed, and spreads to a new node. The shards merge again under a higher limit.
@Tag("release")
class GrowthIT {
  private static final Duration PATIENCE = Duration.ofMinutes(4);
  private static final ShardingConfig SMALL = eager(1 << 20);
  private static final ShardingConfig LARGE = eager(1L << 30);

  /// Over 1 MiB after compression, which a bulk load writes as table files.
  private static final String FILL =
      "CREATE TABLE filler AS SELECT (SELECT string_agg(md5(i || '/' || j), '') FROM"
          + " generate_series(1, 10) j) FROM generate_series(1, 8000) i";

  private static ShardingConfig eager(long splitBytes) {
    return new ShardingConfig(splitBytes, 1_000_000, Duration.ofSeconds(1), Duration.ofSeconds(1));
  }

  @Test
  void aClusterGrowsAndShrinksByItselfAndSaysWhy() throws Exception {
    try (var cluster =
            Halcyon.cluster(3)
                .shards(0)
                .spreadTables()
                .nodeSettings(node -> node.withSharding(SMALL))
                .start();
        var database = new ClientDatabase(cluster.endpoints(), "growth/", Duration.ofSeconds(30))) {
      assertThat(dataShards(cluster.admin().cluster().getState())).isOne();

      Verification verification =
          new Runner(
                  new RunSpec(1, PATIENCE.multipliedBy(3), 2, 10, 100_000, PATIENCE),
                  database,
                  SystemClock.INSTANCE,
                  Watcher.NONE)
              .run(
                  List.of(WorkloadKind.BANK, WorkloadKind.LIST_APPEND, WorkloadKind.FEED),
                  new Resizing(cluster),
                  new HistoryChecker(64L << 20));

      assertThat(verification.workloads())
          .allSatisfy(
              each -> assertThat(each.decision()).as(each.headline()).isEqualTo(Decision.VALID));
      String[] said = {
        "split s1, creating s2", "on disk; the limit is 1 MiB", "merge s", "small and cold"
      };
      assertThat(admin(cluster, "shard", "decisions").out()).contains(said);
      URI console = URI.create("http://" + cluster.routerHttpAddress() + "/cluster.json");
      try (var page = console.toURL().openStream()) {
        assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8)).contains(said);
      }
    }
  }

  private record Resizing(EmbeddedCluster cluster) implements FaultInjector {
    @Override
    public void run(Stop stop, FaultLog faults) {
      try {
        cluster.addNode();
        cluster.client().withTimeout(PATIENCE).sql().update(FILL);
        // The child has its record from the begin of the split.
        Eventually.holds(
            "a split",
            PATIENCE,
            () -> dataShards(cluster.node(2).running().orElseThrow().view().current()) > 1);
        cluster.node(2).kill();
        cluster.node(2).start();
        awaitEqualReplicas(
            "a half on the new node",
            state ->
                state.getShardsList().stream()
                    .skip(1)
                    .flatMap(shard -> shard.getReplicasList().stream())
                    .anyMatch(replica -> replica.getNode() == 4));
        for (EmbeddedNode node : cluster.nodes()) {
          node.stop();
          node.start(node.config().withSharding(LARGE));
          cluster.awaitReady(PATIENCE);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      awaitEqualReplicas("one shard", state -> dataShards(state) == 1);
    }

    private void awaitEqualReplicas(String what, Predicate<ClusterState> reached) {
      Eventually.holds(
          what,
          PATIENCE,
          () -> {
            ClusterState state = cluster.admin().cluster().getState();
            return reached.test(state)
                && !state.hasSplit()
                && state.getShardsList().stream().noneMatch(ShardRecord::hasMove);
          });
      Eventually.holds(
          "a complete comparison",
          PATIENCE,
          () -> {
            Run comparison = admin(cluster, "compare-replicas");
            assertThat(comparison.out()).doesNotContain("different");
            return comparison.code() == 0;
          });
    }

    @Override
    public boolean endsRun() {
      return true;
    }
  }

  private static int dataShards(ClusterState state) {
    return state.getShardsCount() - 1;
  }

  private static Run admin(EmbeddedCluster cluster, String... words) {
    List<String> line = new ArrayList<>(List.of("admin"));
    line.addAll(List.of(words));
    line.add("--router=" + cluster.routerAddress());
    return Run.halcyon(line);
  }
}
