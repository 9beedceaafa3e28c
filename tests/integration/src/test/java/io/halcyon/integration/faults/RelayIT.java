package io.halcyon.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.halcyon.certificates.LocalCertificates;
import io.halcyon.certificates.Subject;
import io.halcyon.client.Watch;
import io.halcyon.client.WatchEvent;
import io.halcyon.client.WatchSpec;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.ClusterStates;
import io.halcyon.integration.PrometheusText;
import io.halcyon.proto.internal.v1.RelayGrpc;
import io.halcyon.proto.internal.v1.TunnelMessage;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.RelayedLink;
import io.halcyon.router.admin.Finding;
import io.halcyon.router.health.Audience;
import io.halcyon.router.health.HealthChecks;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.tls.PemFiles;
import io.halcyon.rpc.tls.Tls;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.EmbeddedNode;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests a router whose link to a node is broken (docs/adr/0105-relayed-connections.md).
/// `RelayServiceIT` has the relay's bounds and refusals.
@Timeout(300)
class RelayIT {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final int KEYS = 12;

  private static EmbeddedCluster cluster;
  private static EventLoops asRouter;

  @BeforeAll
  static void start() throws IOException {
    // With one replica each, no change of leader can stand in for the relay.
    cluster = Halcyon.cluster(3).shards(3).replication(1).tls().readyWithin(PATIENCE).start();
    LocalCertificates files = new LocalCertificates(cluster.directory().resolve("certificates"));
    asRouter =
        EventLoops.start(
            1,
            Tls.router(
                new PemFiles(
                    files.authority(),
                    files.certificate(Subject.ROUTER),
                    files.key(Subject.ROUTER))));
  }

  @AfterAll
  static void stop() {
    asRouter.close();
    cluster.close();
  }

  @AfterEach
  void heal() {
    cluster.network().heal();
    cluster.awaitReady(PATIENCE);
  }

  @Test
  void aRouterSendsThroughAnotherNodeUntilItsLinkIsBack() throws Exception {
    EmbeddedNode cut = node(ClusterStates.state(cluster).getShards(1).getReplicas(0).getNode());
    try (Watch watch = cluster.client().watch(WatchSpec.prefix("k/"))) {
      writeAndSee(watch, "direct");

      cluster.network().isolateFromRouter(cut);
      RelayedLink link = awaitRelay(cut, 0);
      // More than the windows of a tunnel, in both directions.
      writeAndSee(watch, "x".repeat(200_000));
      assertThat(
              HealthChecks.run(
                  cluster.admin().clusterWithRouters(), Audience.OPERATOR, _ -> List.of()))
          .filteredOn(finding -> finding.where().equals("router " + cluster.routerAddress()))
          .extracting(Finding::what)
          .containsExactly(
              "cannot reach node %d, and sends through node %d"
                  .formatted(id(cut), link.getRelay()));
      assertThat(PrometheusText.of(cluster.routerHttpAddress()).series())
          .containsEntry("halcyon_router_link_relayed{node_id=\"" + id(cut) + "\"}", 1.0);

      cluster.network().isolateFromRouter(node(link.getRelay()));
      var _ = awaitRelay(cut, link.getRelay());
      writeAndSee(watch, "other relay");

      cluster.network().heal();
      Eventually.holds("all links are direct", PATIENCE, () -> links().isEmpty());
      writeAndSee(watch, "direct again");
      assertThat(PrometheusText.of(cluster.routerHttpAddress()).series().keySet())
          .noneMatch(series -> series.startsWith("halcyon_router_link_relayed"));
    }
  }

