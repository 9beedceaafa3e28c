package io.halcyon.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.testing.FakeClock;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.cluster.Peers;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.floor.GrantorRecords;
import io.halcyon.node.placement.CheckpointThrottle;
import io.halcyon.node.placement.PlacementConfig;
import io.halcyon.node.placement.Placer;
import io.halcyon.node.rebalance.ShardSplitter;
import io.halcyon.node.repair.ReplicaSteps;
import io.halcyon.node.sharding.AutoSharder;
import io.halcyon.node.sharding.ShardingConfig;
import io.halcyon.node.sharding.ShardingMetrics;
import io.halcyon.proto.internal.v1.MoveTokensResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeCapacity;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.state.DiskLimits;
import io.halcyon.rpc.state.ShardCapacity;
import io.halcyon.rpc.version.ClusterVersions;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// A cluster of nodes with disks and replica limits, run by the real sharder, splitter and placer
/// with their default settings. Data is spread evenly over the tokens. A copy takes the time that
/// the receiver's throttle allows, and a split none.
///
/// Every change that gives a node a replica is checked against the node's hard limits.
final class SizedCluster implements Placer.Records, AutoSharder.Host {
  static final int ZONES = 3;

  private static final Duration TICK = Duration.ofMinutes(2);
  private static final int ROUNDS_PER_TICK = 120;
  private static final int QUIET_TICKS = 5;
  private static final Duration SETTLING_MAX = Duration.ofDays(5);

  /// @param repairing until the last copy at the rate of repairs
  /// @param took until the last change
  record Work(Duration repairing, Duration took, long bytesCopied) {}

  private static final class Copy {
    final long to;
    final double bytesPerSecond;
    double bytesLeft;

    Copy(long to, double bytesPerSecond, long bytes) {
      this.to = to;
      this.bytesPerSecond = bytesPerSecond;
      this.bytesLeft = (double) bytes;
    }
  }

  private final FakeClock clock = new FakeClock();
  private final ClusterView view = new ClusterView();
  private final Map<Long, NodeCapacity> capacities = new HashMap<>();
  private final Map<Integer, Copy> copies = new LinkedHashMap<>();
  private final Map<Integer, Double> shares = new HashMap<>();
  private final Map<Long, List<ShardRecord>> byNode = new HashMap<>();
  private final AutoSharder sharder;
  private final ShardSplitter splitter;
  private final Placer placer;
  private long dataBytes;
  private long bytesCopied;

  /// Starts one node in each zone, with one shard.
  SizedCluster(long diskBytes, int replicasMax) {
    Peers peers =
        (Peers)
            Proxy.newProxyInstance(
                Peers.class.getClassLoader(),
                new Class<?>[] {Peers.class},
                (_, method, arguments) ->
                    method.getReturnType() == GetClusterResponse.class
                        ? copying((String) Objects.requireNonNull(arguments)[0])
                        : MoveTokensResponse.getDefaultInstance());
    sharder =
        new AutoSharder(
            this,
            ShardingConfig.DEFAULT,
            true,
            clock,
            new ShardingMetrics(new SimpleMeterRegistry()));
    splitter = new ShardSplitter(this, peers);
    placer =
        new Placer(
            this,
            sharder::disks,
            new ReplicaSteps(view, peers),
            PlacementConfig.DEFAULT,
            clock,
            Runnable::run);
    ClusterState.Builder first =
        ClusterState.newBuilder()
            .setVersion(1)
            .setLevel(ClusterVersions.BUILD.newest())
            .putSettings(ClusterSettings.REPLICATION, "3")
            .setRing(RingCodec.toRecord(Ring.initial(new TreeMap<>(Map.of(new ShardId(1), 16)))));
    for (int id = 0; id <= 1; id++) {
      ShardRecord.Builder shard = first.addShardsBuilder().setId(id);
      for (int node = 1; node <= ZONES; node++) {
        shard.addReplicasBuilder().setNode(node);
      }
    }
    view.offer(first.build());
    measureShares();
    addNodes(ZONES, diskBytes, replicasMax);
  }

