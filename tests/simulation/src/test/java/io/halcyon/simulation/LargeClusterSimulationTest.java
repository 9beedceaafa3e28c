package io.halcyon.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.hlc.ClockConfig;
import io.halcyon.core.hlc.GuardedClock;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.core.version.Finalization;
import io.halcyon.node.cluster.Peers;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.floor.GrantorRecords;
import io.halcyon.node.placement.Disks;
import io.halcyon.node.placement.PlacementConfig;
import io.halcyon.node.placement.Placer;
import io.halcyon.node.rebalance.RingPlans;
import io.halcyon.node.rebalance.ShardSplits;
import io.halcyon.node.rebalance.ShardSplitter;
import io.halcyon.node.rebalance.TokenMover;
import io.halcyon.node.repair.ReplicaSteps;
import io.halcyon.proto.internal.v1.MoveTokensResponse;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaLoad;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.proto.v1.RouterList;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.router.admin.ClusterAdmin;
import io.halcyon.router.admin.ClusterDiagnostics;
import io.halcyon.router.admin.Finding;
import io.halcyon.router.admin.NodeAdmin;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.rpc.ChannelConfig;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/// Runs the real splitter, placer and token mover on the state of 5,000 shards and 100 nodes in
/// three zones. Nodes hold no data and complete each step at once. The printed counts are in
/// docs/reference/benchmarks.md.
@Tag("release")
class LargeClusterSimulationTest {
  private static final int NODES = 100;
  private static final int ZONES = 3;
  private static final int SYSTEM_REPLICAS = 5;
  private static final int SHARDS = 5_000;
  private static final int SPLITS = 50;

  /// Twice what even splits need. Adding a shard refines it to the ring's maximum.
  private static final int VNODE_BITS = 14;

  private final FakeClock clock = new FakeClock();
  private final Peers peers =
      fake(
          Peers.class,
          type ->
              type == GetClusterResponse.class
                  ? GetClusterResponse.getDefaultInstance()
                  : MoveTokensResponse.getDefaultInstance());

  @SeededTest(runs = 1)
  void theStateHolds5000ShardsOn100Nodes(RandomGenerator random) {
    var cluster = new StatePipeline(initial(random), random);
    var placer =
        new Placer(
            cluster,
            () -> Optional.of(Disks.UNLIMITED),
            new ReplicaSteps(cluster.leader, peers),
            PlacementConfig.DEFAULT,
            clock,
            Runnable::run);

    report("leaders are balanced", cluster, converge(cluster, placer));

    var splitter = new ShardSplitter(cluster, peers);
    random
        .ints(1, SHARDS - SPLITS + 1)
        .distinct()
        .limit(SPLITS)
        .forEach(parent -> {
          cluster.change(state -> ShardSplits.begin(state, new ShardId(parent)));
          splitter.round();
        });
    assertThat(cluster.router.current().ringShards().size()).isEqualTo(SHARDS);
    requireCheap(report("50 splits", cluster, SPLITS), 3 * SPLITS);

    cluster.change(state -> state.toBuilder().addNodes(node(NODES)).build());
    requireCheap(report("a node joins", cluster, converge(cluster, placer)), 1_000);
    requireBalanced(cluster.current(), NODES);

    int lost = random.nextInt(ZONES + 1, NODES);
    cluster.change(state ->
        state.toBuilder()
            .setNodes(lost - 1, node(lost).setLiveness(NodeRecord.Liveness.DOWN))
            .build());
    placer.round();
    clock.advanceMillis(PlacementConfig.DEFAULT.lostAfter().toMillis());
    requireCheap(report("a node is lost", cluster, converge(cluster, placer)), 1_000);
    requireBalanced(cluster.current(), NODES - 1);

    var addition = ChangeRingRequest.newBuilder();
    addition.getAddShardBuilder();
    cluster.change(new RingPlans(addition.build(), 0)::apply);
    System.out.printf("during a ring change: state %d B%n", cluster.current().getSerializedSize());
    requireReportFits(cluster);
    new TokenMover(cluster, peers, clock).round();
    assertThat(report("shard add", cluster, 1).sent().getAverage()).isLessThan(32 << 10);
    assertThat(cluster.current().hasRingChange()).isFalse();
    assertThat(cluster.router.current().ringShards().size()).isEqualTo(SHARDS + 1);

    random.longs(20).forEach(token -> requireOwnership(cluster, token));
  }