  @Test
  void aRouterThatReachesNoMajorityTellsClientsToPreferAnother() throws IOException {
    var voters = ClusterStates.state(cluster).getShards(0).getReplicasList();
    LocalCertificates files = new LocalCertificates(cluster.directory().resolve("certificates"));
    EventLoops asClient = EventLoops.start(1, Tls.client(PemFiles.trusting(files.authority())));
    ManagedChannel channel = Channels.open(cluster.routerAddress(), asClient);
    Supplier<ServingStatus> health =
        () ->
            HealthGrpc.newBlockingStub(channel)
                .check(HealthCheckRequest.getDefaultInstance())
                .getStatus();
    try {
      voters.stream()
          .limit(voters.size() / 2 + 1)
          .forEach(replica -> cluster.network().isolate(node(replica.getNode())));
      Eventually.holds("not serving", PATIENCE, () -> health.get() == ServingStatus.NOT_SERVING);

      cluster.network().heal();
      Eventually.holds("serving", PATIENCE, () -> health.get() == ServingStatus.SERVING);
    } finally {
      channel.shutdownNow();
      asClient.close();
    }
  }

  @Test
  void aTunnelCarriesNoCredentialsOfTheRelay() throws Exception {
    // A relay that added its own TLS would get HTTP/2 settings in response.
    Outcome outcome = tunnel(1, 2, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    assertThat(outcome.status().getDescription()).containsPattern("has closed|is broken");
    assertThat(outcome.bytes().toString(StandardCharsets.ISO_8859_1))
        .as("nothing, or a TLS alert")
        .matches("(?s)(\\x15.*)?");
  }

  @Test
  void aRelayDoesNotUseAnotherRelay() throws Exception {
    cluster.network().partition(List.of(cluster.node(1)), List.of(cluster.node(2)));
    assertThat(tunnel(1, 2, "").status().getDescription())
        .contains("the relay cannot reach node " + id(cluster.node(2)));
  }

  private record Outcome(Status status, ByteString bytes) {}

  /// Sends a text through a tunnel, and waits for the tunnel's end.
  private static Outcome tunnel(int from, int to, String text) throws Exception {
    ManagedChannel channel = Channels.open(address(cluster.node(from)), asRouter);
    try {
      var call = channel.newCall(RelayGrpc.getTunnelMethod(), CallOptions.DEFAULT);
      AtomicReference<ByteString> received = new AtomicReference<>(ByteString.EMPTY);
      CompletableFuture<Outcome> ended = new CompletableFuture<>();
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onMessage(TunnelMessage message) {
              received.accumulateAndGet(message.getData(), ByteString::concat);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              ended.complete(new Outcome(status, received.get()));
            }
          },
          new Metadata());
      call.request(Integer.MAX_VALUE);
      call.sendMessage(TunnelMessage.newBuilder().setNode(id(cluster.node(to))).build());
      call.sendMessage(TunnelMessage.newBuilder().setData(ByteString.copyFromUtf8(text)).build());
      return ended.get();
    } finally {
      channel.shutdownNow();
    }
  }

  private static void writeAndSee(Watch watch, String value) {
    for (int i = 0; i < KEYS; i++) {
      var _ = cluster.client().put("k/" + i, value);
      assertThat(cluster.client().get("k/" + i).orElseThrow().text()).isEqualTo(value);
    }
    Set<String> seen = new HashSet<>();
    while (seen.size() < KEYS) {
      for (var event : watch.next().orElseThrow().events()) {
        if (event instanceof WatchEvent.Put put) {
          assertThat(put.text()).isEqualTo(value);
          assertThat(seen.add(put.keyText())).as("each write is applied once").isTrue();
        }
      }
    }
  }

  private static RelayedLink awaitRelay(EmbeddedNode node, long other) {
    return Eventually.matches(
            "the link is relayed",
            PATIENCE,
            () ->
                links().stream()
                    .filter(link -> link.getNode() == id(node) && link.getRelay() != other)
                    .toList(),
            found -> !found.isEmpty())
        .getFirst();
  }

  private static List<RelayedLink> links() {
    return cluster.admin().clusterWithRouters().getRouters().getRelayedLinksList();
  }

  private static String address(EmbeddedNode node) {
    return node.config().rpcListen();
  }

  private static long id(EmbeddedNode node) {
    return ClusterStates.routerView(cluster).getNodesList().stream()
        .filter(each -> each.getRpcAddress().equals(address(node)))
        .mapToLong(NodeRecord::getId)
        .findAny()
        .orElseThrow();
  }

  private static EmbeddedNode node(long id) {
    return cluster.nodes().stream().filter(node -> id(node) == id).findAny().orElseThrow();
  }
}
