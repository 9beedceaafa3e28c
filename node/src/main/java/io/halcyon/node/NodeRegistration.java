package io.halcyon.node;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.id.NodeId;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.node.cluster.Peers;
import io.halcyon.node.cluster.SystemLeaderCalls;
import io.halcyon.node.identity.NodeDirectory;
import io.halcyon.node.identity.NodeIdentity;
import io.halcyon.node.membership.Bootstrap;
import io.halcyon.proto.internal.v1.RegisterResponse;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Obtains an id for a new node from a running cluster, and persists it before it is used.
record NodeRegistration(
    NodeConfig config,
    NodeDirectory directory,
    Peers peers,
    Bootstrap bootstrap,
    HlcClock clock,
    NodeAddresses addresses) {
  private static final Logger log = LoggerFactory.getLogger(NodeRegistration.class);
  private static final long PAUSE_MILLIS = 300;

  /// Retries the registration until it succeeds, or until the cluster's creator invites this node.
  ///
  /// @throws IOException if the cluster rejects the node permanently, or the directory cannot be
  ///   written
  NodeIdentity register() throws IOException, InterruptedException {
    SystemLeaderCalls calls =
        new SystemLeaderCalls(peers, new ClusterView(), config.membership().join());
    while (true) {
      Optional<NodeIdentity> invited = bootstrap.invitation();
      if (invited.isPresent()) {
        return invited.get();
      }
      try {
        RegisterResponse response =
            calls.register(addresses.registration(clock, config.labels()).build());
        NodeIdentity identity =
            new NodeIdentity(
                response.getState().getClusterId(),
                new NodeId(response.getNodeId()),
                response.getIncarnation());
        directory.saveState(response.getState());
        directory.save(identity);
        return identity;
      } catch (HalcyonException e) {
        if (e.failure() instanceof Failure.Invalid) {
          throw new IOException("the cluster refuses this node: " + e.failure().message(), e);
        }
        log.atDebug()
            .addKeyValue("failure", e.failure().message())
            .log("no cluster has taken this node yet");
        new CountDownLatch(1).await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
      }
    }
  }
}
