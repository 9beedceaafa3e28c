package io.halcyon.chaos.cluster.rpc;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.halcyon.chaos.cluster.ClusterDriver;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.cluster.Topology;
import io.halcyon.core.id.Epoch;
import io.halcyon.core.ring.Ring;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.proto.v1.AdminGrpc;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.DrainNodeRequest;
import io.halcyon.proto.v1.GetClusterRequest;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.proto.v1.SplitShard;
import io.halcyon.proto.v1.TransferLeaderRequest;
import io.halcyon.proto.v1.UndrainNodeRequest;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.Endpoints;
import io.halcyon.rpc.EventLoops;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Reads a cluster's topology and moves its leaders, through the first router that answers.
///
/// Every call throws `IllegalStateException` if it fails at all routers. Thread-safe.
public final class AdminClient implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 20;

  private final Map<String, ServerId> byAddress = new HashMap<>();
  private final List<String> routers;
  private final EventLoops loops;

  public AdminClient(ClusterDriver cluster) {
    cluster.servers().forEach(server -> byAddress.put(cluster.address(server), server));
    routers = cluster.routerAddresses();
    loops = EventLoops.start(1, Endpoints.plain(routers).tls());
  }

  public ClusterState state() {
    return cluster().getState();
  }

  public Topology topology() {
    GetClusterResponse cluster = cluster();
    RingRecord ring = cluster.getState().getRing();
    return new Topology(
        Ring.of(
            new Epoch(ring.getEpoch()),
            ring.getTokensList().stream().mapToLong(Long::longValue).toArray(),
            ring.getShardsList().stream().mapToInt(Integer::intValue).toArray()),
        cluster.getState().getShardsList().stream().map(shard -> shard(shard, cluster)).toList());
  }

  private Topology.Shard shard(ShardRecord shard, GetClusterResponse cluster) {
    Optional<ReplicaStatus> leader =
        cluster.getReplicasList().stream()
            .filter(each ->
                each.getShard() == shard.getId() && each.getRole().equalsIgnoreCase("leader"))
            .max(Comparator.comparingLong(ReplicaStatus::getTerm));
    return new Topology.Shard(
        shard.getId(),
        shard.getReplicasList().stream()
            .flatMap(each -> server(each.getNode(), cluster).stream())
            .toList(),
        leader.flatMap(each -> server(each.getNode(), cluster)),
        leader.map(ReplicaStatus::getCommitIndex).orElse(0L));
  }

  public void transferLeader(int shard, ServerId to) {
    var request =
        TransferLeaderRequest.newBuilder().setShard(shard).setTargetNode(nodeId(to)).build();
    call(stub -> stub.transferLeader(request));
  }

  /// Returns the unresolved intents that the leaders report.
  public long intents() {
    return cluster().getReplicasList().stream().mapToLong(ReplicaStatus::getIntents).sum();
  }

  /// Begins to split a shard, and returns the id of the new one.
  public int split(int shard) {
    var request =
        ChangeRingRequest.newBuilder()
            .setId(Randomness.identity())
            .setSplitShard(SplitShard.newBuilder().setShard(shard))
            .build();
    return call(stub -> stub.changeRing(request)).getShard();
  }

  /// Returns every replica's status.
  public List<ReplicaStatus> replicas() {
    return cluster().getReplicasList();
  }

  public void drain(ServerId node) {
    var request = DrainNodeRequest.newBuilder().setNode(nodeId(node)).build();
    call(stub -> stub.drainNode(request));
  }

  public void undrain(ServerId node) {
    var request = UndrainNodeRequest.newBuilder().setNode(nodeId(node)).build();
    call(stub -> stub.undrainNode(request));
  }

  private Optional<ServerId> server(long nodeId, GetClusterResponse cluster) {
    return cluster.getState().getNodesList().stream()
        .filter(node -> node.getId() == nodeId)
        .findAny()
        .map(node -> byAddress.get(node.getRpcAddress()));
  }

  /// A server that lost its data has rejoined under a higher ID.
  private long nodeId(ServerId server) {
    return cluster().getState().getNodesList().stream()
        .filter(node -> server.equals(byAddress.get(node.getRpcAddress())))
        .mapToLong(NodeRecord::getId)
        .max()
        .orElseThrow(() -> new IllegalStateException(server + " has not joined the cluster"));
  }

  private GetClusterResponse cluster() {
    return call(stub -> stub.getCluster(GetClusterRequest.getDefaultInstance()));
  }

  /// Connects for each call, because a cached channel would back off after a router's restart.
  private <T> T call(Function<AdminGrpc.AdminBlockingStub, T> call) {
    List<String> failures = new ArrayList<>();
    for (String router : routers) {
      ManagedChannel channel = Channels.open(router, loops);
      try {
        return call.apply(
            AdminGrpc.newBlockingStub(channel)
                .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS));
      } catch (StatusRuntimeException e) {
        failures.add(router + ": " + e.getMessage());
      } finally {
        channel.shutdownNow();
      }
    }
    throw new IllegalStateException("admin call failed: " + String.join("; ", failures));
  }

  @Override
  public void close() {
    loops.close();
  }
}
