package io.halcyon.node.migration;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.node.cluster.Peers;
import io.halcyon.proto.internal.v1.HelloRequest;
import io.halcyon.proto.internal.v1.HelloResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.rpc.version.ClusterVersions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes a {@link Survey}. It only reads, so it does not disturb a cluster of an earlier release.
///
/// @param ownAddress this node's advertised gRPC address
/// @param contacts addresses in addition to those in the cluster state
/// @param pool runs the requests; must have unbounded threads
public record Surveyor(Peers peers, String ownAddress, List<String> contacts, Executor pool) {
  private static final Logger log = LoggerFactory.getLogger(Surveyor.class);

  /// Asks all nodes at once. Blocks for a few seconds at most.
  Survey survey(long self, ClusterState known) {
    ClusterState newest = known;
    Set<Long> upgraded = new HashSet<>(Set.of(self));
    List<String> addresses = new ArrayList<>(List.of(ownAddress));
    List<String> old = new ArrayList<>();
    long hlc = 0;
    for (HelloResponse node : helloAll(self, known)) {
      if (node.getState().getVersion() > newest.getVersion()) {
        newest = node.getState();
      }
      if (isOld(node.getNewestLevel())) {
        old.add("n" + node.getNodeId());
      } else if (upgraded.add(node.getNodeId())) {
        addresses.add(node.getRpcAddress());
        hlc = Math.max(hlc, node.getHlc());
      }
    }
    if (old.isEmpty() && Migration.isDue(newest)) {
      old.addAll(oldRouters(addresses));
    }
    return new Survey(newest, upgraded, old, hlc);
  }

  private static boolean isOld(int newestVersion) {
    return newestVersion < ClusterVersions.BUILD.newest();
  }

  private List<HelloResponse> helloAll(long self, ClusterState known) {
    Stream<String> recorded =
        known.getNodesList().stream()
            .filter(node -> node.getId() != self)
            .map(NodeRecord::getRpcAddress);
    List<CompletableFuture<Optional<HelloResponse>>> calls =
        Stream.concat(recorded, contacts.stream())
            .filter(address -> !address.equals(ownAddress))
            .distinct()
            .map(address -> CompletableFuture.supplyAsync(() -> hello(address), pool))
            .toList();
    return calls.stream()
        .flatMap(call -> call.join().stream())
        .filter(node -> node.getClusterId().equals(known.getClusterId()))
        .toList();
  }

  private Optional<HelloResponse> hello(String address) {
    try {
      return Optional.of(
          peers.hello(address, HelloRequest.newBuilder().setWantsState(true).build()));
    } catch (HalcyonException e) {
      log.atDebug()
          .addKeyValue("address", address)
          .addKeyValue("failure", e.failure().message())
          .log("no answer");
      return Optional.empty();
    }
  }

  /// Returns the routers of earlier releases that are connected to the nodes at these addresses.
  private List<String> oldRouters(List<String> addresses) {
    ClusterState.Builder running = ClusterState.newBuilder();
    for (String address : addresses) {
      running
          .addNodesBuilder()
          .setId(running.getNodesCount())
          .setRpcAddress(address)
          .setLiveness(NodeRecord.Liveness.ACTIVE);
    }
    return peers.routers(running.build()).getRoutersList().stream()
        .filter(router -> isOld(router.getNewestLevel()))
        .map(router -> "router " + router.getAddress())
        .toList();
  }
}
