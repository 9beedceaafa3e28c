package io.halcyon.integration.cluster;

import static io.halcyon.integration.ClusterStates.state;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.Feed;
import io.halcyon.client.FeedSpec;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.Scan;
import io.halcyon.client.Watch;
import io.halcyon.client.WatchEvent;
import io.halcyon.client.WatchSpec;
import io.halcyon.client.Write;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.Traffic;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.CompareReplicasRequest;
import io.halcyon.proto.v1.CompareReplicasResponse;
import io.halcyon.proto.v1.MoveVnode;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.SplitShard;
import io.halcyon.raftstorage.log.StoreDirectory;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.EmbeddedNode;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Shards split under traffic that tolerates no failure, and with faults at each step.
@Tag("smoke")
class SplitIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int KEYS = 2_000;
  private static final int ROWS = 200;

  private static EmbeddedCluster cluster;
  private static HalcyonClient client;

  @BeforeAll
  static void start() throws IOException {
    cluster = Halcyon.cluster(3).shards(1).spreadTables().readyWithin(PATIENCE).start();
    client = cluster.client().withTimeout(PATIENCE);
    client.batch(
        IntStream.range(0, KEYS).mapToObj(i -> Write.put("key" + i, "value" + i)).toList());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void nothingIsLostAndAllReplicasAreEqual() {
    Eventually.holds("the split ends", () -> !state(cluster).hasSplit());
    cluster.awaitReady(PATIENCE);
    Eventually.holds(
        "the purge ends",
        () ->
            cluster.admin().cluster().getReplicasList().stream()
                .noneMatch(ReplicaStatus::getPurging));
    assertThat(client.scan(Scan.prefix("key")).toList()).hasSize(KEYS);
    for (int shard : Set.copyOf(state(cluster).getRing().getShardsList())) {
      assertEqualReplicas(shard);
    }
  }

  @Test
  void clientsWatchesAndFeedsGoOnAcrossRepeatedSplits() throws Exception {
    try (var bank = Traffic.bank(client, PATIENCE);
        var inserting = Traffic.inserting(client, PATIENCE);
        Watch watch = client.watch(WatchSpec.key("counter0").after(client.put("start", "")));
        Feed feed = client.feed(FeedSpec.tables("ledger").withInitialScan());
        var counting = Traffic.counting(client, PATIENCE)) {
      inserting.goesOn();

      int child = cluster.splitShard(largestShard());
      assertEqualReplicas(child);
      assertThat(cluster.splitShard(child)).isGreaterThan(child);

      counting.goesOn();
      bank.goesOn();
      inserting.goesOn();
      long increments = Long.parseLong(client.get("counter0").orElseThrow().text());
      for (long seen = 0; seen < increments; ) {
        for (var event : watch.poll(PATIENCE).orElseThrow().events()) {
          assertThat(((WatchEvent.Put) event).text()).isEqualTo(Long.toString(++seen));
        }
      }
      Set<String> missing = new HashSet<>();
      client
          .sql()
          .query("SELECT id FROM ledger")
          .forEach(row -> missing.add("{\"id\":" + row.getLong(0) + "}"));
      Set<String> fed = new HashSet<>();
      Eventually.holds(
          "the feed has every row",
          () -> {
            feed.poll(PATIENCE)
                .orElseThrow()
                .events()
                .forEach(event -> assertThat(fed.add(event.keyText())).isTrue());
            return fed.containsAll(missing);
          });
    }
  }

  @Test
  @Tag("release")
  void rowLocksHoldInBothHalves() throws SQLException {
    String url = Jdbc.url(cluster, "user=halcyon");
    client.sql().update("CREATE TABLE held (id int PRIMARY KEY, n int)");
    client.sql().update("INSERT INTO held SELECT g, 0 FROM generate_series(1, " + ROWS + ") g");
    try (Connection holder = DriverManager.getConnection(url);
        var statement = holder.createStatement()) {
      holder.setAutoCommit(false);
      statement.execute("SELECT * FROM held FOR UPDATE");

      var _ = cluster.splitShard(largestShard());

      assertThat(client.sql().query("SELECT * FROM held FOR UPDATE SKIP LOCKED")).isEmpty();
      assertThat(statement.executeUpdate("UPDATE held SET n = 1")).isEqualTo(ROWS);
      holder.commit();
    }
    assertThat(client.sql().query("SELECT sum(n) FROM held").getFirst().getLong(0)).isEqualTo(ROWS);
  }

  /// A file in place of a directory stops each node at another step, as a full disk would. Then all
  /// crash, the driver included.
  @Test
  @Tag("release")
  void aSplitSurvivesACrashBetweenAnyTwoSteps() throws IOException {
    int parent = largestShard();
    int child = state(cluster).getShardsList().getLast().getId() + 1;
    List<Path> obstacles =
        List.of(
            data(1).resolve("stores/split"),
            logOf(2, child),
            data(3).resolve("held/s" + child + ".new"));
    StoreDirectory.deleteTree(obstacles.get(0));
    Files.createFile(obstacles.get(0));
    Files.createFile(obstacles.get(1));
    Files.createDirectory(obstacles.get(2));

    change(ChangeRingRequest.newBuilder().setSplitShard(SplitShard.newBuilder().setShard(parent)));
    Eventually.holds(
        "the entry is applied without a checkpoint",
        () ->
            cluster.admin().cluster().getReplicasList().stream()
                .anyMatch(replica ->
                    replica.getShard() == parent
                        && replica.getProblem().contains("cannot be written")));
    Eventually.holds(
        "a checkpoint is not installed",
        () -> Files.exists(data(2).resolve("stores/split/s" + child)));
    Eventually.holds(
        "a store is not marked as held", () -> Files.exists(data(3).resolve("stores/s" + child)));
    assertThat(state(cluster).hasSplit()).isTrue();
    cluster.nodes().parallelStream().forEach(EmbeddedNode::kill);
    for (Path obstacle : obstacles) {
      Files.delete(obstacle);
    }
    for (EmbeddedNode node : cluster.nodes()) {
      node.start();
    }

    Eventually.holds(
        "the child is on the ring", () -> state(cluster).getRing().getShardsList().contains(child));
  }

  /// The log of a child does not reach back to its beginning, so a replica that lost its log needs
  /// a snapshot.
  @Test
  @Tag("release")
  void aReplicaThatPassesTheSplitBySnapshotGetsTheChildBySnapshot() throws IOException {
    int parent = cluster.splitShard(largestShard());
    assertEqualReplicas(parent);
    cluster.node(3).stop();
    StoreDirectory.deleteTree(logOf(3, parent));
    cluster.awaitReady(PATIENCE);
    int child = cluster.splitShard(parent);
    Eventually.holds(
        "the parent has gone on",
        () ->
            cluster.admin().cluster().getReplicasList().stream()
                .noneMatch(ReplicaStatus::getPurging));

    cluster.node(3).start();

    assertEqualReplicas(child);
  }

  @Test
  @Tag("release")
  void tokensReturnRightAfterTheSplit() {
    int child = cluster.splitShard(largestShard());
    ClusterState split = state(cluster);
    int vnode = split.getRing().getShardsList().indexOf(child);
    int parent = split.getShardsList().getLast().getSplitFrom();

    change(
        ChangeRingRequest.newBuilder()
            .setMoveVnode(
                MoveVnode.newBuilder().setToken(split.getRing().getTokens(vnode)).setTo(parent)));

    Eventually.holds(
        "the vnode returns",
        () ->
            state(cluster).getRing().getShards(vnode) == parent && !state(cluster).hasRingChange());
  }

  private static void change(ChangeRingRequest.Builder request) {
    assertThat(cluster.admin().changeRing(request.build(), PATIENCE).getVnodes()).isPositive();
  }

  private static void assertEqualReplicas(int shard) {
    Eventually.holds(
        "all replicas of s" + shard + " are hashed",
        () -> {
          CompareReplicasResponse compared =
              cluster
                  .admin()
                  .compareReplicas(
                      CompareReplicasRequest.newBuilder().setShard(shard).build(), PATIENCE);
          assertThat(compared.getResult())
              .as(compared.getDetail())
              .isNotEqualTo(CompareReplicasResponse.Result.DIFFERENT);
          return compared.getNodesCount() == 3;
        });
  }

  private static int largestShard() {
    return Collections.max(
            RingCodec.parse(state(cluster).getRing()).counts().entrySet(),
            Map.Entry.comparingByValue())
        .getKey();
  }

  private static Path data(int node) {
    return cluster.node(node).config().data();
  }

  /// The name of a log's directory ends with its shard.
  private static Path logOf(int node, int shard) throws IOException {
    try (Stream<Path> logs = Files.list(data(node).resolve("raft/groups"))) {
      return Path.of(
          logs.findAny().orElseThrow().toString().replaceAll(".{8}$", "%08x".formatted(shard)));
    }
  }
}
