package io.halcyon.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.halcyon.client.HalcyonClient;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.testing.Eventually;
import io.halcyon.core.version.Finalization;
import io.halcyon.node.cluster.ClusterView;
import io.halcyon.proto.internal.v1.HelloRequest;
import io.halcyon.proto.internal.v1.HelloResponse;
import io.halcyon.proto.internal.v1.MembershipGrpc;
import io.halcyon.proto.internal.v1.RelayedAnswer;
import io.halcyon.proto.internal.v1.RouterName;
import io.halcyon.proto.internal.v1.RoutersGrpc;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.rpc.Channels;
import io.halcyon.rpc.EventLoops;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.EmbeddedNode;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Migrates three nodes whose cluster state is that of release 0.1.0: version 10, and no grantors.
class MigrationIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int OLD_VERSION = 10;

  private EmbeddedCluster cluster;
  private ClusterState old;
  private long shownHlc;

  @BeforeEach
  void stopAnOldCluster() throws IOException {
    cluster = Halcyon.cluster(3).shards(2).readyWithin(PATIENCE).start();
    client().put("before", "1");
    cluster.stopRouter();
    shownHlc = running(1).clock().peek();
    Eventually.holds("the old state", () -> Stream.of(1, 2, 3).anyMatch(this::commitsOldState));
    Eventually.holds(
        "all views", () -> Stream.of(1, 2, 3).allMatch(n -> state(n).getLevel() == OLD_VERSION));
    old = state(1);
    cluster.nodes().forEach(EmbeddedNode::kill);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void nothingChangesUntilOldProcessesHaveStoppedAndLateNodesFollow() throws Exception {
    Map<Path, Integer> files = files(1);
    Server oldNode = oldNode(3);
    try (EventLoops loops = EventLoops.start(1)) {
      cluster.node(1).start();
      cluster.node(2).start();
      awaitReason(1, "an earlier release still runs on n" + id(3) + ". Either stop all nodes");
      cluster.node(2).kill();
      oldNode.shutdownNow().awaitTermination();
      awaitReason(1, "every shard needs a quorum");

      ManagedChannel oldRouter = oldRouter(1, loops);
      try {
        awaitReason(1, "still runs on router old:7400");
        cluster.node(2).start();
        awaitReason(2, "still runs on router old:7400");
        cluster.node(2).kill();
      } finally {
        oldRouter.shutdownNow();
      }
    } finally {
      oldNode.shutdownNow();
    }
    cluster.node(1).kill();
    assertThat(files(1)).isEqualTo(files);

    startAndCheck(1, 2);
    cluster.node(3).start();
    cluster.awaitReady(PATIENCE);
    cluster.node(1).stop();
    assertThat(client().increment("counter", 1).value()).isEqualTo(2);
  }

  @Test
  void aKillAfterAnyStepIsSurvived() throws Exception {
    // After the system shard is opened.
    cluster.node(1).start();
    cluster.node(2).start();
    Eventually.holds(
        "the system shard", () -> running(1).current().or(running(2)::current).isPresent());
    cluster.nodes().forEach(EmbeddedNode::kill);

    // After the new version is committed, and before any node has saved it.
    cluster.node(1).start();
    cluster.node(2).start();
    Eventually.holds("the new version", () -> state(1).getMigratedFrom() != 0);
    long epoch = state(1).getGrantors().getEpoch();
    cluster.nodes().forEach(EmbeddedNode::kill);
    for (int number : List.of(1, 2)) {
      Files.write(data(number).resolve("cluster-state.pb"), old.toByteArray());
    }

    // After it is saved.
    cluster.node(1).start();
    cluster.node(3).start();
    Eventually.holds("the new version", () -> state(3).getMigratedFrom() != 0);
    cluster.nodes().forEach(EmbeddedNode::kill);

    startAndCheck(2, 3);
    assertThat(state(2).getGrantors().getEpoch()).as("migrated once").isEqualTo(epoch);
  }

  private void startAndCheck(int first, int second) throws IOException {
    cluster.node(first).start();
    cluster.node(second).start();
    cluster.startRouter();
    cluster.awaitReady(PATIENCE);
    ClusterState state = state(first);
    assertThat(state.getLevel()).isEqualTo(Finalization.AFTER);
    assertThat(state.getMigratedFrom()).isEqualTo(OLD_VERSION);
    assertThat(state.getGrantors().getCurrentList()).containsExactly(1L, 2L, 3L);
    assertThat(state.getGrantors().getMinHlc()).isGreaterThan(shownHlc);
    assertThat(client().get("before").orElseThrow().text()).isEqualTo("1");
    assertThat(client().increment("counter", 1).value()).isOne();
  }

  private boolean commitsOldState(int number) {
    try {
      var _ =
          running(number)
              .current()
              .orElseThrow()
              .systemShard()
              .orElseThrow()
              .update(state -> state.toBuilder().setLevel(OLD_VERSION).clearGrantors().build());
      return true;
    } catch (HalcyonException e) {
      assertThat(e.failure()).isInstanceOf(Failure.NotLeader.class);
      return false;
    }
  }

  /// Answers at a stopped node's address as release 0.1.0 does.
  private Server oldNode(int number) throws IOException {
    String address = cluster.node(number).config().rpcListen();
    HelloResponse hello =
        HelloResponse.newBuilder()
            .setClusterId(old.getClusterId())
            .setNodeId(id(number))
            .setRpcAddress(address)
            .build();
    InetSocketAddress parsed = ClusterView.parse(address);
    return NettyServerBuilder.forAddress(
            new InetSocketAddress(parsed.getHostString(), parsed.getPort()))
        .addService(
            new MembershipGrpc.MembershipImplBase() {
              @Override
              public void hello(HelloRequest request, StreamObserver<HelloResponse> responses) {
                responses.onNext(hello);
                responses.onCompleted();
              }
            })
        .build()
        .start();
  }

  /// Connects to a node as a router of release 0.3.0 does.
  private ManagedChannel oldRouter(int number, EventLoops loops) {
    ManagedChannel channel = Channels.open(running(number).addresses().rpc(), loops);
    var call = channel.newCall(RoutersGrpc.getAttendMethod(), CallOptions.DEFAULT);
    call.start(new ClientCall.Listener<>() {}, new Metadata());
    var name =
        RouterName.newBuilder()
            .setId(1)
            .setAddress("old:7400")
            .setRelease("0.3.0")
            .setNewestLevel(17);
    call.sendMessage(RelayedAnswer.newBuilder().setRouter(name).build());
    return channel;
  }

  private void awaitReason(int number, String expected) {
    var _ =
        Eventually.matches(
            expected,
            () -> running(number).unreadyReason().orElse(""),
            reason -> reason.contains(expected));
  }

  /// Returns the hash of each file of a node.
  private Map<Path, Integer> files(int number) throws IOException {
    Map<Path, Integer> hashes = new TreeMap<>();
    try (Stream<Path> files = Files.walk(data(number))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return hashes;
  }

  private long id(int number) {
    return old.getNodesList().stream()
        .filter(node -> node.getRpcAddress().equals(cluster.node(number).config().rpcListen()))
        .findFirst()
        .orElseThrow()
        .getId();
  }

  private Path data(int number) {
    return cluster.node(number).config().data();
  }

  private HalcyonClient client() {
    return cluster.client().withTimeout(PATIENCE);
  }

  private Node running(int number) {
    return cluster.node(number).running().orElseThrow();
  }

  private ClusterState state(int number) {
    return running(number).view().current();
  }
}
