package io.halcyon.integration.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.Entry;
import io.halcyon.client.HalcyonClient;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.PrometheusText;
import io.halcyon.node.repair.ScrubConfig;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests that corruption of a replica's files is detected, reported, never served, and repaired
/// automatically from the other replicas. Most tests corrupt all three replicas in sequence, so the
/// final data has been copied from replica to replica.
@Tag("smoke")
class CorruptionIT {
  private static final Duration PATIENCE = Duration.ofMinutes(4);
  private static final int KEYS = 60;
  private static final List<Integer> SHARDS = List.of(0, 1);

  @TempDir Path directory;

  private EmbeddedCluster start(Duration scrubEvery) throws IOException {
    return Halcyon.cluster(3)
        .shards(1)
        .directory(directory)
        .nodeSettings(node -> node.withScrub(new ScrubConfig(scrubEvery, 64 << 20)))
        .start();
  }

  /// Writes the keys and stops the cluster, which flushes SST files and empties all caches.
  private void fill() throws IOException {
    try (var cluster = start(Duration.ZERO)) {
      for (int i = 0; i < KEYS; i++) {
        cluster.client().put(key(i), value(i));
      }
    }
  }

  private static String key(int i) {
    return "key%03d".formatted(i);
  }

  private static String value(int i) {
    return "value %d ".formatted(i).repeat(20);
  }

  private static void assertWhole(EmbeddedCluster cluster) {
    HalcyonClient client = cluster.client().withTimeout(PATIENCE);
    for (int i = 0; i < KEYS; i++) {
      assertThat(client.get(key(i)).map(Entry::text)).contains(value(i));
    }
  }

  private Path of(int node) {
    return directory.resolve("n" + node);
  }

  private Path store(int node, int shard) throws IOException {
    try (var all = Files.list(of(node).resolve("stores"))) {
      return all.filter(path -> path.getFileName().toString().matches("s?" + shard))
          .findFirst()
          .orElseThrow();
    }
  }

  private static List<Path> files(Path root, String pattern) throws IOException {
    try (Stream<Path> tree = Files.walk(root)) {
      return tree.filter(path -> path.getFileName().toString().matches(pattern))
          .filter(Files::isRegularFile)
          .sorted(Comparator.naturalOrder())
          .toList();
    }
  }

  private static void flip(Path file, long position) throws IOException {
    try (var access = new RandomAccessFile(file.toFile(), "rw")) {
      access.seek(position);
      int value = access.read();
      access.seek(position);
      access.write(value ^ 0x10);
    }
  }

  /// Flips a bit in the data of each SST file of a store.
  private void damageTables(int node, int shard) throws IOException {
    List<Path> tables = files(store(node, shard), ".*\\.sst");
    assertThat(tables).isNotEmpty();
    for (Path table : tables) {
      flip(table, 20);
    }
  }

  private void damageLogs(int node) throws IOException {
    List<Path> logs = files(of(node).resolve("raft/groups"), "log_.*");
    assertThat(logs).hasSizeGreaterThanOrEqualTo(SHARDS.size());
    for (Path log : logs) {
      flip(log, 30);
    }
  }

  private static double metric(EmbeddedCluster cluster, int node, String name, int shard)
      throws IOException, InterruptedException {
    return PrometheusText.of(cluster.node(node).config().httpListen())
        .value(name + "{shard=\"" + shard + "\"}");
  }

  /// Waits until a node has replaced its replicas of the given shards and serves again.
  private static void awaitRepaired(EmbeddedCluster cluster, int node, List<Integer> shards)
      throws Exception {
    for (int shard : shards) {
      Eventually.holds(
          "the repair of shard " + shard + " on node " + node,
          PATIENCE,
          () -> metric(cluster, node, "halcyon_replica_repairs_total", shard) >= 1);
      assertThat(metric(cluster, node, "halcyon_replica_corruptions_total", shard))
          .isGreaterThanOrEqualTo(1);
    }
    cluster.awaitReady(PATIENCE);
    for (int shard : shards) {
      assertThat(metric(cluster, node, "halcyon_replica_failed", shard)).isZero();
    }
  }

  @Test
  @Tag("release")
  void unreadDamagedTablesAreFoundByTheScrubAndRepaired() throws Exception {
    fill();
    try (var cluster = start(Duration.ofMillis(300))) {
      for (int node = 1; node <= 3; node++) {
        for (int shard : SHARDS) {
          damageTables(node, shard);
        }
        awaitRepaired(cluster, node, SHARDS);
        assertThat(files(of(node).resolve("damaged"), ".*\\.sst")).as("evidence").isNotEmpty();
      }
      assertWhole(cluster);
    }
  }

