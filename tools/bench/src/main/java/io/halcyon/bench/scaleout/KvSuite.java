package io.halcyon.bench.scaleout;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.halcyon.HalcyonTarget;
import io.halcyon.bench.load.KeyDistribution;
import io.halcyon.bench.load.KvTarget;
import io.halcyon.bench.load.LoadConfig;
import io.halcyon.bench.load.LoadResult;
import io.halcyon.bench.load.LoadRun;
import io.halcyon.bench.load.Preload;
import io.halcyon.bench.load.ProcessUsage;
import io.halcyon.bench.load.Workload;
import io.halcyon.bench.report.Table;
import io.halcyon.bench.report.Table.Column;
import io.halcyon.chaos.cluster.ServerId;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/// Prints the CPU time and the messages of puts and gets, at one fixed rate.
final class KvSuite {
  private static final int RECORDS = 2_000;
  private static final int VALUE_BYTES = 100;
  private static final int IN_FLIGHT_MAX = 256;

  /// The load outlasts the window by this much, so that the last samples are taken under it.
  private static final Duration MARGIN = Duration.ofSeconds(2);

  private static final List<Column> COLUMNS =
      List.of(
          Column.number("nodes", "%d"),
          Column.text("load"),
          Column.number("busiest CPU", "%.1f%%"),
          Column.number("its JIT", "%.1f%%"),
          Column.number("mean CPU", "%.1f%%"),
          Column.number("messages/s", "%.0f"),
          Column.number("ops/s", "%.0f"),
          Column.number("p50 ms", "%.1f"),
          Column.number("messages/op", "%.1f"),
          Column.number("router", "%.1f"),
          Column.number("peer", "%.1f"),
          Column.number("clock", "%.1f"),
          Column.number("aggregating", "%d"),
          Column.number("entries/s", "%.0f"),
          Column.number("peer and clock/entry", "%.1f"));

  private record Phase(LoadResult load, Window window) {}

  private final Trial trial;
  private final int rate;

  KvSuite(Trial trial, int rate) {
    this.trial = trial;
    this.rate = rate;
  }

  void run(List<Integer> sizes, int shardsPerNode)
      throws IOException, InterruptedException, ExecutionException {
    Table table = new Table(trial.out(), COLUMNS);
    for (int nodes : sizes) {
      measure(table, nodes, nodes * shardsPerNode);
    }
  }

  private void measure(Table table, int nodes, int shards)
      throws IOException, InterruptedException, ExecutionException {
    try (var cluster = trial.cluster(nodes + "-nodes", nodes, shards);
        var log =
            new PrintStream(
                cluster.driver().directory().resolve("load.log").toFile(),
                StandardCharsets.UTF_8)) {
      cluster.start();
      try (var target = new HalcyonTarget(cluster.driver().routerAddresses(), 1, null)) {
        new Preload(target, RECORDS, VALUE_BYTES, log).run();
        List<Optional<ServerId>> leaders = Trial.leaders(cluster);
        Phase puts = run(cluster, target, "put", trial.warmUp(), log);
        Phase gets = run(cluster, target, "get", trial.warmUp().dividedBy(5), log);
        Window idle = Window.measure(cluster.driver(), Window.MARGIN, trial.length());
        table.row(usage("idle", idle).toArray());
        report(table, puts, idle);
        report(table, gets, idle);
        trial.requireLeaders(nodes + " nodes", cluster, leaders);
      }
    }
  }

  private Phase run(
      Cluster cluster, KvTarget target, String workload, Duration warmUp, PrintStream log)
      throws InterruptedException, ExecutionException {
    Duration length = trial.length();
    var config =
        new LoadConfig(
            Workload.named(workload),
            KeyDistribution.UNIFORM,
            IN_FLIGHT_MAX,
            RECORDS,
            VALUE_BYTES,
            rate,
            warmUp,
            length.plus(MARGIN),
            1,
            1);
    try (ExecutorService sampler = Executors.newSingleThreadExecutor()) {
      Future<Window> window =
          sampler.submit(() -> Window.measure(cluster.driver(), warmUp, length));
      return new Phase(
          new LoadRun(target, config, new ProcessUsage(List.of()), log).run(), window.get());
    }
  }

  private void report(Table table, Phase phase, Window idle) {
    LoadResult load = phase.load();
    String name = load.config().workload().name();
    long seconds = trial.length().toSeconds();
    double achieved =
        load.perSecond().stream().limit(seconds).mapToLong(Long::longValue).sum()
            / (double) seconds;
    List<Object> cells = usage(name, phase.window());
    cells.add(achieved);
    cells.add(load.all().p50());
    Stream.<ToDoubleFunction<NodeUsage>>of(
            NodeUsage::messages,
            NodeUsage::routerMessages,
            NodeUsage::peerMessages,
            NodeUsage::clockFrames)
        .forEach(kind -> cells.add((phase.window().sum(kind) - idle.sum(kind)) / achieved));
    cells.add(phase.window().aggregated());
    if (name.equals("put")) {
      ToDoubleFunction<NodeUsage> betweenNodes = node -> node.peerMessages() + node.clockFrames();
      double entries = phase.window().sum(NodeUsage::ledEntries) - idle.sum(NodeUsage::ledEntries);
      cells.add(entries);
      cells.add((phase.window().sum(betweenNodes) - idle.sum(betweenNodes)) / entries);
    }
    table.row(cells.toArray());
    if (load.failed() > 0 || Math.abs(achieved - rate) > 0.05 * rate) {
      trial
          .problems()
          .accept(
              "%d nodes, %s: %d of %d operations per second, failures %s"
                  .formatted(
                      idle.nodes().size(), name, Math.round(achieved), rate, load.failures()));
    }
  }

  /// Returns the first cells of a row.
  private static List<Object> usage(String load, Window window) {
    int nodes = window.nodes().size();
    return new ArrayList<>(
        List.of(
            nodes,
            load,
            100 * window.busiest().cpu(),
            100 * window.busiest().jit(),
            100 * window.sum(NodeUsage::cpu) / nodes,
            window.sum(NodeUsage::messages)));
  }
}
