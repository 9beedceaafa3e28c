package io.halcyon.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.testing.Eventually;
import io.halcyon.core.wire.OpBodyCodec;
import io.halcyon.core.wire.OpKind;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.node.membership.MembershipConfig;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord.Liveness;
import io.halcyon.raftstorage.log.ApplyFailures;
import io.halcyon.raftstorage.log.RemovalFailures;
import io.halcyon.raftstorage.ratis.RatisHost;
import io.halcyon.rpc.EventLoops;
import io.halcyon.rpc.FrameConfig;
import io.halcyon.rpc.FrameConnection;
import io.halcyon.rpc.FreePorts;
import io.halcyon.rpc.HlcExchange;
import io.halcyon.rpc.PipelineService;
import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests nodes in one process with real Raft, stores and connections: bootstrap, serving requests,
/// restarting a node and adding a fourth.
class NodeIT {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final ShardId NEW = new ShardId(9);
  private static final AtomicLong SEQUENCE = new AtomicLong();

  @TempDir Path directory;

  private final Map<Integer, Node> nodes = new HashMap<>();
  private final Map<String, FrameConnection> connections = new HashMap<>();
  private List<Integer> ports = List.of();
  private EventLoops loops;

  @BeforeEach
  void prepare() {
    loops = EventLoops.start(1);
    ports = Stream.generate(FreePorts::take).limit(12).sorted().toList();
  }

  @AfterEach
  void stop() {
    connections.values().forEach(FrameConnection::close);
    try (ExecutorService closing = Executors.newVirtualThreadPerTaskExecutor()) {
      nodes.values().forEach(node -> closing.execute(node::close));
    }
    loops.close();
  }

  private String address(int index) {
    return "127.0.0.1:" + ports.get(index);
  }

  /// The gRPC ports come first and in order, so that node n gets id n.
  private NodeConfig config(int number) {
    List<String> contacts = List.of(address(0), address(1), address(2));
    MembershipConfig membership = new MembershipConfig(contacts, number <= 3 ? 3 : 0, 2, 3);
    return NodeConfig.DEFAULT.at(
        directory.resolve("node" + number),
        address(number - 1),
        address(3 + number),
        address(7 + number),
        membership);
  }

  private Node start(int number) throws IOException {
    Node node = Node.start(config(number));
    nodes.put(number, node);
    return node;
  }

  private void close(int number) {
    Objects.requireNonNull(nodes.remove(number)).close();
  }

  private Node node(int number) {
    return Objects.requireNonNull(nodes.get(number));
  }

  private void awaitReady() {
    Eventually.holds("every node", () -> nodes.values().stream().allMatch(Node::ready));
  }

  private Liveness liveness(int seenBy, long node) {
    return node(seenBy)
        .view()
        .node(new NodeId(node))
        .map(io.halcyon.proto.v1.NodeRecord::getLiveness)
        .orElse(Liveness.LIVENESS_UNSPECIFIED);
  }

  /// Sends an operation to whichever node leads the key's shard, as a router would.
  private byte[] send(OpKind kind, byte[] key, byte[] body) throws InterruptedException {
    CountDownLatch pause = new CountDownLatch(1);
    for (int i = 0; i < PATIENCE.toMillis() / 100; i++) {
      for (Node node : nodes.values()) {
        byte[] result = attempt(node, kind, key, body);
        if (result != null) {
          return result;
        }
      }
      assertThat(pause.await(50, TimeUnit.MILLISECONDS)).isFalse();
    }
    throw new AssertionError("nobody answered " + kind);
  }

  private byte @Nullable [] attempt(Node node, OpKind kind, byte[] key, byte[] body) {
    String target = node.addresses().rpc();
    FrameConnection connection =
        connections.computeIfAbsent(
            target,
            to ->
                FrameConnection.open(
                    to, PipelineService.SHARDS, FrameConfig.DEFAULT, loops, HlcExchange.NONE));
    ShardId shard = RingCodec.parse(node.view().current().getRing()).ownerOf(StoredKey.token(key));
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    connection.send(
        kind,
        shard.value(),
        1,
        5_000,
        body,
        0,
        body.length,
        new FrameConnection.ReplyHandler() {
          @Override
          public void reply(byte[] result) {
            answer.complete(result);
          }

          @Override
          public void failed(Failure failure, boolean sent) {
            answer.completeExceptionally(new AssertionError(failure.message()));
          }
        });
    return answer.exceptionally(_ -> new byte[0]).orTimeout(20, TimeUnit.SECONDS).join().length == 0
        ? null
        : answer.join();
  }

  private long put(String name, String value) throws InterruptedException {
    byte[] key = StoredKey.kv(name.getBytes(StandardCharsets.UTF_8));
    RequestId id =
        new RequestId(
            Randomness.identity(), SEQUENCE.incrementAndGet(), System.currentTimeMillis());
    byte[] body = OpBodyCodec.put(key, value.getBytes(StandardCharsets.UTF_8), 0, id);
    return OpBodyCodec.longAt(send(OpKind.PUT, key, body), 0);
  }

