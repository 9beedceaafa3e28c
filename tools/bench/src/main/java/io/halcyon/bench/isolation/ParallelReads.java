package io.halcyon.bench.isolation;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.cluster.Sql;
import io.halcyon.bench.cluster.Waits;
import io.halcyon.chaos.agent.SlowReads;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.Write;
import io.halcyon.core.runtime.Randomness;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// Measures random point reads of one shard whose store is slow, and compares the throughput of
/// many readers with that of one.
final class ParallelReads {
  /// Each data set is about ten times the block cache.
  static final List<String> SMALL_CACHES =
      List.of(
          "node.storage.cache-bytes=4194304",
          "node.storage.write-buffer-bytes-max=2097152",
          "node.storage.shard-write-buffer-bytes=1048576",
          "node.storage.recent-rows-bytes=65536");

  private static final int ROWS = 40_000;
  private static final int VALUE_BYTES = 1_024;
  private static final int BATCH = 500;
  private static final int READERS = 32;
  private static final int SPEEDUP_MIN = 10;
  private static final Duration DELAY = Duration.ofMillis(2);
  private static final Duration WARM_UP = Duration.ofSeconds(12);
  private static final Duration MEASURED = Duration.ofSeconds(3);

  private interface Read {
    void run(int reader, int row) throws SQLException;
  }

  private final Cluster cluster;
  private final SlowReads disk;
  private final Report report;

  ParallelReads(Cluster cluster, SlowReads disk, Report report) {
    this.cluster = cluster;
    this.disk = disk;
    this.report = report;
  }

  void run() throws SQLException, InterruptedException, ExecutionException {
    keyValue();
    sql();
  }

  private void keyValue() throws InterruptedException, ExecutionException {
    try (HalcyonClient client = cluster.client()) {
      for (int first = 0; first < ROWS; first += BATCH) {
        client.batch(
            IntStream.range(first, first + BATCH)
                .mapToObj(row -> Write.put(key(row), value(row)))
                .toList());
      }
      measure(
          "key-value",
          (_, row) -> {
            if (!Arrays.equals(client.get(key(row)).orElseThrow().value(), value(row))) {
              throw new IllegalStateException("wrong value in row " + row);
            }
          });
    }
  }

  private static byte[] key(int row) {
    return ("cold/" + row).getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] value(int row) {
    return ByteBuffer.allocate(VALUE_BYTES).putInt(row).array();
  }

  private void sql() throws SQLException, InterruptedException, ExecutionException {
    List<Sql> sessions = new ArrayList<>();
    try (Sql sql = cluster.sql()) {
      sql.execute("CREATE TABLE cold (id bigint PRIMARY KEY, n bigint, padding text)");
      sql.change(
          "INSERT INTO cold SELECT g, -g, repeat('x', %d) FROM generate_series(0, %d) g"
              .formatted(VALUE_BYTES, ROWS - 1),
          ROWS);
      for (int i = 0; i < READERS; i++) {
        sessions.add(cluster.sql());
      }
      measure(
          "SQL",
          (reader, row) ->
              sessions
                  .get(reader)
                  .expect("SELECT n FROM cold WHERE id = ?", List.of((long) -row), row));
    } finally {
      for (Sql session : sessions) {
        session.close();
      }
    }
  }

  private void measure(String api, Read read) throws InterruptedException, ExecutionException {
    rate(read, READERS, WARM_UP);
    double undelayed = rate(read, READERS, Duration.ofSeconds(1));
    disk.delay(DELAY);
    long before = disk.delayedReads();
    double one = rate(read, 1, MEASURED);
    double delaysPerRead = (disk.delayedReads() - before) / (one * MEASURED.toSeconds());
    double many = rate(read, READERS, MEASURED);
    disk.delay(Duration.ZERO);
    if (delaysPerRead < 0.5) {
      throw new IllegalStateException(
          "most reads bypassed the slow store: " + delaysPerRead + " delays per read");
    }
    report.figure(
        "%d readers to one, %d ms per store read, %s".formatted(READERS, DELAY.toMillis(), api),
        many / one,
        "x",
        Report.Target.atLeast(SPEEDUP_MIN),
        "%s against %s reads/s; %s delays per read; %s reads/s without delay"
            .formatted(
                Report.number(many),
                Report.number(one),
                Report.number(delaysPerRead),
                Report.number(undelayed)));
  }

  private static double rate(Read read, int readers, Duration length)
      throws InterruptedException, ExecutionException {
    long start = System.nanoTime();
    long total = 0;
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Long>> counts =
          IntStream.range(0, readers)
              .mapToObj(
                  reader -> threads.submit(() -> readUntil(read, reader, start + length.toNanos())))
              .toList();
      for (Future<Long> count : counts) {
        total += count.get();
      }
    }
    return total / Waits.secondsSince(start);
  }

  private static long readUntil(Read read, int reader, long deadlineNanos) throws SQLException {
    RandomGenerator random = Randomness.unseeded();
    long count = 0;
    for (; System.nanoTime() - deadlineNanos < 0; count++) {
      read.run(reader, random.nextInt(ROWS));
    }
    return count;
  }
}
