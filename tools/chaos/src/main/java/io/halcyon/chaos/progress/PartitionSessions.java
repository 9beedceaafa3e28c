package io.halcyon.chaos.progress;

import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.SqlClient;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;

/// Commits around a partition, for the {@link PauseCheck}: one session through each router alone,
/// and one through all of them. Each has a client with default settings, and writes rows of its own
/// on many shards, in statements with a request id.
///
/// One thread drives it.
final class PartitionSessions implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofMillis(250);
  private static final int ROWS = 16;

  /// A call that has timed out may still hold locks, so the next ones write other rows.
  private static final int ROW_SETS = 8;

  // Key blocks would put these few rows on one shard.
  private static final String CREATE =
      "CREATE TABLE IF NOT EXISTS partition_commits (id int, session text, n bigint,"
          + " PRIMARY KEY (id, session)) WITH (placement = spread, key_blocks = off)";
  private static final String WRITE =
      "INSERT INTO partition_commits SELECT generate_series($1::int, $2::int), $3::text, 0"
          + " ON CONFLICT (id, session) DO UPDATE SET n = partition_commits.n + 1";

  private final Map<String, HalcyonClient> clients = new LinkedHashMap<>();
  private final Queue<Attempt> attempts = new ConcurrentLinkedQueue<>();
  private Loops loops = new Loops("chaos-partition");

  PartitionSessions(List<String> routers) {
    for (int i = 0; i < routers.size(); i++) {
      clients.put(ServerId.router(i + 1).toString(), HalcyonClient.connect(routers.get(i)));
    }
    clients.put(PauseCheck.CLIENT, HalcyonClient.connect(routers.toArray(String[]::new)));
  }

  /// Creates the table, and has each router plan the statement.
  ///
  /// @throws IllegalStateException if that fails repeatedly
  void setUp(Duration timeout) {
    clients.forEach((name, client) ->
        UncontendedSessions.setUp(
            name,
            () -> {
              SqlClient sql = client.withTimeout(timeout).sql();
              sql.update(CREATE);
              write(sql, name, 0);
            }));
  }

  private static void write(SqlClient sql, String session, int round) {
    int first = round % ROW_SETS * ROWS;
    sql.update(sql.newRequestId(), WRITE, first, first + ROWS - 1, session);
  }

  /// @param runNanos the run's clock
  void start(LongSupplier runNanos) {
    attempts.clear();
    loops = new Loops("chaos-partition");
    clients.forEach((name, client) ->
        loops.start(
            INTERVAL,
            round ->
                attempts.add(
                    UncontendedSessions.attempt(
                        name, "many rows", runNanos, () -> write(client.sql(), name, round)))));
  }

  /// Returns whether each session has committed a call that began after a moment.
  boolean haveCommittedSince(long nanos) {
    return attempts.stream()
            .filter(call -> call.committed() && call.fromNanos() >= nanos)
            .map(Attempt::session)
            .distinct()
            .count()
        == clients.size();
  }

  /// Waits for the running calls, and returns all since the start.
  List<Attempt> stop() {
    loops.close();
    return List.copyOf(attempts);
  }

  @Override
  public void close() {
    try {
      loops.close();
    } finally {
      clients.values().forEach(HalcyonClient::close);
    }
  }
}
