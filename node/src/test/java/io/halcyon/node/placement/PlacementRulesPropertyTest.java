package io.halcyon.node.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.core.version.Finalization;
import io.halcyon.node.rebalance.RingPlans;
import io.halcyon.node.rebalance.RuleRecords;
import io.halcyon.node.testing.TestPlacement;
import io.halcyon.proto.v1.ChangePlacementRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.NodeRecord.Liveness;
import io.halcyon.proto.v1.PlacementRule;
import io.halcyon.proto.v1.ReplicaMove;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.state.Placements;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The pure placement functions under random rules, replication factors and node faults.
class PlacementRulesPropertyTest {
  private ClusterState state =
      ClusterState.newBuilder()
          .setLevel(Finalization.AFTER)
          .putSettings(ClusterSettings.REPLICATION, "3")
          .build();

  private void edit(Consumer<ClusterState.Builder> edit) {
    ClusterState.Builder after = state.toBuilder();
    edit.accept(after);
    state = after.build();
  }

  private void addNode(int region, int zone) {
    edit(after ->
        after
            .addNodesBuilder()
            .setId(state.getNodesCount() + 1)
            .setLiveness(Liveness.ACTIVE)
            .putLabels("region", "r" + region)
            .putLabels("zone", "z" + region + zone));
  }

  /// Nodes 1 to 3 are in region 0, 4 to 6 in region 1, and 7 to 9 in region 2.
  private void start() {
    IntStream.range(0, 9).forEach(i -> addNode(i / 3, i % 3));
    edit(after -> after.addShardsBuilder().addReplicasBuilder().setNode(1));
    state = RingPlans.withNewShard(state, 0);
  }

  private void define(String name, Map<String, String> labels, String zone) {
    var rule = PlacementRule.newBuilder().setName(name).putAllLabels(labels).setLeaderZone(zone);
    state =
        RuleRecords.changed(state, ChangePlacementRequest.newBuilder().setDefine(rule).build(), 0);
    state =
        RuleRecords.with(
            state,
            RuleRecords.named(state, name).orElseThrow().toBuilder()
                .setPhase(PlacementRule.Phase.ACTIVE));
  }

  private void replicate(int factor) {
    state =
        RuleRecords.changed(
            state, ChangePlacementRequest.newBuilder().setReplication(factor).build(), 0);
  }

  @SeededTest(runs = 60)
  void noMoveBreaksARuleAndAllRulesAreMetOnceNodesSuffice(RandomGenerator random) {
    start();
    define("a", Map.of("region", "r0"), "z01");
    for (int event = 0; event < 60; event++) {
      try {
        disturb(random);
      } catch (HalcyonException e) {
        assertThat(e).hasMessageContaining("node");
      }
      Set<Long> lost =
          state.getNodesList().stream()
              .filter(node -> node.getLiveness() == Liveness.DOWN && random.nextBoolean())
              .map(NodeRecord::getId)
              .collect(Collectors.toSet());
      adopt(TestPlacement.next(state, lost, true));
      state.getShardsList().stream().filter(_ -> random.nextBoolean()).forEach(this::advance);
    }

    edit(after ->
        after
            .getNodesBuilderList()
            .forEach(node -> node.setLiveness(Liveness.ACTIVE).setDraining(false)));
    IntStream.range(0, 21).forEach(i -> addNode(i % 3, i / 3 % 3));
    settle(true);

    assertThat(Placements.unmet(state)).isZero();
    for (ShardRecord shard : state.getShardsList()) {
      List<Long> hosts = Layout.replicas(shard);
      assertThat(hosts)
          .doesNotHaveDuplicates()
          .hasSize(Math.max(shard.getId() == 0 ? 5 : 1, Placements.replication(state)))
          .noneMatch(host -> node(host).getDecommissioning());
      hosts.forEach(host -> assertAllowed(shard, host));
      assertThat(Placements.rule(state, shard.getGroup()).getLeaderZone())
          .isIn("", node(hosts.getFirst()).getLabelsOrThrow("zone"));
    }
  }

  private void disturb(RandomGenerator random) {
    int node = random.nextInt(state.getNodesCount());
    int region = random.nextInt(3);
    ShardRecord shard = state.getShards(random.nextInt(state.getShardsCount()));
    switch (random.nextInt(8)) {
      case 0 ->
          edit(after ->
              after
                  .getNodesBuilder(node)
                  .setLiveness(random.nextBoolean() ? Liveness.DOWN : Liveness.ACTIVE));
      case 1 -> edit(after -> after.getNodesBuilder(node).setDraining(random.nextBoolean()));
      case 2 ->
          edit(after ->
              after
                  .getNodesBuilder(node)
                  .setDecommissioning(Placement.refusal(state, node + 1).isEmpty()));
      case 3 -> replicate(1 + 2 * random.nextInt(4));
      case 4 ->
          define(
              "rule" + random.nextInt(3),
              random.nextInt(4) == 0 ? Map.of() : Map.of("region", "r" + region),
              random.nextBoolean() ? "" : "z" + region + random.nextInt(3));
      case 5 -> {
        state = RingPlans.withNewShard(state, shard.getGroup());
        Layout.replicas(state.getShardsList().getLast())
            .forEach(host -> assertAllowed(shard, host));
        adopt(
            SplitPlacement.separated(
                state, shard.getId(), state.getLastShard(), node + 1, Disks.UNLIMITED));
      }
      default -> addNode(region, random.nextInt(3));
    }
  }

