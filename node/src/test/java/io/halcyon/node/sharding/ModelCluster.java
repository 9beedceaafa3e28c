package io.halcyon.node.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.placement.Placement;
import io.halcyon.node.rebalance.RingPlans;
import io.halcyon.node.testing.TestPlacement;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaLoad;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.proto.v1.ShardSplit;
import io.halcyon.proto.v1.ShardingDecision;
import io.halcyon.proto.v1.ShardingState;
import io.halcyon.rpc.version.ClusterVersions;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.LongToDoubleFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// A cluster without servers, run by the real {@link AutoSharder} and {@link Placement}. Data and
/// load are spread evenly over the tokens, except for one key, colocation groups and scans of all
/// shards. Whatever begins in a poll is finished before the next; the halves of a split keep the
/// parent's size for a while.
final class ModelCluster implements AutoSharder.Host {
  static final long GIB = 1L << 30;
  static final ShardingConfig CONFIG =
      new ShardingConfig(4 * GIB, 20_000, Duration.ofMinutes(1), Duration.ofMinutes(5));

  private static final Duration POLL = Duration.ofSeconds(15);
  private static final Duration PURGE = Duration.ofMinutes(2);

  private record Purge(long bytes, long untilMillis) {}

  /// A colocation group. Half of its requests are for single keys.
  record Group(long bytes, double rate) {}

  final Map<Integer, Group> groups = new TreeMap<>();

  /// Whether the {@link LoadBalancer} runs too.
  boolean movesTokens;

  int replicasMax = 512;
  long bytes;
  double rate;
  byte[] key = StoredKey.kv(new byte[] {1});
  long keyBytes;
  double keyRate;
  double fanOutRate;
  double rowRate;
  boolean estimatesOwnedBytes = true;
  DoubleSupplier rateNoise = () -> 1;
  LongToDoubleFunction cpuOfNode = _ -> 0.1;
  boolean oneMachine;
  long term = 1;
  ClusterState state;

  final List<ShardingDecision> decisions = new ArrayList<>();
  final SimpleMeterRegistry meters = new SimpleMeterRegistry();

  private final FakeClock clock = new FakeClock();
  private final AutoSharder sharder;
  private final LoadBalancer balancer;
  private final Map<Integer, Purge> purges = new HashMap<>();
  private Map<Integer, ReplicaStatus> statuses = Map.of();

  /// Starts three nodes.
  ModelCluster(int shards, ShardingConfig config) {
    ShardingMetrics metrics = new ShardingMetrics(meters);
    sharder = new AutoSharder(this, config, true, clock, metrics);
    balancer = new LoadBalancer(this, config, Duration.ofMinutes(2), clock, metrics);
    ClusterState.Builder first =
        ClusterState.newBuilder()
            .setLevel(ClusterVersions.BUILD.newest())
            .putSettings(ClusterSettings.REPLICATION, "3")
            .setSharding(ShardingState.newBuilder().setShardsMin(1));
    TreeMap<ShardId, Integer> vnodes = new TreeMap<>();
    for (int id = 0; id <= shards; id++) {
      ShardRecord.Builder shard = first.addShardsBuilder().setId(id);
      for (int i = 0; i < 3; i++) {
        shard.addReplicasBuilder().setNode((id + i) % 3 + 1);
      }
      vnodes.put(new ShardId(id), 16);
    }
    vnodes.remove(ShardId.SYSTEM);
    state = first.setRing(RingCodec.toRecord(Ring.initial(vnodes))).build();
    addNodes(3);
  }

  void edit(Consumer<ClusterState.Builder> edit) {
    ClusterState.Builder after = state.toBuilder();
    edit.accept(after);
    state = after.build();
  }

  void addNodes(int count) {
    for (int i = 0; i < count; i++) {
      int id = state.getNodesCount() + 1;
      edit(after -> after.addNodesBuilder().setId(id).setLiveness(NodeRecord.Liveness.ACTIVE));
    }
  }