  @Test
  void damagedTablesAreFoundByReadsAndNeverServed() throws Exception {
    fill();
    try (var cluster = start(Duration.ZERO)) {
      int leader = leader(cluster);
      damageTables(leader, 1);
      assertWhole(cluster);
      awaitRepaired(cluster, leader, List.of(1));
      // The other replicas were not affected.
      for (int node = 1; node <= 3; node++) {
        assertThat(metric(cluster, node, "halcyon_replica_corruptions_total", 1))
            .isEqualTo(node == leader ? 1 : 0);
      }
      assertWhole(cluster);
    }
  }

  /// Waits until the preferred leader leads the data shard, so that leadership is stable, and
  /// returns that node. The node may also lead the system shard, whose leader stays where it was
  /// elected.
  private static int leader(EmbeddedCluster cluster) throws Exception {
    return Eventually.matches(
        "the data shard's preferred leader",
        PATIENCE,
        () -> leader(cluster, 1),
        data -> {
          var view = cluster.node(1).running().orElseThrow().view();
          return data == view.shard(new ShardId(1)).orElseThrow().getReplicas(0).getNode();
        });
  }

  /// Returns the node that leads a shard, or 0 if there is no leader.
  private static int leader(EmbeddedCluster cluster, int shard) throws Exception {
    for (int node = 1; node <= 3; node++) {
      if (metric(cluster, node, "halcyon_replica_leader", shard) == 1) {
        return node;
      }
    }
    return 0;
  }

  @Test
  @Tag("release")
  void damagedLogsAreFoundByTheScrubAndHealed() throws Exception {
    try (var cluster = start(Duration.ofMillis(300))) {
      for (int i = 0; i < KEYS; i++) {
        cluster.client().put(key(i), value(i));
      }
      for (int node = 1; node <= 3; node++) {
        damageLogs(node);
        awaitRepaired(cluster, node, SHARDS);
      }
      assertWhole(cluster);
    }
  }

  @Test
  @Tag("release")
  void filesDamagedOrLostWhileANodeWasDownAreRepairedAfterItsStart() throws Exception {
    fill();
    try (var cluster = start(Duration.ofMillis(300))) {
      cluster.node(1).kill();
      damageLogs(1);
      cluster.node(1).start();
      awaitRepaired(cluster, 1, SHARDS);

      cluster.node(2).kill();
      for (int shard : SHARDS) {
        damageTables(2, shard);
      }
      cluster.node(2).start();
      awaitRepaired(cluster, 2, SHARDS);

      cluster.node(3).kill();
      deleteLogs(3);
      cluster.node(3).start();
      awaitRepaired(cluster, 3, SHARDS);
      assertWhole(cluster);
    }
  }

  private void deleteLogs(int node) throws IOException {
    List<Path> files;
    try (Stream<Path> tree = Files.walk(of(node).resolve("raft/groups"), 1)) {
      files = tree.skip(1).toList();
    }
    assertThat(files).hasSize(SHARDS.size());
    for (Path group : files) {
      try (Stream<Path> tree = Files.walk(group)) {
        for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(path);
        }
      }
    }
  }

  /// The checkpoint that an earlier repair attempt has fetched.
  enum Checkpoint {
    NONE,
    WHOLE,
    /// Makes the next attempt fail, too.
    DAMAGED
  }

  @ParameterizedTest
  @EnumSource
  @Tag("release")
  void anInterruptedOrFailedReplacementRestarts(Checkpoint left) throws Exception {
    fill();
    try (var cluster = start(Duration.ZERO)) {
      cluster.node(3).kill();
      Path store = store(3, 1);
      Path marks = Files.createDirectories(of(3).resolve("repairing"));
      Files.createFile(marks.resolve(store.getFileName()));
      if (left == Checkpoint.DAMAGED) {
        flip(files(store, "MANIFEST.*").getLast(), 20);
      }
      if (left != Checkpoint.NONE) {
        Files.move(store, store.resolveSibling("s1.ready"));
      }
      cluster.node(3).start();
      awaitRepaired(cluster, 3, List.of(1));
      assertThat(marks).isEmptyDirectory();
      assertWhole(cluster);
    }
  }
}
