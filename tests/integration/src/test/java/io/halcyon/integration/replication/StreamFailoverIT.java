package io.halcyon.integration.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.ReadOptions;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.testing.Eventually;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.sql.value.Lsn;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A stream under load, in a cluster that splits a shard, loses a node and collects its history.
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StreamFailoverIT {
  private static final String NODE = "node: {replica: {gc-window: 5s}}";
  private static final int ACCOUNTS = 20;

  /// Enough for intent batches on each shard.
  private static final int BATCH_ROWS = 3_000;

  private final AtomicInteger transfers = new AtomicInteger();
  private final AtomicBoolean writing = new AtomicBoolean(true);

  @Test
  void theSnapshotAndTheStreamGiveEachTransactionOnceLiveAndFromProtectedHistory()
      throws Exception {
    try (EmbeddedCluster cluster =
            Halcyon.cluster(3)
                .shards(3)
                .spreadTables()
                .nodeSettings(
                    config -> ConfigLoader.of("node", config).file("test", NODE).load().value())
                .start();
        PublisherSession sql = PublisherSession.replication(url(cluster));
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      String url = url(cluster);
      sql.run(
          """
          create table account (id int primary key, balance int); create table batch (id int primary key);
          insert into account select i, 0 from generate_series(1, %d) i;
          insert into batch values (0); create publication p for all tables
          """
              .formatted(ACCOUNTS));
      List<Future<Boolean>> writers =
          IntStream.range(0, 3)
              .mapToObj(each -> threads.submit(() -> transfer(url, each)))
              .toList();
      String[] slot;
      List<SlotReader.Transaction> live;
      try {
        awaitTransfers();
        slot = sql.one("CREATE_REPLICATION_SLOT s LOGICAL pgoutput").split(",", -1);
        try (SlotReader reader = new SlotReader(url, "s", "p")) {
          awaitTransfers();
          var _ = cluster.splitShard(1);
          sql.run("insert into batch select generate_series(1, %d)".formatted(BATCH_ROWS));
          cluster.node(leaderOfFirstShard(cluster)).kill();
          awaitTransfers();
          writing.set(false);
          for (Future<Boolean> writer : writers) {
            assertThat(writer.get()).isTrue();
          }
          live = reader.transactionsUpTo(sql.one("select pg_current_wal_lsn()"));
        }
      } finally {
        writing.set(false);
      }
      long position = Lsn.parse(slot[1]).timestamp();
      Eventually.holds("collection up to the slot", () -> collected(cluster, position - 1));

      String balances = "select id, balance from account order by id";
      List<String> atSlot =
          sql.run(
              "begin isolation level repeatable read",
              "set transaction snapshot '%s'".formatted(slot[2]),
              balances);
      sql.run("commit");
      List<List<String>> changes = live.stream().map(SlotReader.Transaction::changes).toList();
      assertThat(apply(atSlot, changes)).isEqualTo(sql.run(balances));
      assertThat(changes.stream().flatMap(List::stream).filter(each -> each.startsWith("I batch")))
          .hasSize(BATCH_ROWS);
      // The positions are compared too.
      try (SlotReader reader = new SlotReader(url, "s", "p")) {
        assertThat(reader.transactionsUpTo(sql.one("select pg_current_wal_lsn()"))).isEqualTo(live);
      }
    }
  }

  private static String url(EmbeddedCluster cluster) {
    return Jdbc.url(cluster, "user=halcyon");
  }

  private static int leaderOfFirstShard(EmbeddedCluster cluster) {
    return cluster.admin().cluster().getReplicasList().stream()
        .filter(replica -> replica.getShard() == 1)
        .max(Comparator.comparingLong(ReplicaStatus::getTerm))
        .map(replica -> Math.max(1, (int) replica.getLeaderNode()))
        .orElseThrow();
  }

  private boolean transfer(String url, int writer) throws SQLException {
    try (PublisherSession sql = PublisherSession.open(url)) {
      for (int turn = writer; writing.get(); turn += 3) {
        int from = 1 + turn % ACCOUNTS;
        int to = 1 + (turn + 7) % ACCOUNTS;
        sql.run(
            "update account set balance = balance + case id when %1$d then -1 else 1 end where id in (%1$d, %2$d)"
                .formatted(from, to));
        transfers.incrementAndGet();
      }
    }
    return true;
  }

  private void awaitTransfers() {
    int wanted = transfers.get() + 20;
    Eventually.holds("more transfers", () -> transfers.get() >= wanted);
  }

  /// Applies the updates of `account`. A lost, repeated or misplaced transaction makes a balance
  /// change by something other than 1.
  private static List<String> apply(List<String> snapshot, List<List<String>> transactions) {
    Map<Integer, Integer> balances = new TreeMap<>();
    snapshot.stream().map(StreamFailoverIT::numbers).forEach(row -> balances.put(row[0], row[1]));
    for (List<String> transaction : transactions) {
      List<Integer> steps = new ArrayList<>();
      for (String change : transaction) {
        if (change.startsWith("U account")) {
          int[] row = numbers(change);
          steps.add(row[1] - balances.getOrDefault(row[0], 0));
          balances.put(row[0], row[1]);
        }
      }
      assertThat(steps).allMatch(step -> Math.abs(step) == 1);
      assertThat(steps.stream().mapToInt(step -> step).sum()).isZero();
    }
    return balances.entrySet().stream().map(row -> row.getKey() + "," + row.getValue()).toList();
  }

  private static int[] numbers(String row) {
    return Arrays.stream(row.replaceAll("[^-0-9,]", "").split(",", -1))
        .mapToInt(Integer::parseInt)
        .toArray();
  }

  private static boolean collected(EmbeddedCluster cluster, long timestamp) {
    try {
      var _ = cluster.client().get("k", ReadOptions.at(new HlcTimestamp(timestamp)));
      return false;
    } catch (HalcyonException e) {
      return e.failure() instanceof Failure.OutOfRange;
    }
  }
}
