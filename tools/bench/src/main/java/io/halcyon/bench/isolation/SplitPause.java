package io.halcyon.bench.isolation;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.cluster.Sql;
import io.halcyon.bench.cluster.Waits;
import io.halcyon.client.HalcyonClient;
import io.halcyon.client.KeyRange;
import io.halcyon.client.Write;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.proto.v1.ReplicaStatus;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/// Measures what clients notice when the only shard of a cluster splits.
final class SplitPause {
  private static final int VALUE_BYTES = 10_000;
  private static final int VALUES_PER_MEGABYTE = 100;
  private static final int LOADERS = 4;
  private static final int WRITERS = 6;
  private static final int SESSIONS = 4;
  private static final Duration WINDOW = Duration.ofSeconds(4);

  private final Cluster cluster;
  private final Report report;
  private final int megabytes;
  private final List<LatencyProbe> probes = new ArrayList<>();

  SplitPause(Cluster cluster, Report report, int megabytes) {
    this.cluster = cluster;
    this.report = report;
    this.megabytes = megabytes;
  }

  void run() throws SQLException, InterruptedException {
    List<Sql> sessions = new ArrayList<>();
    try (HalcyonClient client = cluster.client();
        Sql setup = cluster.sql()) {
      load(client.withTimeout(Waits.TIMEOUT));
      setup.execute("CREATE TABLE probe (id int PRIMARY KEY, n int) DISTRIBUTE BY (id)");
      setup.execute("INSERT INTO probe SELECT g, 0 FROM generate_series(0, 99) g");
      for (int i = 0; i < WRITERS; i++) {
        String key = "probe" + i;
        probes.add(LatencyProbe.start(() -> client.increment(key, 1)));
      }
      for (int i = 0; i < SESSIONS; i++) {
        Sql session = cluster.sql();
        sessions.add(session);
        String update =
            "UPDATE probe SET n = n + 1 WHERE id IN (%d, 1%1$d, 2%1$d, 3%1$d)".formatted(i);
        probes.add(LatencyProbe.start(() -> transact(session, update)));
      }
      measure();
      long keys = client.withTimeout(Waits.TIMEOUT).count(KeyRange.prefix("data"));
      if (keys != (long) megabytes * VALUES_PER_MEGABYTE) {
        throw new IllegalStateException("wrong result: " + keys + " keys after the split");
      }
    } finally {
      probes.forEach(LatencyProbe::close);
      for (Sql session : sessions) {
        session.close();
      }
    }
  }

  /// The router does not retry an explicit transaction, so every abort counts.
  private static void transact(Sql session, String update) throws SQLException {
    session.execute("BEGIN");
    try {
      session.change(update, 4);
    } finally {
      session.execute("COMMIT");
    }
  }

  /// Writes incompressible values in key order, which needs the least compaction.
  private void load(HalcyonClient client) {
    RandomGenerator random = Randomness.seeded(1);
    Deque<CompletableFuture<?>> inFlight = new ArrayDeque<>();
    for (int batch = 0; batch < megabytes; batch++) {
      List<Write> writes = new ArrayList<>();
      for (int i = 0; i < VALUES_PER_MEGABYTE; i++) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        writes.add(
            Write.put("data%07d-%02d".formatted(batch, i).getBytes(StandardCharsets.UTF_8), value));
      }
      inFlight.add(client.async().batch(writes));
      if (inFlight.size() == LOADERS) {
        inFlight.remove().join();
      }
    }
    inFlight.forEach(CompletableFuture::join);
  }

  private void measure() throws InterruptedException {
    String name = "split of " + megabytes + " MB: ";
    Waits.elapse(WINDOW);
    var _ = take();
    Waits.elapse(WINDOW);
    LatencyProbe.Window before = take();
    report.figure(name + "longest request before", before.longestMillis(), "ms", before.detail());

    long start = System.nanoTime();
    int child = cluster.admin().split(1);
    Waits.elapse(WINDOW);
    await(
        "the split",
        () ->
            cluster.admin().topology().dataShards().stream()
                .anyMatch(shard -> shard.id() == child && shard.leader().isPresent()));
    LatencyProbe.Window during = take();
    report.latency(name + "longest request", during, 1_000);

    await(
        "the purge",
        () -> cluster.admin().replicas().stream().noneMatch(ReplicaStatus::getPurging));
    long largest =
        cluster.admin().replicas().stream().mapToLong(ReplicaStatus::getStoreBytes).max().orElse(0);
    report.figure(
        name + "time until purged",
        Waits.secondsSince(start),
        "s",
        "largest store " + largest / 1_000_000 + " MB");
    LatencyProbe.Window purge = take();
    report.figure(
        name + "longest request in the rest of the purge",
        purge.longestMillis(),
        "ms",
        purge.detail());
    LatencyProbe.Window all = during.plus(purge);
    report.figure(
        name + "failed requests", (double) all.errors(), "", Report.Target.atMost(0), all.detail());
  }

  private static void await(String what, BooleanSupplier done) throws InterruptedException {
    if (!Waits.until(done, Duration.ofMinutes(10))) {
      throw new IllegalStateException(what + " did not finish");
    }
  }

  private LatencyProbe.Window take() throws InterruptedException {
    LatencyProbe.Window all = LatencyProbe.Window.EMPTY;
    for (LatencyProbe probe : probes) {
      all = all.plus(probe.takeAfterNextSuccess());
    }
    return all;
  }
}
