package io.halcyon.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.client.Entry;
import io.halcyon.client.Scan;
import io.halcyon.core.testing.BadSectors;
import io.halcyon.core.testing.Eventually;
import io.halcyon.node.repair.ScrubConfig;
import io.halcyon.raftstorage.log.StoreDirectory;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.EmbeddedNode;
import io.halcyon.testkit.Halcyon;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/// Read errors, diverged replicas and damaged logs, as clients and operators see them.
@Timeout(400)
@Tag("release")
class DamagedReplicaIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int KEYS = 20;

  /// Fills a block, so that the background reads of a started cluster do not cache all keys.
  private static final String VALUE = "value".repeat(8_000);

  @TempDir Path directory;

  private EmbeddedCluster start(int nodes, Duration scrubEvery) throws IOException {
    return Halcyon.cluster(nodes)
        .shards(1)
        .directory(directory)
        .nodeSettings(node -> node.withScrub(new ScrubConfig(scrubEvery, 64 << 20)))
        .start();
  }

  /// The restart leaves the data in tables, and the caches empty.
  private EmbeddedCluster filledAndRestarted(int nodes) throws IOException {
    try (var cluster = start(nodes, Duration.ZERO)) {
      IntStream.range(0, KEYS).forEach(i -> cluster.client().put("key" + i, VALUE));
      assertThat(sql(cluster, "CREATE TABLE t AS SELECT generate_series(1, 100) AS n").code())
          .isZero();
    }
    return start(nodes, Duration.ZERO);
  }

  private static Run halcyon(EmbeddedCluster cluster, String... words) {
    return Run.halcyon(
        Stream.concat(Stream.of(words), Stream.of("--router=" + cluster.routerAddress())).toList());
  }

  private static Run sql(EmbeddedCluster cluster, String statement) {
    return halcyon(cluster, "sql", "-e", statement);
  }

  private static Path store(EmbeddedNode node) {
    return node.config().data().resolve("stores/s1");
  }

  private static String http(EmbeddedNode node, String path) {
    try (var client = HttpClient.newHttpClient()) {
      URI uri = URI.create("http://" + node.config().httpListen() + path);
      return client
          .sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
          .join()
          .body();
    }
  }

  private static void awaitMetric(EmbeddedNode node, String line) {
    Eventually.holds(line, () -> http(node, "/metrics").contains(line));
  }

  private static String name(EmbeddedNode node) {
    return node.running().orElseThrow().id().orElseThrow().toString();
  }

  /// Returns the preferred leader of the data shard once it leads, so that it stays so.
  private static EmbeddedNode leader(EmbeddedCluster cluster) {
    long preferred = cluster.admin().cluster().getState().getShards(1).getReplicas(0).getNode();
    EmbeddedNode leader =
        cluster.nodes().stream()
            .filter(node -> name(node).equals("n" + preferred))
            .findFirst()
            .orElseThrow();
    awaitMetric(leader, "halcyon_replica_leader{shard=\"1\"} 1");
    return leader;
  }

  @Test
  @Tag("environment") // Linux
  void aLeaderThatCannotReadIsReplacedAndReportedWhileQueriesGoOn() throws IOException {
    try (var cluster = filledAndRestarted(3)) {
      EmbeddedNode leader = leader(cluster);
      assertThat(BadSectors.inTablesOf(store(leader))).isPositive();

      Run query = sql(cluster, "SELECT sum(n) FROM t");

      assertThat(query.out()).as(query.err()).contains("5050");
      assertThat(cluster.client().scan(Scan.prefix("key")).toList()).hasSize(KEYS);
      awaitMetric(leader, "halcyon_replica_repairs_total{shard=\"1\"} 1");
      assertThat(http(leader, "/metrics"))
          .contains("halcyon_replica_corruptions_total{shard=\"1\"} 1");
      cluster.awaitReady(PATIENCE);
      assertThat(halcyon(cluster, "doctor").out()).contains(name(leader) + " s1", "read error");
      Run compared = halcyon(cluster, "admin", "compare-replicas");
      assertThat(compared.code()).as(compared.out()).isZero();
    }
  }

  @Test
  @Tag("environment") // Linux
  void aMajorityThatCannotReadServesAgainWhenItsDisksRecover() throws IOException {
    try (var cluster = filledAndRestarted(3)) {
      for (EmbeddedNode node : cluster.nodes()) {
        assertThat(BadSectors.inTablesOf(store(node))).isPositive();
      }

      assertThat(cluster.client().withTimeout(PATIENCE).scan(Scan.prefix("key")).toList())
          .hasSize(KEYS);
    }
  }

  @Test
  @Tag("environment") // Linux
  void theOnlyReplicaKeepsItsFilesAndIsOpenedAgain() throws IOException {
    try (var cluster = filledAndRestarted(1)) {
      EmbeddedNode node = cluster.node(1);
      assertThat(BadSectors.inTablesOf(store(node))).isPositive();

      assertThat(cluster.client().withTimeout(PATIENCE).get("key1").map(Entry::text))
          .contains(VALUE);

      assertThat(node.config().data().resolve("damaged")).doesNotExist();
      assertThat(halcyon(cluster, "doctor").out()).contains("read error");
    }
  }

  @Test
  void theOnlyReplicaWithADamagedLogIsReportedAndServesAfterTruncation() throws IOException {
    try (var cluster = start(1, Duration.ofMillis(200))) {
      EmbeddedNode node = cluster.node(1);
      cluster.client().put("kept", "value");
      cluster.client().put("large", "x".repeat(20_000));
      node.kill();
      Path data = node.config().data();
      try (Stream<Path> files = Files.walk(data.resolve("raft/groups"));
          var log =
              new RandomAccessFile(
                  files.filter(DamagedReplicaIT::isLogOfData).findFirst().orElseThrow().toFile(),
                  "rw")) {
        log.seek(8192);
        log.write(new byte[4096]);
      }
      // As after a real kill, the store has not been flushed.
      StoreDirectory.deleteTree(store(node));

      node.start();
      Eventually.holds("the reason", () -> http(node, "/readyz").contains("is damaged at byte"));
      Eventually.holds(
          "the finding", () -> halcyon(cluster, "doctor").out().contains("is damaged at byte"));
      Eventually.holds(
          "a failed scrub",
          () -> !http(node, "/metrics").contains("halcyon_scrub_failures_total 0"));
      assertThat(http(node, "/metrics"))
          .contains("halcyon_replica_failed{shard=\"1\"} 1", "halcyon_scrub_rounds_total 0");
      node.kill();

      List<String> cut = List.of("recover", "cut", "--data", data.toString());
      assertThat(Run.halcyon(cut).out())
          .contains("s1", "may have been acknowledged", "Nothing was changed");
      assertThat(
              Run.halcyon(Stream.concat(cut.stream(), Stream.of("--accept-loss=s0")).toList())
                  .err())
          .contains("s0 has no damaged log");
      assertThat(
              Run.halcyon(Stream.concat(cut.stream(), Stream.of("--accept-loss=s1")).toList())
                  .out())
          .contains("Cut: s1");
      node.start();
      cluster.awaitReady(PATIENCE);
      assertThat(cluster.client().get("kept").map(Entry::text)).contains("value");
      assertThat(cluster.client().get("large")).isEmpty();
    }
  }

  private static boolean isLogOfData(Path file) {
    return file.toString().matches(".*0001/current/log_inprogress_.*");
  }

  @Test
  void aReplicaThatDiffersIsFoundInTheBackgroundAndByCommand() throws Exception {
    try (var cluster = start(3, Duration.ofSeconds(1))) {
      cluster.client().put("key", "value");
      EmbeddedNode leader = leader(cluster);
      EmbeddedNode follower = cluster.node(leader.number() % 3 + 1);
      String name = name(follower);
      assertThat(halcyon(cluster, "admin", "compare-replicas").code()).isZero();
      assertThat(halcyon(cluster, "admin", "compare-replicas", "s9").err()).contains("no shard s9");

      follower.stop();
      Run incomplete = halcyon(cluster, "admin", "compare-replicas", "s1");
      assertThat(incomplete.out()).contains("incomplete", name + " was not hashed");
      assertThat(incomplete.code()).isEqualTo(3);

      addRecordBehindTheLog(store(follower));
      follower.start();
      awaitMetric(leader, "halcyon_replica_diverged{shard=\"1\"} 1");
      cluster.awaitReady(PATIENCE);
      Run different = halcyon(cluster, "admin", "compare-replicas");
      assertThat(different.out()).contains("equal", "different", name + " vs ", "in newest");
      assertThat(different.code()).isEqualTo(1);
      assertThat(halcyon(cluster, "doctor").out()).contains("critical", "different data: " + name);

      // As the runbook says.
      follower.stop();
      StoreDirectory.deleteTree(store(follower));
      try (Stream<Path> groups = Files.list(follower.config().data().resolve("raft/groups"))) {
        StoreDirectory.deleteTree(
            groups.filter(group -> group.toString().endsWith("0001")).findFirst().orElseThrow());
      }
      follower.start();
      awaitMetric(follower, "halcyon_replica_repairs_total{shard=\"1\"} 1");
      awaitMetric(leader, "halcyon_replica_diverged{shard=\"1\"} 0");
    }
  }

  private static void addRecordBehindTheLog(Path store) throws RocksDBException {
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    try (var listing = new Options();
        var options = new DBOptions();
        var db =
            RocksDB.open(
                options,
                store.toString(),
                RocksDB.listColumnFamilies(listing, store.toString()).stream()
                    .map(ColumnFamilyDescriptor::new)
                    .toList(),
                handles);
        var write = new WriteOptions();
        var flush = new FlushOptions()) {
      for (ColumnFamilyHandle family : handles) {
        if (new String(family.getName(), StandardCharsets.UTF_8).equals("newest")) {
          db.put(family, write.setDisableWAL(true), new byte[] {1, 'x'}, new byte[20]);
          db.flush(flush, family);
        }
        family.close();
      }
    }
  }
}
