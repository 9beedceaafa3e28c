package io.halcyon.chaos.nemesis;

import static io.halcyon.chaos.cluster.FiveNodes.SERVERS;
import static io.halcyon.chaos.cluster.FiveNodes.TOPOLOGY;
import static io.halcyon.chaos.cluster.FiveNodes.nodes;
import static io.halcyon.chaos.cluster.ServerId.node;
import static io.halcyon.chaos.cluster.ServerId.router;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.cluster.Topology;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ImpactTest {
  private static final Duration LENGTH = Duration.ofSeconds(1);

  private static Impact of(Fault fault) {
    return Impact.of(fault, TOPOLOGY, SERVERS);
  }

  private static Impact cut(List<ServerId> some, List<ServerId> others) {
    return of(new Fault.Cut(Partition.between("cut", some, others), LENGTH));
  }

  @Test
  void oneNodeAffectsOnlyTheShardsThatItLeads() {
    assertThat(of(new Fault.Pause(node(4), LENGTH)).shards()).isEmpty();
    assertThat(of(new Fault.Pause(node(1), LENGTH)).shards()).containsExactly(0);
    assertThat(of(new Fault.Kill(node(3), LENGTH)).shards()).containsExactly(2);
  }

  @Test
  void twoFollowersCostAShardItsQuorum() {
    assertThat(of(new Fault.KillSome(nodes(4, 5), LENGTH)).shards()).containsExactly(2);
  }

  @Test
  void aPartitionAffectsTheShardsWhoseLeaderIsInTheirMinority() {
    assertThat(cut(nodes(1, 2), nodes(3, 4, 5)).shards()).containsExactly(1);
  }

  @Test
  void oneDirectionIsEnoughToCutALeaderOff() {
    for (Partition each :
        List.of(Partition.deaf(node(2), SERVERS), Partition.mute(node(2), SERVERS))) {
      assertThat(of(new Fault.Cut(each, LENGTH))).isEqualTo(new Impact(Set.of(1), Set.of()));
    }
  }

  @Test
  void aRoutersFaultAffectsNoShard() {
    Impact firstRouter = new Impact(Set.of(), Set.of(router(1)));

    assertThat(of(new Fault.Pause(router(1), LENGTH))).isEqualTo(firstRouter);
    assertThat(cut(List.of(router(1)), nodes(2))).isEqualTo(firstRouter);
    assertThat(cut(List.of(router(1)), nodes(1, 4)).routers()).isEmpty();
  }

  @Test
  void aRouterMustServeIfItReachesEveryPossibleLeaderThroughAtMostOneNode() {
    assertThat(serving(List.of(router(1)), nodes(2))).containsOnly(router(1), router(2));
    assertThat(serving(nodes(2), nodes(3))).containsOnly(router(1), router(2));
    assertThat(serving(nodes(3), SERVERS)).containsOnly(router(1), router(2));
    assertThat(serving(List.of(router(1)), SERVERS)).containsOnly(router(2));
    assertThat(serving(nodes(2, 3), SERVERS)).isEmpty();
    assertThat(Impact.serving(new Fault.CutClients(router(2), LENGTH), TOPOLOGY, SERVERS))
        .containsOnly(router(1));
  }

  private static Set<ServerId> serving(List<ServerId> some, List<ServerId> others) {
    Fault cut = new Fault.Cut(Partition.between("cut", some, others), LENGTH);
    return Impact.serving(cut, TOPOLOGY, SERVERS);
  }

  @Test
  void aTransferAffectsTheDataShardsThatMove() {
    assertThat(of(new Fault.Transfer(node(3))).shards()).containsExactly(1);
    assertThat(of(new Fault.Transfer(node(5))).shards()).containsExactly(2);
  }

  @Test
  void aShardWithoutALeaderCountsAsAffected() {
    Topology electing =
        new Topology(
            TOPOLOGY.ring(),
            List.of(TOPOLOGY.shard(1), new Topology.Shard(2, nodes(3, 4, 5), Optional.empty(), 0)));

    assertThat(Impact.of(new Fault.Backup(), electing, SERVERS).shards()).containsExactly(2);
  }
}