  private String get(String name) throws InterruptedException {
    byte[] key = StoredKey.kv(name.getBytes(StandardCharsets.UTF_8));
    byte[] result = send(OpKind.GET, key, OpBodyCodec.get(key, 0, 0));
    return new String(
        Arrays.copyOfRange(result, OpBodyCodec.GET_RESULT_HEADER, result.length),
        StandardCharsets.UTF_8);
  }

  @Test
  void threeNodesFormAClusterServeAndSurviveARestart() throws Exception {
    for (int i = 1; i <= 3; i++) {
      start(i);
    }
    awaitReady();
    assertThat(nodes.values().stream().map(node -> node.id().orElseThrow().value()))
        .containsExactlyInAnyOrder(1L, 2L, 3L);
    long previous = 0;
    for (int i = 0; i < 10; i++) {
      long at = put("key" + i, "value" + i);
      // Timestamps follow real-time order across shards, regardless of their leaders.
      assertThat(at).isGreaterThan(previous);
      previous = at;
      assertThat(get("key" + i)).isEqualTo("value" + i);
    }

    close(3);
    Eventually.holds("the others to notice", () -> liveness(1, 3) == Liveness.DOWN);
    long whileAway = put("key0", "changed");
    assertThat(get("key0")).isEqualTo("changed");

    start(3);
    awaitReady();
    Eventually.holds("it to be active again", () -> liveness(1, 3) == Liveness.ACTIVE);
    assertThat(node(3).id()).contains(new NodeId(3));
    assertThat(put("key1", "again")).isGreaterThan(whileAway);
    assertThat(get("key0")).isEqualTo("changed");

    ActiveNode restarted = node(3).current().orElseThrow();
    List<Replica> open = List.copyOf(restarted.replicas().all());
    restarted.reconciler().open(node(3).view().current());
    assertThat(restarted.replicas().all())
        .as("none is opened twice")
        .containsExactlyElementsOf(open);

    Node fourth = start(4);
    Eventually.holds("the fourth node", fourth::active);
    assertThat(fourth.id()).contains(new NodeId(4));
    assertThat(fourth.view().current().getNodesList()).hasSize(4);
    assertThat(fourth.ready()).isTrue();

    assertThat(put("key2", "with four")).isPositive();
    assertThat(get("key2")).isEqualTo("with four");
  }

  private Node startAlone() throws IOException {
    MembershipConfig alone = new MembershipConfig(List.of(), 1, 1, 1);
    Node node =
        Node.start(NodeConfig.DEFAULT.at(directory, address(0), address(4), address(8), alone));
    nodes.put(1, node);
    return node;
  }

  @Test
  @Tag("release")
  void aNodeWhoseRaftServerHasClosedItselfEndsAndCanStartAgain() throws Exception {
    Node node = startAlone();
    awaitReady();
    put("kept", "1");

    // Close the server, as Ratis does after a pause longer than pause-max.
    Field server = RatisHost.class.getDeclaredField("server");
    server.setAccessible(true);
    ((Closeable) server.get(node.current().orElseThrow().raft())).close();

    assertThat(node.whenClosed())
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .withMessageContaining("node.raft.pause-max");
    startAlone();
    awaitReady();
    assertThat(get("kept")).isEqualTo("1");
  }

  @Test
  @Tag("release")
  void twoNodesCannotShareADataDirectoryOrAPort() throws Exception {
    start(1);
    NodeConfig same = config(1);
    assertThatThrownBy(() -> Node.start(same))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("in use by another node");
    assertThat(node(1).ready()).isFalse();
    assertThat(node(1).id()).isEmpty();
    close(1);
    start(1);
  }

  /// A rolling restart proceeds to the next node as soon as this one is ready.
  @Test
  @Tag("release")
  void aNodeIsNotReadyBeforeItHasOpenedTheReplicaOfANewShard() throws Exception {
    Node node = firstOfThree();
    synchronized (node.current().orElseThrow().reconciler()) { // simulates a slow open
      hearOfNewShard(node);
      assertThat(node.ready()).isFalse();
    }
  }

  private Node firstOfThree() throws IOException, InterruptedException {
    for (int number = 1; number <= 3; number++) {
      start(number);
    }
    awaitReady();
    return node(1);
  }

  private static void hearOfNewShard(Node node) {
    ClusterState state = node.view().current();
    node.view()
        .offer(
            state.toBuilder()
                .setVersion(state.getVersion() + 1_000)
                .addShards(state.getShards(1).toBuilder().setId(NEW.value()).setFounded(true))
                .build());
  }

  /// Simulates a full disk by creating a directory with the temporary name under which the first
  /// node writes a file.
  private Path refuse(String file) throws InterruptedException {
    Path name = config(1).data().resolve(file + ".new");
    Eventually.holds("the name to be free", () -> name.toFile().mkdirs());
    return name;
  }

