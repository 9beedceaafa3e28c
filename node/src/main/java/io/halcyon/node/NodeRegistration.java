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
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.rpc.version.Build;
import io.halcyon.rpc.version.ClusterVersions;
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
  /// @throws NodeRefusedException if the cluster rejects the node permanently
  /// @throws IOException if the directory cannot be written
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
          throw new NodeRefusedException(versionRefusal().orElse(e.failure().message()));
        }
        log.atDebug()
            .addKeyValue("failure", e.failure().message())
            .log("no cluster has taken this node yet");
        new CountDownLatch(1).await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
      }
    }
  }

  /// Returns why this build cannot serve the cluster's version; empty if it can, or if no member
  /// answers. An earlier release words its own refusal without knowing the ways to this one.
  private Optional<String> versionRefusal() {
    for (String address : config.membership().join()) {
      try {
        ClusterState state = peers.state(address);
        if (!state.getClusterId().isEmpty()) {
          return ClusterVersions.BUILD.refusal(
              "halcyon " + Build.CURRENT.label(), ClusterVersions.of(state));
        }
      } catch (HalcyonException e) {
        log.atDebug()
            .addKeyValue("address", address)
            .addKeyValue("failure", e.failure().message())
            .log("no answer");
      }
    }
    return Optional.empty();
  }
}
