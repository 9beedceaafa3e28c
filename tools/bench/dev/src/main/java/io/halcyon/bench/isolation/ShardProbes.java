package io.halcyon.bench.isolation;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.cluster.Sql;
import io.halcyon.chaos.cluster.Topology;
import io.halcyon.client.HalcyonClient;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/// Writers that each commit to one data shard only.
final class ShardProbes implements AutoCloseable {
  private static final Duration SHORT_TIMEOUT = Duration.ofMillis(250);
  private static final int LOCATING_WRITES = 30;
  private static final int ROWS = 32;
  private static final int WARM_UP_WRITES = 300;

  /// Latencies on some shards.
  ///
  /// @param impatient the latencies of puts that are abandoned and retried after a short timeout
  record Latencies(
      LatencyProbe.Window puts, LatencyProbe.Window updates, LatencyProbe.Window impatient) {
    Latencies plus(Latencies other) {
      return new Latencies(
          puts.plus(other.puts), updates.plus(other.updates), impatient.plus(other.impatient));
    }
  }

  private record Writers(
      Sql session, LatencyProbe puts, LatencyProbe updates, LatencyProbe impatient) {}

  private final Map<Integer, Writers> byShard = new TreeMap<>();
  private final Cluster cluster;
  private final HalcyonClient client;

  ShardProbes(Cluster cluster) {
    this.cluster = cluster;
    this.client = cluster.client();
  }

  void start() throws SQLException {
    Topology topology = cluster.admin().topology();
    HalcyonClient impatient = client.withTimeout(SHORT_TIMEOUT);
    for (Map.Entry<Integer, String> update :
        updatesByShard(topology.dataShards().size()).entrySet()) {
      List<String> keys = topology.keysOn(update.getKey(), "probe/").limit(2).toList();
      Sql session = cluster.sql();
      for (int i = 0; i < WARM_UP_WRITES; i++) {
        client.put(keys.getFirst(), "x");
      }
      byShard.put(
          update.getKey(),
          new Writers(
              session,
              LatencyProbe.start(() -> client.put(keys.getFirst(), "x")),
              LatencyProbe.start(() -> session.change(update.getValue(), 1)),
              LatencyProbe.start(() -> impatient.put(keys.getLast(), "x"))));
    }
  }

  /// Finds a row on each shard: the shard whose log alone grows by an entry for each update.
  private Map<Integer, String> updatesByShard(int shards) throws SQLException {
    Map<Integer, String> updates = new TreeMap<>();
    try (Sql sql = cluster.sql()) {
      sql.execute(
          "CREATE TABLE IF NOT EXISTS probe (id int PRIMARY KEY, n bigint) DISTRIBUTE BY (id)");
      sql.execute(
          "INSERT INTO probe SELECT g, 0 FROM generate_series(1, %d) g ON CONFLICT DO NOTHING"
              .formatted(ROWS));
      for (int row = 1; row <= ROWS; row++) {
        String update = "UPDATE probe SET n = n + 1 WHERE id = " + row;
        Topology before = cluster.admin().topology();
        for (int i = 0; i < LOCATING_WRITES; i++) {
          sql.change(update, 1);
        }
        List<Topology.Shard> grown =
            cluster.admin().topology().dataShards().stream()
                .filter(shard ->
                    shard.commitIndex() - before.shard(shard.id()).commitIndex() >= LOCATING_WRITES)
                .toList();
        if (grown.size() == 1) {
          updates.put(grown.getFirst().id(), update);
        }
        if (updates.size() == shards) {
          return updates;
        }
      }
    }
    throw new IllegalStateException("found rows only on the shards " + updates.keySet());
  }

  /// Returns the latencies on some shards since they were last taken.
  Latencies take(IntPredicate shards) {
    return byShard.entrySet().stream()
        .filter(each -> shards.test(each.getKey()))
        .map(Map.Entry::getValue)
        .map(each ->
            new Latencies(each.puts().take(), each.updates().take(), each.impatient().take()))
        .reduce(Latencies::plus)
        .orElseThrow();
  }

  Latencies takeAll() {
    return take(_ -> true);
  }

  @Override
  public void close() throws SQLException {
    try (client) {
      for (Writers writers : byShard.values()) {
        writers.puts().close();
        writers.updates().close();
        writers.impatient().close();
        writers.session().close();
      }
    }
  }
}
