package io.halcyon.router.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.version.Finalization;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.KeyLoad;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaLoad;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.router.admin.Finding.Severity;
import io.halcyon.rpc.version.Build;
import io.halcyon.rpc.version.ClusterVersions;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterDiagnosticsTest {
  private final ClusterState.Builder state =
      ClusterState.newBuilder()
          .setLevel(Finalization.BEFORE)
          .putSettings(ClusterSettings.REPLICATION, "3");
  private final GetClusterResponse.Builder cluster = GetClusterResponse.newBuilder();

  /// Three nodes with a replica of each of two shards; n1 leads.
  ClusterDiagnosticsTest() {
    for (int node = 1; node <= 3; node++) {
      state.addNodes(NodeRecord.newBuilder().setId(node).setLiveness(NodeRecord.Liveness.ACTIVE));
    }
    for (int shard = 0; shard <= 1; shard++) {
      ShardRecord.Builder record = ShardRecord.newBuilder().setId(shard);
      for (int node = 1; node <= 3; node++) {
        record.addReplicas(ReplicaRecord.newBuilder().setNode(node));
        cluster.addReplicas(
            ReplicaStatus.newBuilder()
                .setShard(shard)
                .setNode(node)
                .setLeaderNode(1)
                .setCommitIndex(50_000)
                .setAppliedIndex(50_000));
      }
      state.addShards(record);
    }
  }

  @Test
  void shardsOfANodeThatIsDownAreUnderreplicated() {
    assertThat(ClusterSummary.underreplicated(state.build())).isZero();
    state.getNodesBuilder(2).setLiveness(NodeRecord.Liveness.DOWN);
    assertThat(ClusterSummary.underreplicated(state.build())).isEqualTo(2);
  }

  private List<Finding> findings() {
    return ClusterDiagnostics.of(cluster.setState(state).build());
  }

  private void lose(int node) {
    state.getNodesBuilder(node - 1).setLiveness(NodeRecord.Liveness.DOWN);
    cluster
        .getReplicasBuilderList()
        .forEach(replica -> {
          if (replica.getNode() == node) {
            replica.clearLeaderNode().setProblem("node does not answer");
          }
        });
  }

  @Test
  void nothingIsSaidOfAHealthyCluster() {
    assertThat(findings()).isEmpty();
  }

  @Test
  void theOldestIntentIsNamedOnceItIsOld() {
    ReplicaStatus.Builder leader =
        cluster.getReplicasBuilder(3).setIntents(12).setOldestIntentMillis(900);
    assertThat(findings()).isEmpty();
    leader.setOldestIntentMillis(400_000);
    assertThat(findings())
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.where()).isEqualTo("s1");
          assertThat(finding.what()).startsWith("12 unresolved intents, the oldest for 400 s");
        });
  }

  @Test
  void aReadThatKeepsHoursOfVersionsIsNamed() {
    state.addHoldsBuilder().setHolder("r1:7400").setTimestamp(1).setRenewedMillis(59 * 60_000);
    assertThat(findings()).isEmpty();
    state.getHoldsBuilder(0).setRenewedMillis(125 * 60_000);
    assertThat(findings())
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.where()).isEqualTo("router r1:7400");
          assertThat(finding.what()).startsWith("holds a snapshot that is 2 h 5 min old");
        });
  }

  @Test
  void aShardThatIsBusyWithOneKeyIsSaidToBe() {
    ReplicaLoad.Builder load = ReplicaLoad.newBuilder().setRate(5_000);
    cluster.getReplicasBuilder(3).setLoad(load.addHotKeys(KeyLoad.newBuilder().setRate(2_000)));
    assertThat(findings()).isEmpty();
    cluster.getReplicasBuilder(3).getLoadBuilder().getHotKeysBuilder(0).setRate(4_000);
    assertThat(findings())
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.where()).isEqualTo("s1");
          assertThat(finding.what()).isEqualTo("80 % of 5,000 requests a second are for one key");
        });
  }

  @Test
  void aRouterThatKnowsNoNodeSaysSo() {
    assertThat(ClusterDiagnostics.of(GetClusterResponse.getDefaultInstance()))
        .extracting(Finding::severity)
        .containsExactly(Severity.CRITICAL);
  }

  @Test
  void aLostNodeIsNamedWithTheShardsThatDependOnTheOthers() {
    lose(3);
    assertThat(findings()).extracting(Finding::where).containsExactlyInAnyOrder("n3", "s0, s1");
    assertThat(findings()).allMatch(each -> each.severity() == Severity.WARNING);
  }

  @Test
  void aShardWithoutALeaderComesFirst() {
    lose(1);
    lose(2);
    assertThat(findings().getFirst())
        .satisfies(first -> {
          assertThat(first.severity()).isEqualTo(Severity.CRITICAL);
          assertThat(first.advice()).contains("n1, n2, n3", "needs 2");
        });
  }

  @Test
  void aReplicaThatHasFailedOnAnActiveNodeIsNamedWithItsProblem() {
    cluster.getReplicasBuilder(5).setProblem("checksum mismatch");
    assertThat(findings())
        .anySatisfy(each -> {
          assertThat(each.where()).isEqualTo("n3 s1");
          assertThat(each.what()).isEqualTo("checksum mismatch");
        });
  }

  @Test
  void aReplicaThatIsFarBehindIsNamed() {
    cluster.getReplicasBuilder(4).setAppliedIndex(1_000);
    assertThat(findings()).extracting(Finding::where).containsExactly("s1 on n2");
  }

  @Test
  void missingReplicasAndAPausedBalanceAreNamed() {
    state.putSettings(ClusterSettings.REPLICATION, "5");
    state.putSettings(ClusterSettings.REBALANCE, ClusterSettings.PAUSED);
    assertThat(findings())
        .extracting(Finding::severity)
        .containsExactly(Severity.WARNING, Severity.NOTICE);
  }

  @Test
  void anUpgradeThatWasNotEndedIsNamed() {
    state
        .getNodesBuilderList()
        .forEach(node -> node.setRelease("2.0").setNewestLevel(Finalization.AFTER));
    assertThat(findings())
        .extracting(Finding::advice)
        .singleElement()
        .asString()
        .contains("upgrade finalize");

    state.getNodesBuilder(0).setRelease("1.0").setNewestLevel(Finalization.BEFORE);
    assertThat(findings())
        .extracting(Finding::where, Finding::what)
        .containsExactly(tuple("n1", "still on 1.0, while other processes run a newer release"));
  }

  @Test
  void aRouterThatCannotServeTheClusterVersionIsAWarning() {
    state.setLevel(22);
    state.getNodesBuilderList().forEach(node -> node.setRelease("0.5.0").setNewestLevel(22));
    cluster
        .getRoutersBuilder()
        .addRouters(Build.reported("0.5.0", 21, 22).router(1, "a:7400"))
        .addRouters(Build.reported("0.1.0+746411f9", 1, 10).router(2, "b:7400"));

    assertThat(findings())
        .extracting(Finding::severity, Finding::where, Finding::what)
        .containsExactly(
            tuple(
                Severity.WARNING,
                "router b:7400",
                "cannot serve cluster version 22: it runs 0.1.0+746411f9, which supports 1 to 10"));
  }

  @Test
  void aClusterThatIsTooOldToRollIsGivenBothWays() {
    state.setLevel(17);
    state.getNodesBuilderList().forEach(node -> node.setRelease("0.3.0").setNewestLevel(17));
    Finding ways =
        new Finding(
            Severity.NOTICE,
            "cluster",
            "its version is 17, too old for a rolling upgrade to this release",
            ClusterVersions.WAYS_FROM_OLD_VERSION);
    assertThat(findings()).containsExactly(ways);

    cluster.getRoutersBuilder().addRouters(Build.reported("0.6.0", 22, 23).router(1, "new:7400"));
    assertThat(findings()).extracting(Finding::where).containsExactly("router new:7400", "cluster");
    assertThat(findings()).endsWith(ways);
  }

  @Test
  void aLateNodeThatIsDownIsNotSaidToRun() {
    state.setLevel(22);
    state.getNodesBuilderList().forEach(node -> node.setRelease("0.5.0").setNewestLevel(22));
    state.getNodesBuilder(2).setRelease("0.3.0").setNewestLevel(17);
    lose(3);

    assertThat(findings())
        .contains(
            new Finding(
                Severity.WARNING,
                "n3",
                "cannot serve cluster version 22: it last ran 0.3.0, which supports 1 to 17",
                "start it with the release that the other processes run"));
  }

  @Test
  void aFillingDiskIsNamedBeforeItStopsPlacement() {
    var disk = cluster.addCapacitiesBuilder().setNode(2).setDiskBytes(100).setDiskUsedBytes(74);
    assertThat(findings()).isEmpty();

    disk.setDiskUsedBytes(75);
    assertThat(findings())
        .containsExactly(
            new Finding(
                Severity.WARNING,
                "n2",
                "its disk is 75 % full: balancing gives it no replicas beyond 80 %",
                "add nodes, enlarge the volumes, or delete data"));
    disk.setDiskUsedBytes(91);
    assertThat(findings().getFirst().what()).contains("not even in a repair");
  }

  @Test
  void disksWithoutRoomForALostNodeAreNamed() {
    state.addNodesBuilder().setId(4).setLiveness(NodeRecord.Liveness.ACTIVE);
    cluster.getReplicasBuilderList().forEach(replica -> replica.setStoreBytes(35));
    for (int node = 1; node <= 4; node++) {
      cluster.addCapacitiesBuilder().setNode(node).setDiskBytes(100).setDiskUsedBytes(70);
    }

    assertThat(findings())
        .extracting(Finding::what)
        .containsExactly("the other disks have no room to rebuild n1 if it is lost");
  }

  @Test
  void memoryIsNamedBeforeItStopsSplits() {
    state.getNodesBuilderList().forEach(node -> node.setReplicasMax(7));
    for (int id = 2; id <= 6; id++) {
      assertThat(findings()).hasSize(id == 6 ? 1 : 0);
      state.addShards(state.getShards(1).toBuilder().setId(id));
      cluster.addAllReplicas(
          Lists.map(
              cluster.getReplicasList().subList(0, 3),
              replica -> replica.toBuilder().setShard(state.getShardsCount() - 1).build()));
    }

    assertThat(findings())
        .allMatch(finding -> finding.advice().contains("more memory"))
        .extracting(Finding::where, Finding::what)
        .containsExactly(
            tuple("cluster", "has 6 shards, and the memory of its nodes holds 6: none can split"),
            tuple(
                "n1, n2, n3",
                "has 7 replicas, and its memory holds 7: it gets no more, not even in a repair"));
  }

  @Test
  void aSystemShardThatHasNotGrownIsNamed() {
    state.addNodesBuilder().setId(4).setLiveness(NodeRecord.Liveness.ACTIVE);
    state.addNodesBuilder().setId(5).setLiveness(NodeRecord.Liveness.ACTIVE);

    assertThat(findings())
        .extracting(Finding::what)
        .containsExactly("the system shard has fewer than 5 replicas");
  }
}
