package io.halcyon.node.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.node.testing.TestPlacement;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.NodeRecord.Liveness;
import io.halcyon.proto.v1.ReplicaMove;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which replica moves next.
class PlacementTest {
  private static final Set<Long> NOBODY = Set.of();

  private final ClusterState.Builder state =
      ClusterState.newBuilder().putSettings(ClusterSettings.REPLICATION, "3");

  private int changesOfLeader;

  private void nodes(int count) {
    for (int i = 0; i < count; i++) {
      state.addNodes(
          NodeRecord.newBuilder().setId(state.getNodesCount() + 1).setLiveness(Liveness.ACTIVE));
    }
  }

  private void shard(long... hosts) {
    ShardRecord.Builder shard = ShardRecord.newBuilder().setId(state.getShardsCount());
    for (long host : hosts) {
      shard.addReplicas(ReplicaRecord.newBuilder().setNode(host));
    }
    state.addShards(shard);
  }

  private static ReplicaMove move(long to, long from) {
    return ReplicaMove.newBuilder().setTo(to).setFrom(from).build();
  }

  private static List<ReplicaMove> moves(ClusterState state) {
    return state.getShardsList().stream()
        .filter(ShardRecord::hasMove)
        .map(ShardRecord::getMove)
        .toList();
  }

  private List<ReplicaMove> next(Set<Long> lost) {
    return moves(TestPlacement.next(state.build(), lost, true));
  }

  @Test
  void nothingMovesInAnEvenCluster() {
    nodes(3);
    shard(1, 2, 3);
    shard(2, 3, 1);
    shard(3, 1, 2);

    assertThat(TestPlacement.next(state.build(), NOBODY, true)).isEqualTo(state.build());
  }

  @Test
  void leadershipPassesAlongAChainToANodeThatSharesNoShardWithTheBusiest() {
    nodes(5);
    shard(1, 2, 5, 3, 4);
    shard(1, 2, 3);
    shard(1, 2, 4);
    shard(2, 3, 5);
    shard(3, 4, 5);
    shard(4, 1, 5);

    ClusterState after = TestPlacement.next(state.build(), NOBODY, true);

    assertThat(moves(after)).isEmpty();
    assertThat(after.getShardsList().stream().skip(1).map(Layout::leader))
        .containsExactlyInAnyOrder(1L, 2L, 3L, 4L, 5L);
    assertThat(TestPlacement.next(after, NOBODY, true)).isEqualTo(after);
  }

  @Test
  void aRestartOfTheNodeThatGainsIsWaitedForUnlessTheShardLacksAReplica() {
    nodes(4);
    shard(1, 2, 3);
    state.getNodesBuilder(3).setLiveness(Liveness.DOWN);
    ShardRecord moved = state.getShards(0).toBuilder().setMove(move(4, 3)).build();
    ShardRecord grown = moved.toBuilder().setMove(move(4, 0)).build();

    assertThat(Placement.targetDownTimeout(state.build(), moved)).hasMinutes(3);
    assertThat(Placement.targetDownTimeout(state.build(), grown)).hasSeconds(20);
    state.getNodesBuilder(0).setLiveness(Liveness.DOWN);
    assertThat(Placement.targetDownTimeout(state.build(), moved)).hasSeconds(20);
  }

  @Test
  void theReplicasOfALostNodeGoWhereThereIsNone() {
    nodes(4);
    shard(1, 2, 3);

    assertThat(next(Set.of(2L))).containsExactly(move(4, 2));
  }

  @Test
  void aLostReplicaStaysListedIfNobodyCanTakeIt() {
    nodes(3);
    shard(1, 2, 3);

    assertThat(next(Set.of(2L))).isEmpty();
  }

  @Test
  void noReplicaIsPlacedOnANodeThatIsDownOrDrainingOrLeaves() {
    nodes(6);
    shard(1, 2, 3);
    state.getNodesBuilder(3).setLiveness(Liveness.DOWN);
    state.getNodesBuilder(4).setDraining(true);
    state.getNodesBuilder(5).setDecommissioning(true);

    assertThat(next(Set.of(1L))).isEmpty();
  }

  @Test
  void aSmallClusterGetsItsReplicasWhenThereAreNodesForAnOddNumber() {
    nodes(1);
    shard(1);
    nodes(1);
    assertThat(next(NOBODY)).as("two of two would both be needed").isEmpty();

    nodes(1);

    assertThat(next(NOBODY)).containsExactly(move(2, 0));
  }

  @Test
  void aShardWithADeadReplicaLosesNoLiveOneForBalance() {
    nodes(4);
    shard(1, 2, 3);
    shard(1, 2, 3);
    state.getNodesBuilder(2).setLiveness(Liveness.DOWN);

    assertThat(next(NOBODY)).isEmpty();
    assertThat(next(Set.of(3L))).containsExactly(move(4, 3));
  }

  @Test
  void pausingStopsBalanceAndNotRepair() {
    nodes(4);
    shard(1, 2, 3);
    shard(2, 3, 1);
    assertThat(next(NOBODY)).singleElement().returns(4L, ReplicaMove::getTo);
    state.putSettings(ClusterSettings.REBALANCE, ClusterSettings.PAUSED);

    assertThat(next(NOBODY)).isEmpty();
    assertThat(next(Set.of(3L))).containsExactly(move(4, 3));
  }

  @Test
  void aZoneThatHasNoneIsBetterThanANodeThatHasLess() {
    nodes(5);
    List<String> zones = List.of("a", "b", "c", "a", "c");
    for (int i = 0; i < zones.size(); i++) {
      state.getNodesBuilder(i).putLabels("zone", zones.get(i));
    }
    shard(1, 2, 3);
    shard(1, 2, 5);
    shard(2, 3, 5);

    assertThat(next(Set.of(3L)))
        .as("4 has less, but in zone a there is one")
        .containsExactly(move(5, 3));
  }

