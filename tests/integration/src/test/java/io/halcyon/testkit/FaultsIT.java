package io.halcyon.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.client.Entry;
import io.halcyon.client.HalcyonClient;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.Pages;
import io.halcyon.node.Node;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.placement.NodeCapacities;
import io.halcyon.proto.v1.ReplicaStatus;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Each fault that the testkit offers, judged by its effect on a real cluster.
@Tag("smoke")
@HalcyonTest
class FaultsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final EmbeddedCluster cluster;
  private final ClusterNetwork network;
  private final HalcyonClient client;

  FaultsIT(EmbeddedCluster cluster) {
    this.cluster = cluster;
    this.network = cluster.network();
    this.client = cluster.client().withTimeout(PATIENCE);
  }

  @AfterEach
  void recover() {
    network.heal();
    cluster.routerClock().reset();
    for (EmbeddedNode node : cluster.nodes()) {
      node.resume();
      node.clock().reset();
    }
    cluster.awaitReady(PATIENCE);
  }

  @Test
  void anIsolatedLeaderLosesItsLeaseAndIsReplaced() {
    EmbeddedNode leader = leader();

    network.isolate(leader);

    awaitLeaseLoss(leader);
    writesAndReads("isolated");
    assertThat(leader()).isNotSameAs(leader);
  }

  @Test
  void theMajorityOfAPartitionServesAndNoMinorityDoes() {
    EmbeddedNode leader = leader();
    List<EmbeddedNode> others = others(leader);

    network.partition(List.of(leader), others);
    awaitLeaseLoss(leader);
    writesAndReads("majority");

    network.partition(others.subList(0, 1), others.subList(1, 2));
    writeFails();

    network.heal();
    writesAndReads("healed");
  }

  @Test
  void aOneWayBlockLeavesTheOppositeDirectionOpen() {
    EmbeddedNode leader = leader();
    EmbeddedNode other = others(leader).getFirst();

    others(leader).forEach(to -> network.blockOneWay(leader, to));

    awaitLeaseLoss(leader);
    writesAndReads("one-way");
    var connection = new EmbeddedChannel(network.gate(other.number()));
    var _ = connection.connect(ClusterView.parse(leader.config().rpcListen()));
    assertThat(connection.writeOutbound("request")).as("reaches the leader").isTrue();
    assertThat(connection.writeInbound("reply")).as("comes back").isFalse();
  }

  @Test
  void nodesThatTheRouterCannotReachServeNoClient() {
    cluster.nodes().forEach(network::isolateFromRouter);

    writeFails();

    Eventually.holds(
        "the nodes reach each other", () -> cluster.nodes().stream().allMatch(EmbeddedNode::ready));
    network.heal();
    writesAndReads("reconnected");
  }

  @Test
  void aPausedLeaderIsReplacedAndItsThreadsStandStill() throws InterruptedException {
    EmbeddedNode leader = leader();
    Node process = leader.running().orElseThrow();

    leader.pause();
    Thread checkingTheLease = Thread.ofPlatform().start(process::active);
    writesAndReads("paused");

    assertThat(leader.ready()).isFalse();
    assertThat(checkingTheLease.isAlive()).isTrue();
    leader.resume();
    assertThat(checkingTheLease.join(PATIENCE)).isTrue();
    Eventually.holds("the node is back", leader::ready);
  }

  @Test
  void aPausedNodeCanBeKilledAndRestarted() throws IOException {
    EmbeddedNode node = cluster.node(2);
    node.pause();
    writesAndReads("before the kill");

    node.kill();

    assertThatThrownBy(node::pause).hasMessageContaining("node 2 is stopped");
    node.start();
    Eventually.holds("the node is back", node::ready);
  }

  @Test
  void aNodeMayStopOnlyWhileItsShardsKeepTheirQuorum() throws IOException {
    EmbeddedNode missing = cluster.node(1);
    EmbeddedNode stopping = cluster.node(3);
    String missingId = missing.running().orElseThrow().id().orElseThrow().toString();
    missing.stop();

    assertThat(prepareStop(stopping))
        .contains("would have no quorum", missingId + " does not answer");
    writesAndReads("while it waits");

    missing.start();
    Eventually.holds("it may stop", () -> prepareStop(stopping).contains("may stop"));
    assertThat(prepareStop(cluster.node(2))).contains("would have no quorum");
    stopping.stop();
    writesAndReads("after it has stopped");
    stopping.start();
  }

  private static String prepareStop(EmbeddedNode node) {
    return Pages.post(node.config().httpListen(), "/prepare-stop").body();
  }

  @Test
  void serversNoticeTheirWrongClocks() {
    EmbeddedNode node = cluster.node(1);

    node.clock().offset(Duration.ofHours(2));
    cluster.routerClock().jump(Duration.ofHours(1));
    awaitUnready(node.config().httpListen(), "the wall clock is 2h ahead");
    awaitUnready(cluster.routerHttpAddress(), "the wall clock is 1h ahead");

    node.clock().jump(Duration.ofHours(-5));
    awaitUnready(node.config().httpListen(), "the wall clock is 3h behind");
    writesAndReads("skewed");

    node.clock().reset();
    Eventually.holds("the node is ready again", node::ready);
  }

  @Test
  void meaninglessPartitionsAreRefused() {
    EmbeddedNode node = cluster.node(1);
    var stranger =
        new EmbeddedNode(1, node.config(), new ClusterNetwork(), NodeCapacities.ofHeap(0));

    assertThatThrownBy(() -> network.partition(List.of(node), cluster.nodes()))
        .hasMessageContaining("[1] and [1, 2, 3]");
    assertThatThrownBy(() -> network.blockOneWay(node, node)).hasMessageContaining("itself");
    assertThatThrownBy(() -> network.isolate(stranger)).hasMessageContaining("another cluster");
  }

  private void writesAndReads(String value) {
    client.put("key", value);
    assertThat(client.get("key").map(Entry::text)).contains(value);
  }

  private void writeFails() {
    assertThatThrownBy(() -> client.withTimeout(Duration.ofSeconds(1)).put("unreachable", "x"))
        .isInstanceOf(HalcyonException.class);
  }

  private static void awaitLeaseLoss(EmbeddedNode node) {
    Eventually.holds("the node loses its lease", () -> !node.running().orElseThrow().active());
  }

  private static void awaitUnready(String http, String why) {
    Eventually.holds(why, () -> Pages.get(http, "/readyz").body().contains(why));
  }

  private List<EmbeddedNode> others(EmbeddedNode node) {
    return cluster.nodes().stream().filter(other -> other.number() != node.number()).toList();
  }

  /// Returns the leader of the only data shard.
  private EmbeddedNode leader() {
    client.put("leader", "wanted");
    ReplicaStatus newest =
        dataReplicas().stream()
            .filter(replica -> replica.getLeaderNode() != 0)
            .max(Comparator.comparingLong(ReplicaStatus::getTerm))
            .orElseThrow();
    return cluster.node(Math.toIntExact(newest.getLeaderNode()));
  }

  private List<ReplicaStatus> dataReplicas() {
    return cluster.admin().cluster().getReplicasList().stream()
        .filter(replica -> replica.getShard() != 0)
        .toList();
  }
}