  /// Adds nodes to the zones in turn.
  void addNodes(int count, long diskBytes, int replicasMax) {
    for (int i = 0; i < count; i++) {
      long id = current().getNodesCount() + 1L;
      capacities.put(
          id,
          NodeCapacity.newBuilder()
              .setNode(id)
              .setDiskBytes(diskBytes)
              .setReplicasMax(replicasMax)
              .build());
      change(state ->
          state.toBuilder()
              .addNodes(
                  NodeRecord.newBuilder()
                      .setId(id)
                      .setLiveness(NodeRecord.Liveness.ACTIVE)
                      .setRpcAddress(Long.toString(id))
                      .putLabels("zone", "z" + zone(id)))
              .build());
    }
  }

  static long zone(long node) {
    return node % ZONES;
  }

  /// Sets the size of the data, before replication.
  void store(long bytes) {
    dataBytes = bytes;
  }

  /// Takes the matching nodes down, and starts all others.
  void takeDown(Predicate<Long> which) {
    change(state -> {
      ClusterState.Builder after = state.toBuilder();
      for (NodeRecord.Builder node : after.getNodesBuilderList()) {
        node.setLiveness(
            which.test(node.getId()) ? NodeRecord.Liveness.DOWN : NodeRecord.Liveness.ACTIVE);
      }
      return after.build();
    });
  }

  /// Runs until nothing has changed for longer than any timer.
  Work settle() {
    long start = clock.millis();
    long lastChange = start;
    long lastRepair = start;
    bytesCopied = 0;
    for (int quiet = 0; quiet < QUIET_TICKS; ) {
      assertThat(Duration.ofMillis(clock.millis() - start))
          .as("time to come to rest")
          .isLessThan(SETTLING_MAX);
      if (tick()) {
        lastChange = clock.millis();
        quiet = 0;
      } else {
        quiet++;
      }
      copy();
      clock.advance(TICK);
      if (copies.values().stream()
          .anyMatch(copy ->
              copy.bytesPerSecond > 2.0 * (double) PlacementConfig.DEFAULT.moveBytesPerSecond())) {
        lastRepair = clock.millis();
      }
    }
    return new Work(
        Duration.ofMillis(lastRepair - start), Duration.ofMillis(lastChange - start), bytesCopied);
  }

  /// Returns whether anything has changed or is being copied.
  private boolean tick() {
    long before = current().getVersion();
    boolean finished = copies.values().stream().anyMatch(copy -> copy.bytesLeft <= 0);
    for (int round = 0; round < ROUNDS_PER_TICK; round++) {
      long version = current().getVersion();
      sharder.round();
      splitter.round();
      // While every move is still copying, another round would change nothing.
      if (round > 0 || finished || copies.isEmpty() || current().getVersion() != version) {
        placer.round();
      }
      // The nodes acknowledge new grantors at once.
      change(state -> GrantorRecords.settled(state) ? state : GrantorRecords.reset(state));
      if (current().getVersion() == version) {
        break;
      }
    }
    return current().getVersion() != before || !copies.isEmpty();
  }

  /// Each node spends the tick on its copies of each kind, in the order in which they began.
  private void copy() {
    Map<List<Number>, Double> spent = new HashMap<>();
    for (Copy copy : copies.values()) {
      List<Number> queue = List.of(copy.to, copy.bytesPerSecond);
      double budget =
          copy.bytesPerSecond * (double) TICK.toSeconds() - spent.getOrDefault(queue, 0.0);
      double bytes = Math.min(copy.bytesLeft, budget);
      copy.bytesLeft -= bytes;
      bytesCopied += (long) bytes;
      spent.merge(queue, bytes, Double::sum);
    }
  }

  private GetClusterResponse copying(String address) {
    long node = Long.parseLong(address);
    GetClusterResponse.Builder response = GetClusterResponse.newBuilder();
    copies.forEach((shard, copy) -> {
      if (copy.to == node && copy.bytesLeft > 0) {
        response.addReplicasBuilder().setShard(shard).setBehind(true);
      }
    });
    return response.build();
  }

  long bytes(int shard) {
    return (long) (shares.getOrDefault(shard, 0.0) * (double) dataBytes);
  }

  /// Returns the fraction of a node's disk that is used once its copies are complete.
  double diskUse(long node) {
    long bytes =
        current().getShardsList().stream()
            .filter(shard -> has(shard, node))
            .mapToLong(shard -> bytes(shard.getId()))
            .sum();
    return (double) bytes / (double) capacity(node).getDiskBytes();
  }