  void command(ChangeRingRequest.Builder request) {
    state = ShardingRecords.afterCommand(state, new RingPlans(request.build(), 0).apply(state));
  }

  int shards() {
    return state.getShardsCount() - 1;
  }

  Collection<ReplicaStatus> leaders() {
    return statuses.values();
  }

  /// Returns the nodes that have a replica of a data shard.
  Set<Long> nodesWithData() {
    return state.getShardsList().stream()
        .skip(1)
        .flatMap(shard -> shard.getReplicasList().stream())
        .map(ReplicaRecord::getNode)
        .collect(Collectors.toSet());
  }

  /// Returns the shard that owns a colocation group.
  int shardOf(int group) {
    return RingCodec.parse(state.getRing()).ownerIdOf(ColocationGroups.token(group));
  }

  /// Returns the requests per second for colocation groups, by the node that serves them.
  Map<Long, Double> groupRatesByNode() {
    Map<Long, Double> rates = new TreeMap<>();
    groups.forEach((number, group) ->
        rates.merge(
            Objects.requireNonNull(statuses.get(shardOf(number))).getLeaderNode(),
            group.rate(),
            Double::sum));
    return rates;
  }

  List<String> heldBack() {
    return sharder.heldBack().stream().map(ShardingDecision::getHeldBack).distinct().toList();
  }

  /// Runs until nothing has been decided for longer than any timer.
  void settle() {
    int limit = decisions.size() + 300;
    int before;
    do {
      before = decisions.size();
      assertThat(before).as("decisions without coming to rest").isLessThan(limit);
      poll(40);
    } while (decisions.size() > before);
  }

  void poll(int times) {
    for (int i = 0; i < times; i++) {
      clock.advance(POLL);
      finishRingChange();
      moveReplicas();
      measure();
      sharder.round();
      if (movesTokens) {
        balancer.round();
      }
      if ((state.hasSplit() || state.hasRingChange())
          && state.getSharding().getDecisionsCount() > 0) {
        decisions.add(state.getSharding().getDecisions(0));
      }
    }
  }

  private void finishRingChange() {
    ClusterState.Builder after = state.toBuilder().clearSplit().clearRingChange();
    if (state.hasSplit()) {
      ShardSplit split = state.getSplit();
      RingRecord.Builder ring = after.getRingBuilder();
      for (int i = 0; i < ring.getTokensCount(); i++) {
        if (ring.getShards(i) == split.getParent()
            && Long.compareUnsigned(ring.getTokens(i), split.getFirstToken()) >= 0) {
          ring.setShards(i, split.getChild());
        }
      }
      long shared = Objects.requireNonNull(statuses.get(split.getParent())).getStoreBytes();
      Purge purge = new Purge(shared, clock.millis() + PURGE.toMillis());
      purges.putAll(Map.of(split.getParent(), purge, split.getChild(), purge));
    } else if (state.hasRingChange()) {
      int leaving = state.getRingChange().getLeaving();
      after.setRing(state.getRingChange().getGoal()).clearShards();
      state.getShardsList().stream()
          .filter(shard -> leaving == 0 || shard.getId() != leaving)
          .forEach(after::addShards);
    }
    state = after.build();
  }

  private void moveReplicas() {
    ClusterState before;
    do {
      before = state;
      ClusterState.Builder after = TestPlacement.next(state, Set.of(), true).toBuilder();
      for (ShardRecord.Builder shard : after.getShardsBuilderList()) {
        List<Long> hosts = shard.getReplicasList().stream().map(ReplicaRecord::getNode).toList();
        int from = hosts.indexOf(shard.getMove().getFrom());
        if (shard.hasMove() && from < 0) {
          shard.addReplicasBuilder().setNode(shard.getMove().getTo());
        } else if (shard.hasMove() && shard.getMove().getTo() == 0) {
          shard.removeReplicas(from);
        } else if (shard.hasMove()) {
          shard.getReplicasBuilder(from).setNode(shard.getMove().getTo());
        }
        shard.clearMove();
      }
      state = after.build();
    } while (!state.equals(before));
  }