  private static ClusterState initial(RandomGenerator random) {
    int shards = SHARDS - SPLITS;
    var state =
        ClusterState.newBuilder()
            .setClusterId("large")
            .setVersion(1)
            .setLevel(Finalization.AFTER)
            .putSettings(ClusterSettings.REPLICATION, "3");
    IntStream.range(1, NODES).forEach(id -> state.addNodes(node(id)));
    var system = state.addShardsBuilder();
    for (int node = 1; node <= SYSTEM_REPLICAS; node++) {
      system.addReplicasBuilder().setNode(node).setGeneration(1);
    }
    List<Integer> copysets = dealt(shards, NODES / ZONES, random);
    for (int i = 0; i < shards; i++) {
      var shard =
          state
              .addShardsBuilder()
              .setId(i + 1)
              .setOwnedEpoch(1 + random.nextLong(shards))
              .setSplitFrom(random.nextInt(i + 1))
              .setSplitEpoch(i);
      for (int rank = 0; rank < ZONES; rank++) {
        long first = 1L + (long) ZONES * copysets.get(i);
        shard
            .addCopyset(first + rank)
            .addReplicasBuilder()
            .setNode(first + (i + rank) % ZONES)
            .setGeneration(1);
      }
    }
    // Scattered vnodes compress worst.
    var ring = state.getRingBuilder().setEpoch(shards);
    for (int owner : dealt(1 << VNODE_BITS, shards, random)) {
      ring.addTokens((long) ring.getTokensCount() << (Long.SIZE - VNODE_BITS)).addShards(owner + 1);
    }
    return GrantorRecords.reset(state.build());
  }

  /// Returns numbers below `bound`, each about equally often, in random order.
  private static List<Integer> dealt(int count, int bound, RandomGenerator random) {
    List<Integer> numbers =
        new ArrayList<>(IntStream.range(0, count).mapToObj(i -> i % bound).toList());
    Collections.shuffle(numbers, random);
    return numbers;
  }

  private static NodeRecord.Builder node(int id) {
    String host = "halcyon-node-" + id + ".halcyon-nodes.production.invalid";
    return NodeRecord.newBuilder()
        .setId(id)
        .setIncarnation(1)
        .setLiveness(NodeRecord.Liveness.ACTIVE)
        .setRpcAddress(host + ":7401")
        .setRaftAddress(host + ":7411")
        .setHttpAddress(host + ":7481")
        .putLabels("zone", "zone-" + id % ZONES)
        .putLabels("host", "host-" + id);
  }

  /// Returns the number of rounds that changed something.
  private static int converge(StatePipeline cluster, Placer placer) {
    for (int rounds = 0; rounds < 300; rounds++) {
      long version = cluster.current().getVersion();
      placer.round();
      // The nodes acknowledge new grantors at once.
      cluster.change(state -> GrantorRecords.settled(state) ? state : GrantorRecords.reset(state));
      if (cluster.current().getVersion() == version) {
        return rounds;
      }
    }
    throw new AssertionError("placement does not converge");
  }

  private static StatePipeline.Costs report(String event, StatePipeline cluster, int rounds) {
    StatePipeline.Costs costs = cluster.takeCosts();
    System.out.printf(
        "%s: %d rounds, %d changes, each %.0f B proposed and %.0f B sent; state %d B, stored %d B%n",
        event,
        rounds,
        costs.sent().getCount(),
        costs.proposed().getAverage(),
        costs.sent().getAverage(),
        cluster.current().getSerializedSize(),
        cluster.storedBytes());
    assertThat(costs.proposed().getMax()).isLessThan(StoredKey.VALUE_BYTES_MAX / 4);
    return costs;
  }