  private static void awaitUnready(Node node, String reason) {
    Eventually.holds(reason, () -> node.unreadyReason().orElse("").contains(reason));
  }

  @Test
  @Tag("release")
  void aNodeWaitsForItsDiskToJoinAgainAndToReplaceAReplica() throws Exception {
    Node node = firstOfThree();
    ActiveNode active = node.current().orElseThrow();
    Path inTheWay = refuse("identity.properties");
    active.lease().lost(active.identity().self());
    awaitUnready(node, "cannot count a new incarnation");
    Files.delete(inTheWay);
    awaitReady();

    ShardId damaged = new ShardId(1);
    inTheWay = refuse("repairing/" + damaged);
    active.repairs().onFailure(damaged, new Failure.Corrupted(damaged, "says the test"));
    awaitUnready(node, "cannot note the repair");
    Files.delete(inTheWay);
    awaitReady();
  }

  @Test
  @Tag("release")
  void aReplicaThatCannotApplyItsLogIsReportedAndRebuilt() throws Exception {
    Node node = firstOfThree();
    ActiveNode active = node.current().orElseThrow();
    ShardId shard = new ShardId(1);
    Path inTheWay = refuse("repairing/" + shard);

    active.repairs().onFailure(shard, ApplyFailures.threw("says the test"));

    assertThat(active.repairs().outOfService()).containsOnlyKeys(shard);
    Files.delete(inTheWay);
    Eventually.holds("the rebuild", () -> active.repairs().outOfService().isEmpty());
    assertThat(config(1).data().resolve("damaged/" + shard)).isDirectory();
    awaitReady();
  }

  @ParameterizedTest(name = "damaged: {0}")
  @ValueSource(booleans = {false, true})
  @Tag("release")
  void aFailedReplicaRecoversIfItsShardLeavesAndReturnsBeforeItIsDeleted(boolean damaged)
      throws Exception {
    Node node = firstOfThree();
    ActiveNode active = node.current().orElseThrow();
    ShardId shard = new ShardId(1);
    Replica failed = node.replica(shard.value()).orElseThrow();
    ClusterState.Builder state = node.view().current().toBuilder();
    var record = state.getShardsBuilder(shard.value());
    var others = record.getReplicasList().stream().filter(host -> host.getNode() != 1).toList();

    synchronized (active.reconciler()) { // delays the deletion
      record.clearReplicas().addAllReplicas(others);
      node.view().offer(state.setVersion(state.getVersion() + 1_000).build());
      failed.close();
      active.replicas().remove(shard);
      Failure failure =
          damaged ? new Failure.Corrupted(shard, "test") : RemovalFailures.possible(shard);
      active.repairs().onFailure(shard, failure);
      Eventually.holds(
          "the recovery to be abandoned", () -> active.repairs().inProgress().isEmpty());
      record.getMoveBuilder().setTo(1);
      node.view().offer(state.setVersion(state.getVersion() + 1).build());
    }

    Eventually.holds("the replica to open", () -> prepares(active, shard));
    Eventually.holds("the recovery to end", () -> active.repairs().inProgress().isEmpty());
    assertThat(active.repairs().outOfService()).isEmpty();
    assertThat(Files.exists(config(1).data().resolve("damaged/" + shard))).isEqualTo(damaged);
    awaitReady();
  }

  private static boolean prepares(ActiveNode node, ShardId shard) {
    try {
      node.reconciler().prepare(shard);
      return true;
    } catch (HalcyonException e) {
      assertThat(e.failure()).isInstanceOf(Failure.Unavailable.class);
      return false;
    }
  }

  /// With an older state the next start would delete the replica, and then open it as a voter.
  @Test
  @Tag("release")
  void aReplicaOpensOnlyAfterTheClusterStateAndItsMarkerAreSaved() throws Exception {
    Node node = firstOfThree();
    ActiveNode active = node.current().orElseThrow();
    AtomicLong heard = new AtomicLong();
    var _ = node.view().listen(state -> heard.set(state.getVersion()));
    Path noState = refuse("cluster-state.pb");
    Path noMark = refuse("held/" + NEW);

    hearOfNewShard(node);
    assertThat(heard).hasValue(node.view().current().getVersion());
    awaitUnready(node, "cannot save the cluster state");
    active.reconciler().open(NEW, List.of());
    assertThat(node.replica(NEW.value())).isEmpty();
    assertThat(config(1).data().resolve("stores/" + NEW)).doesNotExist();

    Files.delete(noState);
    Eventually.holds("the log", () -> Files.exists(config(1).data().resolve("stores/" + NEW)));
    active.reconciler().open(NEW, List.of());
    assertThat(node.replica(NEW.value())).isEmpty();

    Files.delete(noMark);
    Eventually.holds("the replica", () -> node.replica(NEW.value()).isPresent());
  }
}