  private void measure() {
    Ring ring = RingCodec.parse(state.getRing());
    Map<Integer, Double> shares = ClusterUsage.shares(ring);
    purges.values().removeIf(purge -> purge.untilMillis() <= clock.millis());
    statuses = new TreeMap<>();
    for (ShardRecord shard : state.getShardsList().subList(1, state.getShardsCount())) {
      double share = shares.getOrDefault(shard.getId(), 0.0);
      boolean hasKey = ring.ownerIdOf(StoredKey.token(key)) == shard.getId();
      Purge purge = purges.get(shard.getId());
      Map<Integer, Group> ownGroups = new TreeMap<>(groups);
      ownGroups
          .keySet()
          .removeIf(group -> ring.ownerIdOf(ColocationGroups.token(group)) != shard.getId());
      long own =
          (long) (share * (double) bytes)
              + (hasKey ? keyBytes : 0)
              + ownGroups.values().stream().mapToLong(Group::bytes).sum();
      ReplicaStatus.Builder status =
          ReplicaStatus.newBuilder()
              .setShard(shard.getId())
              .setLeaderNode(shard.getReplicas(0).getNode())
              .setPurging(purge != null)
              .setOwnedBytes(purge != null && estimatesOwnedBytes ? own : 0)
              .setStoreBytes(purge == null ? own : purge.bytes());
      status
          .getLoadBuilder()
          .setRangeRate(fanOutRate)
          .setFanOutRate(fanOutRate)
          .setRowRate(share * rowRate);
      double noise = rateNoise.getAsDouble();
      for (long vnode : ring.vnodesOf(new ShardId(shard.getId()))) {
        addKeyRate(status, ring, vnode, ring.width(ring.entryOf(vnode)) * rate * noise);
      }
      if (hasKey) {
        addKeyRate(status, ring, StoredKey.token(key), keyRate);
      }
      ownGroups.forEach((number, group) -> {
        double half = group.rate() * noise / 2;
        addKeyRate(status, ring, ColocationGroups.token(number), half);
        ReplicaLoad.Builder load = status.putColocatedBytes(number, group.bytes()).getLoadBuilder();
        load.setRangeRate(load.getRangeRate() + half)
            .addColocationGroupsBuilder()
            .setGroup(number)
            .setRate(2 * half)
            .setKeyRate(half);
      });
      // Every shard reports the key, as a parent does just after a split.
      status.getLoadBuilder().addHotKeysBuilder().setKey(ByteString.copyFrom(key)).setRate(keyRate);
      statuses.put(shard.getId(), status.build());
    }
  }

  private static void addKeyRate(ReplicaStatus.Builder status, Ring ring, long token, double rate) {
    status
        .getLoadBuilder()
        .addVnodesBuilder()
        .setToken(ring.token(ring.entryOf(token)))
        .setRate(rate);
  }

  @Override
  public GetClusterResponse report(NodeRecord node) {
    long id = node.getId();
    GetClusterResponse.Builder report = GetClusterResponse.newBuilder();
    report.addCapacitiesBuilder().setReplicasMax(replicasMax);
    report
        .getMachineBuilder()
        .setId(oneMachine ? "m" : "m" + id)
        .setCpu(cpuOfNode.applyAsDouble(id));
    for (ShardRecord shard : state.getShardsList()) {
      ReplicaStatus status = statuses.get(shard.getId());
      if (status != null && shard.getReplicasList().stream().anyMatch(r -> r.getNode() == id)) {
        ReplicaStatus.Builder own = status.toBuilder().setNode(id);
        report.addReplicas(
            status.getLeaderNode() == id ? own : own.clearLoad().clearColocatedBytes());
      }
    }
    return report.build();
  }

  @Override
  public long term() {
    return term;
  }

  @Override
  public ClusterState current() {
    return state;
  }

  @Override
  public ClusterState change(UnaryOperator<ClusterState> change) {
    state = change.apply(state);
    return state;
  }
}