  private NodeCapacity capacity(long node) {
    return Objects.requireNonNull(capacities.get(node));
  }

  private static boolean has(ShardRecord shard, long node) {
    return shard.getMove().getTo() == node || isOn(shard, node);
  }

  private static boolean isOn(ShardRecord shard, long node) {
    for (ReplicaRecord replica : shard.getReplicasList()) {
      if (replica.getNode() == node) {
        return true;
      }
    }
    return false;
  }

  @Override
  public GetClusterResponse report(NodeRecord node) {
    GetClusterResponse.Builder report = GetClusterResponse.newBuilder();
    long used = 0;
    for (ShardRecord shard : shardsOn(node.getId())) {
      used += bytes(shard.getId());
      report
          .addReplicasBuilder()
          .setShard(shard.getId())
          .setNode(node.getId())
          .setLeaderNode(shard.getReplicas(0).getNode())
          .setStoreBytes(bytes(shard.getId()));
    }
    return report.addCapacities(capacity(node.getId()).toBuilder().setDiskUsedBytes(used)).build();
  }

  /// Nodes are polled concurrently.
  private synchronized List<ShardRecord> shardsOn(long node) {
    if (byNode.isEmpty()) {
      for (ShardRecord shard : current().getShardsList()) {
        shard
            .getReplicasList()
            .forEach(replica ->
                byNode.computeIfAbsent(replica.getNode(), _ -> new ArrayList<>()).add(shard));
      }
    }
    return byNode.getOrDefault(node, List.of());
  }

  /// Returns what a router would report.
  GetClusterResponse report() {
    GetClusterResponse.Builder all = GetClusterResponse.newBuilder().setState(current());
    current().getNodesList().stream()
        .filter(node -> node.getLiveness() == NodeRecord.Liveness.ACTIVE)
        .forEach(node -> all.mergeFrom(report(node)));
    return all.build();
  }

  @Override
  public long term() {
    return 1;
  }

  @Override
  public ClusterState current() {
    return view.current();
  }

  @Override
  public ClusterState change(UnaryOperator<ClusterState> change) {
    ClusterState before = current();
    ClusterState after = change.apply(before);
    if (!after.equals(before)) {
      view.offer(after.toBuilder().setVersion(before.getVersion() + 1).build());
      byNode.clear();
      if (!after.getRing().equals(before.getRing())) {
        measureShares();
      }
      for (int i = 0; i < after.getShardsCount(); i++) {
        ShardRecord old =
            i < before.getShardsCount() ? before.getShards(i) : ShardRecord.getDefaultInstance();
        if (!after.getShards(i).equals(old)) {
          changed(old, after.getShards(i));
        }
      }
    }
    return current();
  }

  private void changed(ShardRecord before, ShardRecord after) {
    long to = after.getMove().getTo();
    if (to == 0 || isOn(after, to)) {
      copies.remove(after.getId());
    } else if (!before.hasMove()) {
      copies.put(after.getId(), new Copy(to, rate(after), bytes(after.getId())));
      assertThat(diskUse(to)).as("the disk of n%d", to).isLessThanOrEqualTo(DiskLimits.REPAIR);
    }
    List<Long> gaining = new ArrayList<>(ShardCapacity.holders(after));
    gaining.removeAll(ShardCapacity.holders(before));
    for (long node : gaining) {
      assertThat(current().getShardsList().stream().filter(shard -> has(shard, node)).count())
          .as("the replicas of n%d", node)
          .isLessThanOrEqualTo(capacity(node).getReplicasMax());
    }
  }

  /// Asks the real throttle how fast a move's copy may be.
  private double rate(ShardRecord moving) {
    int chunk = 1 << 30;
    var throttle = new CheckpointThrottle(PlacementConfig.DEFAULT, clock);
    var _ = throttle.delayFor(current(), new ShardId(moving.getId()), chunk);
    return chunk
        * 1e9
        / (double) throttle.delayFor(current(), new ShardId(moving.getId()), 0).toNanos();
  }

  private void measureShares() {
    Ring ring = RingCodec.parse(current().getRing());
    shares.clear();
    for (int i = 0; i < ring.size(); i++) {
      shares.merge(ring.shard(i).value(), ring.width(i), Double::sum);
    }
  }
}
