package io.halcyon.integration.sql.txn;

import static io.halcyon.integration.ClusterStates.state;
import static io.halcyon.testkit.Jdbc.failsWith;
import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.Feed;
import io.halcyon.client.FeedSpec;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.ReadOptions;
import io.halcyon.client.Scan;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.v1.AddShard;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.RemoveShard;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Reads and loads that take longer than the gc window, and than a transaction with locks may.
@Tag("release")
class LongTransactionsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int WINDOW_SECONDS = 8;

  private static EmbeddedCluster start(int nodes, int windowSeconds) throws IOException {
    String node = "node: {replica: {gc-window: %ds}}".formatted(windowSeconds);
    String router =
        "router: {transactions: {hold-after: 500ms, lifetime: %ds}}".formatted(2 * windowSeconds);
    return Halcyon.cluster(nodes)
        .shards(1)
        .spreadTables()
        .readyWithin(PATIENCE)
        .nodeSettings(config -> ConfigLoader.of("node", config).file("test", node).load().value())
        .routerSettings(
            config -> ConfigLoader.of("router", config).file("test", router).load().value())
        .start();
  }

  private static boolean readable(HalcyonClient client, HlcTimestamp at) {
    try {
      var _ = client.get("k", ReadOptions.at(at));
      return true;
    } catch (HalcyonException e) {
      assertThat(e.failure()).isInstanceOf(Failure.OutOfRange.class);
      return false;
    }
  }

  @Test
  void aSnapshotOutlastsTheWindowItsTableItsShardAndItsLeaders() throws Exception {
    try (EmbeddedCluster cluster = start(3, WINDOW_SECONDS);
        Connection writer = Jdbc.connect(cluster);
        Connection reader = Jdbc.connect(cluster);
        Connection readOnly = Jdbc.connect(cluster);
        Connection loader = Jdbc.connect(cluster);
        Connection locker = Jdbc.connect(cluster);
        Statement cursor = reader.createStatement()) {
      HalcyonClient client = cluster.client().withTimeout(PATIENCE);
      run(
          writer,
          "create table t (id int primary key, n int)",
          "create table gone (id int primary key)",
          "insert into t select i, 1 from generate_series(1, 3000) i",
          "insert into gone values (7)",
          "create table locked as select 1 as n");
      HlcTimestamp before = client.put("k", "v");
      reader.setAutoCommit(false);
      cursor.setFetchSize(10);
      ResultSet row = cursor.executeQuery("select n from t");
      run(readOnly, "begin read only", "select count(*) from t");
      run(loader, "begin", "create table loaded as select generate_series(1, 6000) as i");
      run(locker, "begin", "select * from locked for update");
      HlcTimestamp after = client.put("k", "w");
      Eventually.holds("a hold", () -> state(cluster).getHoldsCount() == 1);

      run(writer, "update t set n = 2", "delete from t where id > 2000", "drop table gone");
      change(cluster, ChangeRingRequest.newBuilder().setAddShard(AddShard.getDefaultInstance()));
      Eventually.holds("collection", () -> !readable(client, before));
      // Without the hold, every node would have passed the snapshot by then.
      long passed = after.millis() + (2 * WINDOW_SECONDS + 1) * 1_000;
      Eventually.holds("the window", () -> SystemClock.INSTANCE.millis() > passed);
      cluster.node(1).kill();
      cluster.node(1).start();
      cluster.awaitReady(PATIENCE);
      cluster.node(2).stop();

      int sum = 0;
      while (row.next()) {
        sum += row.getInt(1);
      }
      assertThat(sum).isEqualTo(3_000);
      assertThat(rows(reader, "select sum(n) from t")).containsExactly("3000");
      assertThat(rows(readOnly, "table gone")).containsExactly("7");
      run(readOnly, "commit");
      // What it has read has changed long ago.
      failsWith("40001", () -> run(reader, "insert into t values (0, 0)", "commit"));
      reader.rollback();
      failsWith("25P04", () -> run(locker, "update locked set n = 2"));
      run(locker, "rollback");
      run(loader, "insert into loaded values (0)", "commit");
      assertThat(rows(writer, "select count(*) from loaded")).containsExactly("6001");
      Eventually.holds("the end of the hold", () -> state(cluster).getHoldsCount() == 0);
    }
  }

  @Test
  void aScanReturnsEachRowOnceWhileShardsAreAddedAndRemoved() throws Exception {
    int count = 16_000;
    try (EmbeddedCluster cluster = start(1, 100);
        Connection reader = Jdbc.connect(cluster);
        Statement cursor = reader.createStatement()) {
      run(
          reader,
          "create table wide as select i, repeat('x', 1000) as pad from generate_series(1, %d) i"
              .formatted(count));
      reader.setAutoCommit(false);
      cursor.setFetchSize(100);
      ChangeRingRequest.Builder more =
          ChangeRingRequest.newBuilder().setAddShard(AddShard.getDefaultInstance());
      Map<Integer, ChangeRingRequest.Builder> changes =
          Map.of(
              1_000,
              more,
              4_000,
              more,
              8_000,
              ChangeRingRequest.newBuilder().setRemoveShard(RemoveShard.newBuilder().setShard(1)));
      List<Integer> seen = new ArrayList<>();
      for (ResultSet row = cursor.executeQuery("table wide"); row.next(); ) {
        seen.add(row.getInt(1));
        ChangeRingRequest.Builder due = changes.get(seen.size());
        if (due != null) {
          change(cluster, due);
        }
      }
      assertThat(seen.stream().sorted())
          .isEqualTo(IntStream.rangeClosed(1, count).boxed().toList());
    }
  }

  private static void change(EmbeddedCluster cluster, ChangeRingRequest.Builder request)
      throws InterruptedException {
    long version = cluster.admin().changeRing(request.build(), PATIENCE).getStateVersion();
    Eventually.holds(
        "the ring",
        () -> {
          ClusterState now = state(cluster);
          return now.getVersion() >= version && !now.hasRingChange() && !now.hasTokenMove();
        });
  }

  @Test
  void scansAndFeedsProtectUnreadHistory() throws Exception {
    try (EmbeddedCluster cluster = start(1, 100)) {
      HalcyonClient client = cluster.client().withTimeout(PATIENCE);
      client.put("a", "1");
      HlcTimestamp older = client.put("b", "2");
      HlcTimestamp newer = client.put("c", "3");

      Scan scan = Scan.all().pageSize(1).options(ReadOptions.at(newer));
      Eventually.holds(
          "the scan's hold",
          () -> !client.scanPage(scan, new byte[0]).entries().isEmpty() && holds(cluster, newer));

      try (Feed feed = client.feed(FeedSpec.keys("").after(older))) {
        Eventually.holds(
            "the feed's hold", () -> feed.poll(Duration.ZERO).isEmpty() && holds(cluster, older));
      }
    }
  }

  private static boolean holds(EmbeddedCluster cluster, HlcTimestamp at) {
    return state(cluster).getHoldsList().stream()
        .anyMatch(hold -> hold.getTimestamp() == at.packed());
  }
}
