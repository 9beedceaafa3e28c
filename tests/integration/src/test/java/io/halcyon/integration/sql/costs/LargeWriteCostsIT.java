package io.halcyon.integration.sql.costs;

import static io.halcyon.testkit.Jdbc.rows;
import static io.halcyon.testkit.Jdbc.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.testing.Eventually;
import io.halcyon.integration.PrometheusText;
import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.StorageConfig;
import io.halcyon.raftstorage.engine.StorageEnvironment;
import io.halcyon.raftstorage.transaction.StoredShardState;
import io.halcyon.router.txn.shard.RequestObserver;
import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.participant.ShardState;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a large statement costs one replica, for a table with a primary key and one index.
@Timeout(600)
class LargeWriteCostsIT {
  private static final int ROWS = 20_000;

  /// The costs of a statement, up to the removal of its transaction record.
  private record Cost(double storeWritesPerRow, double logBytesPerRow, Requests requests) {}

  /// The requests of one transaction that have had their final response.
  private static final class Requests implements RequestObserver {
    private final Queue<Request> answered = new ConcurrentLinkedQueue<>();

    @Override
    public Consumer<Response> sent(Request request) {
      return response -> {
        if (!(response instanceof Response.Resolving)) {
          answered.add(request);
        }
      };
    }

    /// Small transactions of earlier statements and of background work may end meanwhile.
    List<TxnRef> forgottenWithBatches() {
      List<TxnRef> large =
          of(Request.ResolveAll.class).stream().map(Request.ResolveAll::txn).toList();
      return of(Request.Forget.class).stream()
          .map(Request.Forget::txn)
          .filter(large::contains)
          .toList();
    }

    <R extends Request> List<R> of(Class<R> kind) {
      return answered.stream().filter(kind::isInstance).map(kind::cast).toList();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aRowCostsTwoStoreWritesForEachKeyAndAShardOneResolution(int shards) throws Exception {
    try (EmbeddedCluster cluster =
        Halcyon.cluster(1)
            .shards(shards)
            .spreadTables()
            .readyWithin(Duration.ofMinutes(5))
            .start()) {
      Cost update;
      Cost delete;
      try (Connection sql = Jdbc.connect(cluster)) {
        run(
            sql,
            "CREATE TABLE t (id bigint PRIMARY KEY, k bigint NOT NULL, note text)",
            "CREATE INDEX ON t (k)",
            "INSERT INTO t VALUES (0, 0, '')");
        Cost insert =
            measure(
                cluster,
                sql,
                "INSERT INTO t SELECT g, g * 7919 %% %1$d, 'row ' || g FROM generate_series(1, %1$d) g"
                    .formatted(ROWS));
        // Appended runs are linked as files, and cost none.
        assertThat(insert.storeWritesPerRow).isPositive().isLessThanOrEqualTo(2.1);
        update = measure(cluster, sql, "UPDATE t SET k = k + 1 WHERE id > 0");
        delete = measure(cluster, sql, "DELETE FROM t WHERE id > 0");
        assertThat(rows(sql, "SELECT count(*) FROM t")).containsExactly("1");
      }

      assertThat(update.storeWritesPerRow).isBetween(3.0, 5.1);
      assertThat(delete.storeWritesPerRow).isBetween(2.0, 4.1);
      assertThat(delete.logBytesPerRow).isBetween(1.0, 120.0);
      assertThat(delete.requests.of(Request.ResolveAll.class)).hasSize(shards);
      assertThat(delete.requests.of(Request.Resolve.class)).isEmpty();
      // Pages of 1,024 rows would take 22 reads of each shard.
      TxnRef deleter = delete.requests.forgottenWithBatches().getFirst();
      assertThat(delete.requests.of(Request.Read.class))
          .filteredOn(read -> read.limit() > 1 && isOf(deleter, read))
          .hasSizeBetween(shards, 12 * shards);
      cluster.node(1).stop();
      for (int shard = 1; shard <= shards; shard++) {
        assertOnlyAMarkerIsLeft(cluster.node(1).config().data(), shard, delete.requests);
      }
    }
  }

  private static Cost measure(EmbeddedCluster cluster, Connection sql, String statement)
      throws Exception {
    String node = cluster.node(1).config().httpListen();
    Requests requests = new Requests();
    cluster.router().observe(requests);
    PrometheusText before = PrometheusText.of(node);
    run(sql, statement);
    Eventually.holds("the record is removed", () -> !requests.forgottenWithBatches().isEmpty());
    PrometheusText after = PrometheusText.of(node);
    cluster.router().observe(RequestObserver.NONE);
    return new Cost(
        growth(before, after, "halcyon_storage_writes_total") / ROWS,
        growth(before, after, "halcyon_replica_entry_bytes_sum") / ROWS,
        requests);
  }

  /// A transaction gets another request id when it begins to write.
  private static boolean isOf(TxnRef txn, Request.Read read) {
    return read.reader() != null && read.reader().coordinator() == txn.id().coordinator();
  }

  private static double growth(PrometheusText before, PrometheusText after, String metric) {
    return after.sum(metric) - before.sum(metric);
  }

  private static void assertOnlyAMarkerIsLeft(Path data, int shard, Requests requests) {
    TxnRef txn = requests.forgottenWithBatches().getFirst();
    try (var environment = StorageEnvironment.open(StorageConfig.DEFAULT);
        var store =
            ShardStore.open(new ShardId(shard), data.resolve("stores/s" + shard), environment)) {
      ShardState state = new StoredShardState(store, StoredKey::token, _ -> true);
      assertThat(state.ended(txn.id())).isInstanceOf(TxnOutcome.Committed.class);
      assertThat(state.batches()).noneMatch(batch -> batch.txn().equals(txn));
      assertThat(state.record(txn)).isNull();
      assertThat(requests.of(Request.Prepare.class))
          .flatMap(Request.Prepare::writes)
          .isNotEmpty()
          .allMatch(write -> state.resolved(txn.id(), write.key()) == null);
    }
  }
}
