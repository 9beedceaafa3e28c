package io.halcyon.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoveryPlanTest {
  private static final ShardId DATA = new ShardId(1);

  private static List<NodeId> nodes(long... ids) {
    return Arrays.stream(ids).mapToObj(NodeId::new).toList();
  }

  /// Five nodes; the system shard's voters are the first three, the data shard's are as given.
  private static SurvivorReport survivor(long id, long term, long index, List<NodeId> voters) {
    ClusterState.Builder state = ClusterState.newBuilder().setClusterId("c").setVersion(id);
    IntStream.rangeClosed(1, 5).forEach(each -> state.addNodesBuilder().setId(each));
    state.addShardsBuilder().setId(0);
    state.addShardsBuilder().setId(1);
    NodeId node = new NodeId(id);
    return new SurvivorReport(
        node,
        1,
        state.build(),
        List.of(
            new SurvivorReport.ReplicaReport(ShardId.SYSTEM, node, 1, 1, nodes(1, 2, 3)),
            new SurvivorReport.ReplicaReport(DATA, node, term, index, voters)));
  }

  @Test
  void theLaterTermCountsMoreThanTheLongerLogInWhateverOrderReportsCome() {
    List<NodeId> all = nodes(1, 2, 3, 4, 5);
    List<SurvivorReport> reports = List.of(survivor(1, 2, 90, all), survivor(2, 3, 50, all));
    RecoveryPlan plan = RecoveryPlan.of(reports);
    assertThat(plan.lost()).isEqualTo(nodes(3, 4, 5));
    assertThat(plan.shards())
        .extracting(RecoveryPlan.ShardPlan::majority)
        .containsExactly(true, false);
    assertThat(plan.state().getShards(1).getReplicasList())
        .extracting(ReplicaRecord::getNode)
        .containsExactly(2L);
    assertThat(RecoveryPlan.of(reports.reversed()).state()).isEqualTo(plan.state());
  }

  @Test
  void aReplicaThatWasMovedAwayMakesNoMajorityWithItsSuccessor() {
    RecoveryPlan plan =
        RecoveryPlan.of(
            List.of(survivor(1, 1, 5, nodes(1, 4, 5)), survivor(2, 1, 9, nodes(2, 4, 5))));
    assertThat(plan.shards().getLast().forced()).isTrue();
    assertThat(plan.shards().getLast().best().node()).isEqualTo(new NodeId(2));
  }

  @Test
  void whatIsNotNeededOrCannotHelpIsRefused() {
    SurvivorReport first = survivor(1, 1, 1, nodes(1, 2, 3));
    assertThatThrownBy(() -> RecoveryPlan.of(List.of(first, survivor(2, 1, 1, nodes(1, 2, 3)))))
        .hasMessageContaining("every shard has its majority");
    assertThatThrownBy(() -> RecoveryPlan.of(List.of(first, first)))
        .hasMessageContaining("the same node");
    SurvivorReport partly =
        new SurvivorReport(first.node(), 1, first.state(), first.replicas().subList(0, 1));
    assertThatThrownBy(() -> RecoveryPlan.of(List.of(partly)))
        .hasMessageContainingAll("s1", "restore a backup");
  }

  @Test
  void aReportIsReadWholeOrNotAtAll(@TempDir Path directory) throws IOException {
    SurvivorReport report = survivor(1, 2, 3, List.of());
    Path file = directory.resolve("n1.report");
    assertThat(SurvivorReport.read(Files.writeString(file, report.text() + "\r\n")))
        .isEqualTo(report);
    for (int length = 0; length < report.text().length(); length++) {
      Files.writeString(file, report.text().substring(0, length));
      assertThatThrownBy(() -> SurvivorReport.read(file))
          .hasMessageContaining("not a whole report");
    }
  }

  @Test
  void theUnopenedChildOfASplitFollowsItsParent() {
    SurvivorReport left = survivor(2, 1, 1, nodes(1, 2, 3));
    ClusterState.Builder state = left.state().toBuilder();
    state.addShardsBuilder().setId(2).setSplitFrom(1).setFounded(true);
    state.getSplitBuilder().setParent(1).setChild(2);

    ShardRecord child =
        RecoveryPlan.of(List.of(new SurvivorReport(left.node(), 1, state.build(), left.replicas())))
            .state()
            .getShards(2);

    assertThat(child.getReplicasList()).extracting(ReplicaRecord::getNode).containsExactly(2L);
    assertThat(child.getFounded()).isTrue();
  }
}