  /// Checks the moves that a state begins.
  private void adopt(ClusterState next) {
    for (ShardRecord shard : next.getShardsList()) {
      if (shard.hasMove() && !state.getShards(shard.getId()).hasMove()) {
        List<Long> after = Layout.hosts(shard);
        if (shard.getMove().getTo() == 0) {
          assertThat(after)
              .filteredOn(host -> node(host).getLiveness() == Liveness.ACTIVE)
              .hasSizeGreaterThan(after.size() / 2);
        } else {
          assertAllowed(shard, shard.getMove().getTo());
        }
      }
    }
    state = next;
  }

  private void assertAllowed(ShardRecord shard, long host) {
    assertThat(Placements.rule(state, shard.getGroup()).getLabelsOrDefault("region", ""))
        .isIn("", node(host).getLabelsOrThrow("region"));
  }

  private NodeRecord node(long id) {
    return state.getNodes((int) id - 1);
  }

  private void advance(ShardRecord shard) {
    ReplicaMove move = shard.getMove();
    state =
        move.getTo() == 0 || Layout.replicas(shard).contains(move.getTo())
            ? MoveRecords.ended(state, shard.getId(), move)
            : MoveRecords.gained(state, shard.getId(), move);
  }

  private void settle(boolean balance) {
    for (int steps = 0; ; steps++) {
      assertThat(steps).as("steps without coming to rest").isLessThan(500);
      ClusterState before = state;
      adopt(TestPlacement.next(state, Set.of(), balance));
      state.getShardsList().forEach(this::advance);
      if (state.equals(before)) {
        return;
      }
    }
  }

  @Test
  void whatCannotBeMetIsRefused() {
    start();
    define("a", Map.of("region", "r0"), "");

    assertThatThrownBy(() -> define("b", Map.of("zone", "z00"), ""))
        .hasMessageContaining("(1 of 3)");
    assertThatThrownBy(() -> define("a", Map.of("region", "r0"), "z10"))
        .hasMessageContaining("is in its leader zone");
    assertThatThrownBy(() -> define("b\n", Map.of(), ""))
        .hasMessageContaining("control characters");
    assertThatThrownBy(() -> replicate(5)).hasMessageContaining("(3 of 5)");
    assertThatThrownBy(() -> replicate(2)).hasMessageContaining("1, 3, 5 or 7");
    assertThat(Placement.refusal(state, 2).orElseThrow()).contains("2 other nodes with region=r0");
    IntStream.range(1, PlacementGroups.MAX).forEach(i -> define("rule" + i, Map.of(), ""));
    assertThatThrownBy(() -> define("b", Map.of(), "")).hasMessageContaining("at most 63");
  }

  @Test
  void aRuleThatAReturningNodeMeetsMayBeRetried() {
    start();
    edit(after -> after.getNodesBuilder(0).setLiveness(Liveness.DOWN));
    edit(after -> after.getNodesBuilder(3).setDraining(true));

    assertThat(refusal(Map.of("region", "r0"), ""))
        .matches(Failure::safeToRetry)
        .extracting(Failure::message)
        .asString()
        .endsWith("(2 of 3); retry after the return of n1");
    assertThat(refusal(Map.of(), "z00")).matches(Failure::safeToRetry);
    assertThat(refusal(Map.of("region", "r1"), "")).matches(Failure::safeToRetry);
    assertThat(refusal(Map.of("zone", "z00"), "")).isInstanceOf(Failure.Invalid.class);
    assertThat(refusal(Map.of("region", "r0"), "z10")).isInstanceOf(Failure.Invalid.class);

    edit(after -> after.getNodesBuilder(0).setDecommissioning(true));
    assertThat(refusal(Map.of("region", "r0"), "")).isInstanceOf(Failure.Invalid.class);

    edit(after -> after.getNodesBuilder(0).setDecommissioning(false).setLiveness(Liveness.ACTIVE));
    define("a", Map.of("region", "r0"), "z00");
    assertThat(RuleRecords.named(state, "a")).isPresent();
  }

  private Failure refusal(Map<String, String> labels, String zone) {
    return catchThrowableOfType(HalcyonException.class, () -> define("a", labels, zone)).failure();
  }

  @Test
  void aNodeMayNotShedALabelButMayRestartAfterItsRuleHasChanged() {
    start();
    define("a", Map.of("region", "r0"), "");

    assertThatThrownBy(() -> LabelChanges.check(state, 1, Map.of()))
        .hasMessageContaining("must include region=r0");
    LabelChanges.check(state, 1, Map.of("region", "r0", "zone", "other"));
    LabelChanges.check(state, 4, Map.of());

    define("a", Map.of("region", "r1"), "");
    LabelChanges.check(state, 1, node(1).getLabelsMap());
    assertThat(Placements.unmet(state)).isOne();
    settle(false);
    assertThat(Layout.replicas(state.getShards(2))).containsExactlyInAnyOrder(4L, 5L, 6L);
  }
}
