package io.halcyon.bench.compare;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.cluster.Waits;
import io.halcyon.bench.halcyon.HalcyonTarget;
import io.halcyon.bench.load.CpuTime;
import io.halcyon.bench.load.KvTarget;
import io.halcyon.bench.load.LoadConfig;
import io.halcyon.bench.load.LoadResult;
import io.halcyon.bench.load.LoadRun;
import io.halcyon.bench.load.Preload;
import io.halcyon.bench.load.ProcessUsage;
import io.halcyon.bench.load.Workload;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A build whose servers are processes on this machine. Not thread-safe.
final class LocalBuild implements Build, AutoCloseable {
  private static final int KEYS = 20_000;
  private static final int VALUE_BYTES = 100;

  /// Followers apply entries, and leaders resolve intents, shortly after the client has its answer.
  private static final Duration DEFERRED_WORK = Duration.ofMillis(200);

  private static final ProcessUsage NO_PROCESSES = new ProcessUsage(List.of());
  private static final PrintStream SILENT =
      new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);

  private final String name;
  private final Cluster cluster;
  private final ScriptSessions sessions;

  /// Null until the cluster runs.
  private @Nullable KvTarget keyValue;

  /// @param cluster not started yet; closed with this object
  LocalBuild(String name, Cluster cluster) {
    this.name = name;
    this.cluster = cluster;
    this.sessions = new ScriptSessions(cluster.jdbcUrl("halcyon"));
  }

  /// Starts the servers, and loads the data that the workloads need.
  ///
  /// @param setup creates the tables
  LocalBuild start(List<ComparedWorkload> workloads, List<SqlScript> setup)
      throws InterruptedException {
    try {
      cluster.start();
      KvTarget target = new HalcyonTarget(cluster.driver().routerAddresses(), 1, null);
      keyValue = target;
      if (workloads.stream().anyMatch(ComparedWorkload.KeyValue.class::isInstance)) {
        new Preload(target, KEYS, VALUE_BYTES, SILENT).run();
      }
      for (SqlScript script : setup) {
        sessions.runOnce(script);
      }
      for (ComparedWorkload workload : workloads) {
        if (workload instanceof ComparedWorkload.Sql) {
          sessions.connect(workload.clients());
        }
      }
      return this;
    } catch (SQLException | IllegalStateException e) {
      throw new IllegalStateException(name + ": " + e.getMessage(), e);
    }
  }

  @Override
  public Sample run(ComparedWorkload workload, double rate, Duration length, long seed)
      throws InterruptedException {
    LoadRun run = loadRun(workload, rate, length, seed);
    CpuTime before = cpuTime();
    long start = System.nanoTime();
    LoadResult result = run.run();
    Waits.elapse(DEFERRED_WORK);
    double seconds = Waits.secondsSince(start);
    CpuTime used = cpuTime().minus(before);
    check(result, workload);
    // Operations that take longer than the load period all complete after it.
    double perSecond = Math.max(result.all().perSecond(), result.succeeded() / seconds);
    return new Sample(seconds, used, result.succeeded(), perSecond);
  }

  private LoadRun loadRun(ComparedWorkload workload, double rate, Duration length, long seed) {
    Workload mix =
        switch (workload) {
          case ComparedWorkload.KeyValue _ -> Workload.named(workload.name());
          case ComparedWorkload.Sql _ -> Workload.transactions(workload.name());
        };
    var config =
        new LoadConfig(
            mix,
            mix.distribution(),
            workload.clients(),
            KEYS,
            VALUE_BYTES,
            rate,
            Duration.ZERO,
            length,
            1,
            seed);
    return switch (workload) {
      case ComparedWorkload.KeyValue _ ->
          new LoadRun(Objects.requireNonNull(keyValue), config, NO_PROCESSES, SILENT);
      case ComparedWorkload.Sql sql ->
          new LoadRun(name, sessions.target(sql.script()), config, NO_PROCESSES, SILENT);
    };
  }

  private void check(LoadResult result, ComparedWorkload workload) {
    String problem;
    if (result.failed() > 0) {
      problem = "operations failed: " + result.failures();
    } else if (result.usage().unfinished() > 0) {
      problem = result.usage().unfinished() + " operations got no answer";
    } else if (result.absentReads() > 0) {
      problem = result.absentReads() + " gets found nothing";
    } else if (result.succeeded() == 0) {
      problem = "no operation ran";
    } else {
      return;
    }
    throw new IllegalStateException(name + ", " + workload.name() + ": " + problem);
  }

  @Override
  public Sample idle(Duration length) throws InterruptedException {
    CpuTime before = cpuTime();
    long start = System.nanoTime();
    Waits.elapse(length);
    return new Sample(Waits.secondsSince(start), cpuTime().minus(before), 0, 0);
  }

  private CpuTime cpuTime() {
    List<String> exits = cluster.driver().unexpectedExits();
    if (!exits.isEmpty()) {
      throw new IllegalStateException(name + ": " + String.join("; ", exits));
    }
    return new ProcessUsage(cluster.pids()).jvmCpuTime();
  }

  @Override
  public void close() throws SQLException {
    try (cluster;
        sessions) {
      if (keyValue != null) {
        keyValue.close();
      }
    }
  }
}
