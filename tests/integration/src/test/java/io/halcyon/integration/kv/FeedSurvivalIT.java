package io.halcyon.integration.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.client.Feed;
import io.halcyon.client.FeedBatch;
import io.halcyon.client.FeedEvent;
import io.halcyon.client.FeedSpec;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlClient;
import io.halcyon.client.SqlRow;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.ClusterStates;
import io.halcyon.proto.v1.AddShard;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A feed tells each change once, whatever becomes of its leaders, its router, the shards and its
/// own client, while others write.
class FeedSurvivalIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final int ROWS = 40;

  @TempDir Path directory;

  /// What a feed's client makes of what it is told, checked with each event.
  private static final class Copy {
    final Map<String, String> rows = new TreeMap<>();
    // By number of the transaction, its timestamp and how many rows it has changed.
    final Map<Long, Long> changedBy = new HashMap<>();
    final Map<Long, HlcTimestamp> committed = new HashMap<>();
    private HlcTimestamp resolved = HlcTimestamp.ZERO;
    private HlcTimestamp last = HlcTimestamp.ZERO;
    private boolean following;

    void take(FeedBatch batch) {
      for (FeedEvent event : batch.events()) {
        take(event);
      }
      batch
          .resolved()
          .ifPresent(at -> {
            assertThat(at).isGreaterThanOrEqualTo(resolved).isGreaterThanOrEqualTo(last);
            resolved = at;
            following = true;
          });
    }

    private void take(FeedEvent event) {
      assertThat(event.timestamp()).isGreaterThan(resolved).isGreaterThanOrEqualTo(last);
      last = event.timestamp();
      assertThat(event.operation() == FeedEvent.Operation.READ).isNotEqualTo(following);
      // What was lost, came twice or out of order would not fit to what there was.
      assertThat(rows.get(event.keyText()))
          .as("before %s", event)
          .isEqualTo(event.beforeText().orElse(null));
      String row = event.afterText().orElseThrow();
      rows.put(event.keyText(), row);
      if (following) {
        long by = Long.parseLong(row.replaceAll(".*\"by\":(\\d+).*", "$1"));
        changedBy.merge(by, 1L, Long::sum);
        HlcTimestamp before = committed.put(by, event.timestamp());
        assertThat(before == null || before.equals(last)).as("transaction %d", by).isTrue();
      }
    }
  }

  @Test
  void aFeedSurvivesLostLeadersRoutersAndClientsAndMovingTokens() throws Exception {
    RandomGenerator random = Randomness.seeded(7);
    AtomicBoolean over = new AtomicBoolean();
    Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    try (var cluster =
            Halcyon.cluster(3)
                .shards(2)
                .spreadTables()
                .directory(directory)
                .readyWithin(PATIENCE)
                .start();
        ExecutorService threads = Executors.newFixedThreadPool(2);
        AutoCloseable _ = () -> over.set(true)) {
      HalcyonClient client = cluster.client().withTimeout(PATIENCE);
      SqlClient sql = client.sql();
      sql.update("CREATE TABLE ledger (id int PRIMARY KEY, balance int, by bigint)");
      sql.update("INSERT INTO ledger SELECT i, 100, 0 FROM generate_series(1, " + ROWS + ") i");
      Future<?> writing = threads.submit(() -> write(sql, random, over, acknowledged));
      Copy copy = new Copy();
      AtomicBoolean toldAll = new AtomicBoolean();
      HlcTimestamp[] end = {null};
      Future<?> following =
          threads.submit(() -> follow(client, copy, () -> toldAll.get() ? end[0] : null));

      change(cluster, ChangeRingRequest.newBuilder().setAddShard(AddShard.getDefaultInstance()));
      cluster.node(2).kill();
      ClusterStates.await(cluster, state -> !state.hasRingChange() && !state.hasTokenMove());
      cluster.node(2).start();
      cluster.stopRouter();
      cluster.startRouter();
      cluster.awaitReady(PATIENCE);
      cluster.node(1).kill();
      long written = acknowledged.size();
      Eventually.holds(
          "50 more writes",
          () -> {
            assertThat(writing.isDone()).isFalse();
            return acknowledged.size() >= written + 50;
          });
      over.set(true);
      writing.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      end[0] = client.put("end", "x");
      toldAll.set(true);
      following.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

      List<SqlRow> rows =
          sql.query("SELECT json_build_object('id', id)::text, row_to_json(l)::text FROM ledger l");
      Map<String, String> table = new TreeMap<>();
      rows.forEach(row ->
          table.put(
              String.valueOf(row.getString(0)).replace(" ", ""), String.valueOf(row.getString(1))));
      assertThat(copy.rows).isEqualTo(table);
      assertThat(copy.changedBy.values()).allMatch(count -> count == 2);
      // The initial scan has the first ones.
      long first = copy.changedBy.keySet().stream().mapToLong(Long::longValue).min().orElseThrow();
      assertThat(copy.changedBy.keySet())
          .containsAll(acknowledged.stream().filter(by -> by >= first).toList());
    }
  }

  /// Moves money between two rows at a time, and notes what was acknowledged. A statement whose
  /// router was lost may have been done or not.
  private static void write(
      SqlClient sql, RandomGenerator random, AtomicBoolean over, Set<Long> acknowledged) {
    for (long by = 1; !over.get(); by++) {
      int from = 1 + random.nextInt(ROWS);
      int to = 1 + (from + random.nextInt(ROWS - 1)) % ROWS;
      try {
        long changed =
            sql.update(
                "UPDATE ledger SET balance = balance + CASE id WHEN $1 THEN -1 ELSE 1 END, by = $3"
                    + " WHERE id IN ($1, $2)",
                from,
                to,
                by);
        assertThat(changed).isEqualTo(2);
        acknowledged.add(by);
      } catch (io.halcyon.core.failure.HalcyonException | io.halcyon.client.SqlException e) {
        assertThat(over.get()).as("%s", e).isFalse();
      }
    }
  }

  private interface End {
    /// Returns up to when the feed is to be followed; null for not known yet.
    @org.jspecify.annotations.Nullable
    HlcTimestamp at();
  }

  /// Follows the table with one client after the other, each from where the last one has left.
  private static void follow(HalcyonClient client, Copy copy, End end) {
    FeedSpec spec =
        FeedSpec.tables("ledger").withInitialScan().withBefore().progress(Duration.ofMillis(50));
    String position = "";
    while (true) {
      try (Feed feed = client.feed(position.isEmpty() ? spec : spec.from(position))) {
        for (int batches = 0; batches < 20; batches++) {
          FeedBatch batch = feed.poll(PATIENCE).orElseThrow();
          copy.take(batch);
          position = batch.position();
          HlcTimestamp last = end.at();
          if (last != null && batch.resolved().filter(at -> at.compareTo(last) >= 0).isPresent()) {
            return;
          }
        }
      }
    }
  }

  private static void change(EmbeddedCluster cluster, ChangeRingRequest.Builder request) {
    assertThat(cluster.admin().changeRing(request.build(), PATIENCE).getVnodes()).isPositive();
  }
}
