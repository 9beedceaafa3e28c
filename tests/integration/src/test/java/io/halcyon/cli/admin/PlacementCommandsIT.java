package io.halcyon.cli.admin;

import static io.halcyon.integration.ClusterStates.routerView;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.client.HalcyonClient;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.testing.Eventually;
import io.halcyon.router.admin.PlacementRules;
import io.halcyon.rpc.state.Placements;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.EmbeddedNode;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/// Placement rules and the replication factor on five nodes, of which three are in one region. A
/// stalled node counts as down, so commands that count active nodes are awaited.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("release")
class PlacementCommandsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String SETTINGS =
      "node: {replica: {gc-window: 15s}, placement: {lost-after: 0s}}";

  @SuppressWarnings("NullAway.Init")
  private static EmbeddedCluster cluster;

  private final HalcyonClient client = cluster.client().withTimeout(PATIENCE);
  private long count;

  @BeforeAll
  static void start() throws IOException {
    Iterator<String> zones = List.of("eu-1", "eu-2", "eu-3", "us-1", "ap-1").iterator();
    cluster =
        Halcyon.cluster(5)
            .shards(1)
            .spreadTables()
            .readyWithin(PATIENCE)
            .nodeSettings(config -> {
              String zone = zones.next();
              return ConfigLoader.of("node", config)
                  .file("test", SETTINGS)
                  .load()
                  .value()
                  .withLabels(Map.of("region", zone.substring(0, 2), "zone", zone));
            })
            .start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  @Order(1)
  void aGroupStaysInItsRegionAndItsLossStopsNothingElse() throws Exception {
    PlacementRules rules = new PlacementRules(cluster.admin(), cluster.router().view());
    Eventually.holds(
        "a rule",
        PATIENCE,
        () -> {
          try {
            return rules.define("europe", 0, Map.of("region", "eu"), "eu-2") == 1;
          } catch (HalcyonException e) {
            assertThat(e).hasMessageContaining("active node");
            return false;
          }
        });
    client.sql().update("CREATE TABLE free AS SELECT generate_series(1, 100) AS id");
    Eventually.holds("a split", PATIENCE, () -> admin("shard", "split", "s2").code() == 0);
    long preferred = cluster.node(2).running().orElseThrow().id().orElseThrow().value();
    Eventually.holds(
        "leaders in the zone",
        PATIENCE,
        () ->
            cluster.admin().cluster().getReplicasList().stream()
                    .filter(
                        replica -> replica.getShard() > 1 && replica.getLeaderNode() == preferred)
                    .count()
                == 6);
    assertThat(holders(3)).containsExactly(1, 2, 3).isEqualTo(holders(2));
    assertThat(admin("cluster").out()).contains("region=eu,zone=eu-2", "europe");
    assertThat(admin("node", "decommission", "n" + preferred).err()).contains("add a node first");
    Eventually.holds(
        "unpinned shards in all regions",
        PATIENCE,
        () ->
            Placements.shards(routerView(cluster), 0).stream()
                .allMatch(shard ->
                    !shard.hasMove()
                        && holders(shard.getId()).size() == 3
                        && holders(shard.getId()).containsAll(List.of(4, 5))));

    List<EmbeddedNode> region = cluster.nodes().subList(0, 3);
    region.forEach(EmbeddedNode::kill);

    Eventually.holds("a report", PATIENCE, () -> admin("placement").out().contains("(0 of 3)"));
    assertThat(admin("placement").code()).isOne();
    assertThat(Run.halcyon(List.of("doctor", "--router=" + cluster.routerAddress())).out())
        .contains("placement group 1");
    client.sql().update("CREATE INDEX ON free (id)");
    assertThat(client.sql().query("SELECT count(*) FROM free").getFirst().getLong(0))
        .isEqualTo(100);

    EmbeddedNode relabelled = cluster.node(1);
    relabelled.start(relabelled.config().withLabels(Map.of("region", "us")));
    assertThat(relabelled.running().orElseThrow().whenClosed())
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .withMessageContaining("must include region=eu");

    rules.drop(1);
    for (EmbeddedNode node : region) {
      node.start();
    }
  }

  /// Runs while the dropped rule waits out the GC window.
  @Test
  @Order(2)
  void theReplicationFactorChangesUnderWritesAndDroppedShardsAreDeleted() {
    assertThat(admin("replication", "7").err()).contains("needs as many active nodes");
    replicate(5);

    // A node may get a shard back before it has deleted its removed replica.
    assertThat(admin("replication", "3", "--wait=0s").code()).isZero();
    Eventually.holds(
        "a removal",
        PATIENCE,
        () ->
            routerView(cluster).getShards(0).hasMove()
                || routerView(cluster).getShards(0).getReplicasCount() < 5);
    replicate(5);
    replicate(1);
    replicate(3);

    assertThat(admin("replication", "3").out())
        .isEqualToIgnoringNewLines("the replication factor is 3");
    Eventually.holds(
        "the shards' deletion",
        PATIENCE,
        () ->
            routerView(cluster).getShardsCount() == 2
                && holders(2).isEmpty()
                && holders(3).isEmpty());
    assertThat(admin("placement").out()).contains("no placement rules");
  }

  private void replicate(int factor) {
    Eventually.holds(
        "the command",
        PATIENCE,
        () -> admin("replication", Integer.toString(factor), "--wait=0s").code() == 0);
    Eventually.holds(
        "factor " + factor,
        PATIENCE,
        () -> {
          assertThat(client.increment("count", 1).value()).isEqualTo(++count);
          return routerView(cluster).getGrantors().getCurrentCount() == factor
              && Placements.shards(routerView(cluster), 0).stream()
                  .allMatch(shard ->
                      !shard.hasMove()
                          && shard.getReplicasCount() == factor
                          && holders(shard.getId()).size() == factor);
        });
  }

  /// Returns the numbers of the nodes that have a shard's store on disk.
  private static List<Integer> holders(int shard) {
    return cluster.nodes().stream()
        .filter(node -> Files.exists(node.config().data().resolve("stores").resolve("s" + shard)))
        .map(EmbeddedNode::number)
        .toList();
  }

  private static Run admin(String... words) {
    List<String> line = new ArrayList<>(List.of("admin"));
    line.addAll(List.of(words));
    line.add("--router=" + cluster.routerAddress());
    return Run.halcyon(line);
  }
}
