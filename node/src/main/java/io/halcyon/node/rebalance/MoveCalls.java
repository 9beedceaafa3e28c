package io.halcyon.node.rebalance;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.node.cluster.Peers;
import io.halcyon.proto.internal.v1.MoveTokensRequest;
import io.halcyon.proto.internal.v1.MoveTokensResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Sends the steps of a token move or split to shards. Thread-safe; calls block.
final class MoveCalls {
  private final Peers peers;

  MoveCalls(Peers peers) {
    this.peers = peers;
  }

  /// A node's response and its address.
  record NodeResponse(MoveTokensResponse response, String address) {}

  /// Sends a request to a shard's leader, trying each replica until one leads.
  MoveTokensResponse callLeader(ClusterState state, int shard, MoveTokensRequest.Builder request) {
    return callLeaderWithAddress(state, shard, request).response();
  }

  /// Like {@link #callLeader}, but also returns the leader's address.
  NodeResponse callLeaderWithAddress(
      ClusterState state, int shard, MoveTokensRequest.Builder request) {
    HalcyonException last = null;
    for (NodeRecord host : hosts(state, shard)) {
      try {
        String address = host.getRpcAddress();
        return new NodeResponse(
            peers.moveTokens(address, request.setShard(shard).build()), address);
      } catch (HalcyonException e) {
        if (!(e.failure() instanceof Failure.NotLeader)) {
          // The step may have started, and must not run twice.
          throw e;
        }
        last = e;
      }
    }
    throw last == null ? noActiveReplica(shard) : last;
  }

  /// Sends a request to the first replica of a shard that accepts it, and returns its address.
  ///
  /// @param preferred the address to try first; the least preferred leaders follow
  /// @param avoided the address to try last in any case
  String callAnyReplica(
      ClusterState state,
      int shard,
      String preferred,
      String avoided,
      MoveTokensRequest.Builder request) {
    List<NodeRecord> hosts = new ArrayList<>(hosts(state, shard).reversed());
    hosts.sort(Comparator.comparing(host -> !host.getRpcAddress().equals(preferred)));
    hosts.sort(Comparator.comparing(host -> host.getRpcAddress().equals(avoided)));
    HalcyonException last = null;
    for (NodeRecord host : hosts) {
      try {
        var _ = peers.moveTokens(host.getRpcAddress(), request.setShard(shard).build());
        return host.getRpcAddress();
      } catch (HalcyonException e) {
        last = e;
      }
    }
    throw last == null ? noActiveReplica(shard) : last;
  }

  /// Sends a request to the shard's replica on one node.
  MoveTokensResponse callNode(String address, int shard, MoveTokensRequest.Builder request) {
    return peers.moveTokens(address, request.setShard(shard).build());
  }

  private static HalcyonException noActiveReplica(int shard) {
    return new HalcyonException(
        new Failure.Unavailable("no active node has a replica of shard " + shard));
  }

  /// Returns the active nodes that have a replica of a shard.
  static List<NodeRecord> hosts(ClusterState state, int shard) {
    return state.getShardsList().stream()
        .filter(record -> record.getId() == shard)
        .map(ShardRecord::getReplicasList)
        .flatMap(List::stream)
        .map(ReplicaRecord::getNode)
        .flatMap(id -> state.getNodesList().stream().filter(node -> node.getId() == id))
        .filter(node -> node.getLiveness() == NodeRecord.Liveness.ACTIVE)
        .toList();
  }
}