  private static void requireCheap(StatePipeline.Costs costs, int changesMax) {
    assertThat(costs.sent().getCount()).isBetween(1L, (long) changesMax);
    assertThat(costs.sent().getMax()).isLessThan(512);
    assertThat(costs.proposed().getAverage()).isLessThan(6 << 10);
  }

  private static void requireBalanced(ClusterState state, int nodes) {
    Map<Long, Integer> replicas = new HashMap<>();
    for (ShardRecord shard : state.getShardsList()) {
      assertThat(
              shard.getReplicasList().stream()
                  .map(replica -> replica.getNode() % ZONES)
                  .sorted()
                  .toList())
          .hasSize(shard.getId() == 0 ? SYSTEM_REPLICAS : ZONES)
          .contains(0L, 1L, 2L);
      shard
          .getReplicasList()
          .forEach(replica -> replicas.merge(replica.getNode(), 1, Integer::sum));
    }
    assertThat(replicas).hasSize(nodes);
    assertThat(
            replicas.entrySet().stream()
                .collect(
                    Collectors.groupingBy(
                        node -> node.getKey() % ZONES,
                        Collectors.summarizingInt(Map.Entry::getValue)))
                .values())
        .allMatch(zone -> zone.getMax() - zone.getMin() <= 1);
  }

  private static void requireOwnership(StatePipeline cluster, long token) {
    ShardMap map = cluster.router.current();
    ShardId owner = new ShardId(map.ownerOf(token));
    RingRecord ownership = RingCodec.ownedPart(cluster.current().getRing(), Set.of(owner.value()));

    assertThat(ownership.getSerializedSize()).isLessThan(512);
    assertThat(RingCodec.parse(ownership).tokensOf(owner)).isEqualTo(map.tokensOf(owner.value()));
    assertThat(map.ownersOf(map.tokensOf(owner.value()))).containsExactly(owner.value());
  }

  /// Every leader reports load on all its vnodes, and ten hot keys of the greatest length.
  private void requireReportFits(StatePipeline cluster) {
    var load = ReplicaLoad.newBuilder();
    IntStream.range(0, 14).forEach(_ -> load.addVnodesBuilder().setToken(1).setRate(1));
    IntStream.range(0, 10)
        .forEach(
            _ -> load.addHotKeysBuilder().setKey(ByteString.copyFrom(new byte[256])).setRate(1));
    var replicas = GetClusterResponse.newBuilder();
    for (ShardRecord shard : cluster.current().getShardsList()) {
      long leader = shard.getReplicas(0).getNode();
      for (ReplicaRecord replica : shard.getReplicasList()) {
        replicas
            .addReplicasBuilder()
            .setShard(shard.getId())
            .setNode(replica.getNode())
            .setLeaderNode(leader)
            .setLoad(replica.getNode() == leader ? load : ReplicaLoad.newBuilder());
      }
    }
    GetClusterResponse all = replicas.build();

    GetClusterResponse report =
        new ClusterAdmin(
                cluster.router,
                _ -> fake(NodeAdmin.class, _ -> all),
                new GuardedClock(clock, ClockConfig.DEFAULT, GuardedClock.STEP_DELAY),
                RouterList::getDefaultInstance)
            .cluster();

    assertThat(report.getSerializedSize()).isLessThan(ChannelConfig.DEFAULT.messageBytesMax() / 2);
    assertThat(ClusterDiagnostics.of(report)).singleElement().returns("down", Finding::what);
  }

  /// Returns an implementation whose results depend only on the return type.
  private static <T> T fake(Class<T> type, Function<Class<?>, Object> results) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> results.apply(method.getReturnType())));
  }
}
