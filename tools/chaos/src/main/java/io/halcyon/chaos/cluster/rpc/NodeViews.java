package io.halcyon.chaos.cluster.rpc;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.halcyon.chaos.cluster.ClusterDriver;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.proto.v1.AdminGrpc;
import io.halcyon.proto.v1.GetClusterRequest;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.Endpoints;
import io.halcyon.rpc.EventLoops;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks single nodes for their view of the cluster, cheaply enough to poll. Not thread-safe.
public final class NodeViews implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(NodeViews.class);
  private static final long TIMEOUT_SECONDS = 3;

  private final ClusterDriver cluster;
  private final EventLoops loops;
  private final Map<ServerId, ManagedChannel> channels = new HashMap<>();

  public NodeViews(ClusterDriver cluster) {
    this.cluster = cluster;
    this.loops = EventLoops.start(1, Endpoints.plain(cluster.routerAddresses()).tls());
  }

  /// Returns the view of the first of some nodes that runs and answers.
  public Optional<GetClusterResponse> first(List<ServerId> nodes) {
    return nodes.stream()
        .filter(node -> cluster.state(node) == ClusterDriver.State.RUNNING)
        .flatMap(node -> view(node).stream())
        .findFirst();
  }

  private Optional<GetClusterResponse> view(ServerId node) {
    ManagedChannel channel =
        channels.computeIfAbsent(node, _ -> Channels.open(cluster.address(node), loops));
    try {
      return Optional.of(
          AdminGrpc.newBlockingStub(channel)
              .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .getCluster(GetClusterRequest.getDefaultInstance()));
    } catch (StatusRuntimeException e) {
      log.atDebug().addKeyValue("node", node).setCause(e).log("no view of the cluster");
      // A cached channel would back off after the node's restart.
      channels.remove(node);
      channel.shutdownNow();
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
    loops.close();
  }
}