  @Test
  void aNodeCannotLeaveIfTooFewAreLeft() {
    nodes(3);
    shard(1, 2, 3);
    assertThat(Placement.refusal(state.build(), 2))
        .hasValueSatisfying(why -> assertThat(why).contains("add a node first"));

    nodes(1);

    assertThat(Placement.refusal(state.build(), 2)).isEmpty();
  }

  @Test
  void whoLeadsIsEvenedOutAndTheSystemShardLeftAlone() {
    nodes(3);
    shard(1, 2, 3);
    shard(1, 2, 3);
    shard(1, 2, 3);
    shard(1, 3, 2);
    assertThat(leaders(settled())).containsExactly(1L, 2L, 3L, 1L);
  }

  @ParameterizedTest
  @CsvSource({"3, 0", "6, 1", "12, 3"})
  void aFourthNodeCostsNoMoreElectionsThanBalanceNeeds(int shards, int elections) {
    nodes(4);
    for (int i = 0; i <= shards; i++) {
      shard(i % 3 + 1, (i + 1) % 3 + 1, (i + 2) % 3 + 1);
    }
    List<Long> after = leaders(settled());
    assertThat(changesOfLeader).isEqualTo(elections);
    assertThat(after).startsWith(1L).filteredOn(node -> node == 4).hasSize(elections);
  }

  @Test
  void aNewShardIsLedWhereFewestAre() {
    nodes(3);
    shard(1, 2, 3);
    shard(1, 2, 3);
    shard(2, 3, 1);
    assertThat(Placement.ofNewShard(state.build(), ShardRecord.newBuilder().setId(3).build()))
        .containsExactly(3L, 1L, 2L);
  }

  /// Begins as many moves at a time as there are, until nothing is left to do.
  private ClusterState settled() {
    ClusterState now = state.build();
    while (true) {
      ClusterState begun = TestPlacement.next(now, NOBODY, true);
      ClusterState then = begun.equals(now) ? carriedOut(now) : begun;
      if (then.equals(now)) {
        return now;
      }
      for (int i = 0; i < now.getShardsCount(); i++) {
        changesOfLeader += leaders(now).get(i).equals(leaders(then).get(i)) ? 0 : 1;
      }
      now = then;
    }
  }

  private static List<Long> leaders(ClusterState state) {
    return state.getShardsList().stream().map(shard -> shard.getReplicas(0).getNode()).toList();
  }

  /// From any layout, with nodes that come, leave and are lost, moves carried out one after the
  /// other come to an end, never put two replicas of a shard on a node, and leave nothing behind on
  /// those who leave if enough others are there.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void movesEndInAnEvenLayout(long seed) {
    Random random = new Random(seed);
    nodes(4 + random.nextInt(6));
    int shards = 1 + random.nextInt(12);
    for (int i = 0; i < shards; i++) {
      List<Long> all = new ArrayList<>();
      for (long id = 1; id <= state.getNodesCount(); id++) {
        all.add(id);
      }
      java.util.Collections.shuffle(all, random);
      shard(all.get(0), all.get(1), all.get(2));
    }
    state.getNodesBuilder(0).setDecommissioning(true);

    ClusterState now = state.build();
    int steps = 0;
    for (ClusterState then = TestPlacement.next(now, NOBODY, true);
        !then.equals(now);
        then = TestPlacement.next(now, NOBODY, true)) {
      now = carriedOut(then);
      assertThat(++steps).isLessThan(200);
    }

    int nodes = state.getNodesCount() - 1;
    int systemReplicas = nodes >= 5 ? 5 : 3;
    Map<Long, Integer> load = new TreeMap<>();
    for (ShardRecord shard : now.getShardsList()) {
      assertThat(new HashSet<>(Layout.replicas(shard)))
          .hasSize(shard.getId() == 0 ? systemReplicas : 3);
      Layout.replicas(shard).forEach(host -> load.merge(host, 1, Integer::sum));
    }
    assertThat(load).doesNotContainKey(1L);
    int most = load.values().stream().mapToInt(count -> count).max().orElse(0);
    assertThat(most)
        .isLessThanOrEqualTo(Math.ceilDiv(3 * (shards - 1) + systemReplicas, nodes) + 1);
  }

  private static ClusterState carriedOut(ClusterState state) {
    ClusterState now = state;
    for (ShardRecord shard : state.getShardsList()) {
      if (shard.hasMove()) {
        now = MoveRecords.gained(now, shard.getId(), shard.getMove());
        assertThat(MoveRecords.cancelled(now, shard.getId(), shard.getMove()))
            .as("too late to cancel")
            .isEqualTo(now);
        now = MoveRecords.ended(now, shard.getId(), shard.getMove());
        assertThat(MoveRecords.gained(now, shard.getId(), shard.getMove()))
            .as("somebody who comes late changes nothing")
            .isEqualTo(now);
      }
    }
    return now;
  }

  @Test
  void aShardWithoutAMajorityTakesNoTurnFromOthers() {
    nodes(5);
    shard(1, 2, 3);
    shard(3, 4, 5);
    shard(5, 1, 2);
    state.getNodesBuilder(3).setLiveness(Liveness.DOWN);
    state.getNodesBuilder(4).setLiveness(Liveness.DOWN);
    assertThat(next(Set.of(4L, 5L))).containsExactly(move(3, 5));
  }
}
