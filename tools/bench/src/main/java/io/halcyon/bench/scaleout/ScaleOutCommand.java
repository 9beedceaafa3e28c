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
import io.halcyon.chaos.cluster.Backend;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.cluster.Topology;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Runs the same load on clusters of several sizes and prints a Markdown table.
@Command(
    name = "scale-out",
    mixinStandardHelpOptions = true,
    header = "Measures CPU and messages per operation as nodes are added.",
    description = {
      "Starts a temporary cluster of each size, and runs puts and then gets at a fixed rate. Needs Linux.",
      "",
      "CPU is in percent of one core, without the JIT compiler. Messages per operation exclude those of the idle cluster.",
      "",
      "Exit codes: 0 measured; 1 operations failed, the rate was not held, or shards or leaders moved."
    })
public final class ScaleOutCommand implements Callable<Integer> {
  private static final int RECORDS = 2_000;
  private static final int VALUE_BYTES = 100;
  private static final int IN_FLIGHT_MAX = 256;

  /// The load outlasts the window by this much, so that the last samples are taken under it.
  private static final Duration MARGIN = Duration.ofSeconds(2);

  private static final List<String> JVM_FLAGS =
      List.of("-Xmx256m", ProcessUsage.KEEP_COMPILER_THREADS);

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
          Column.number("aggregating", "%d"));

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--launcher",
      required = true,
      paramLabel = "FILE",
      description = "The halcyon script of the build to measure.")
  private Path launcher = Path.of("");

  @Option(
      names = "--nodes",
      split = ",",
      paramLabel = "N",
      defaultValue = "3,6,9",
      description = "Cluster sizes (${DEFAULT-VALUE}).")
  private List<Integer> sizes = List.of();

  @Option(
      names = "--shards-per-node",
      paramLabel = "N",
      defaultValue = "1",
      description = "Data shards that each node leads (${DEFAULT-VALUE}).")
  private int shardsPerNode;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "150",
      description = "Operations per second (${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = "--warm-up-seconds",
      paramLabel = "N",
      defaultValue = "25",
      description = "Warm-up of puts; gets have a fifth of it (${DEFAULT-VALUE}).")
  private int warmUpSeconds;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "10",
      description = "Length of each measurement (${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--jvm",
      paramLabel = "FLAG",
      description = "A JVM flag for all servers; repeatable.")
  private List<String> jvmFlags = List.of();

  @Option(
      names = "--work",
      paramLabel = "DIR",
      description =
          "Where a directory for data and logs is created; by default the temporary directory.")
  private Path work = Path.of(System.getProperty("java.io.tmpdir"));

  private record Phase(LoadResult load, Window window) {}

  private final List<String> problems = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException, ExecutionException {
    validate();
    Path directory =
        Files.createTempDirectory(Files.createDirectories(work), "scale-out-").toAbsolutePath();
    spec.commandLine().getErr().println("Server and load logs are in " + directory);
    PrintWriter out = spec.commandLine().getOut();
    Table table = new Table(out, COLUMNS);
    for (int nodes : sizes) {
      measure(table, nodes, directory.resolve(nodes + "-nodes"));
    }
    problems.forEach(problem -> out.printf("%nINVALID: %s%n", problem));
    out.flush();
    return problems.isEmpty() ? 0 : 1;
  }

  private void validate() {
    if (sizes.stream().anyMatch(nodes -> nodes < 3)) {
      throw new ParameterException(spec.commandLine(), "--nodes: a cluster needs at least 3");
    }
    if (shardsPerNode < 1 || rate < 1 || seconds < 1 || warmUpSeconds < 1) {
      throw new ParameterException(
          spec.commandLine(),
          "--shards-per-node, --rate, --seconds and --warm-up-seconds must be at least 1");
    }
    launcher = Cluster.launcher(spec, "--launcher", launcher);
    if (!ProcessUsage.hasThreadTimes()) {
      throw new ParameterException(spec.commandLine(), "CPU time per thread needs Linux's /proc");
    }
  }

  private void measure(Table table, int nodes, Path directory)
      throws IOException, InterruptedException, ExecutionException {
    var profile =
        new Cluster.Profile(
            Backend.LOCAL,
            nodes * shardsPerNode,
            Cluster.withFixedLayout(launcher, List.of()),
            _ -> Stream.concat(JVM_FLAGS.stream(), jvmFlags.stream()).toList());
    try (var cluster = new Cluster(nodes, profile, launcher, directory);
        var log = new PrintStream(directory.resolve("load.log").toFile(), StandardCharsets.UTF_8)) {
      cluster.start();
      try (var target = new HalcyonTarget(cluster.driver().routerAddresses(), 1, null)) {
        new Preload(target, RECORDS, VALUE_BYTES, log).run();
        List<Optional<ServerId>> leaders = leaders(cluster);
        Duration warmUp = Duration.ofSeconds(warmUpSeconds);
        Phase puts = run(cluster, target, "put", warmUp, log);
        Phase gets = run(cluster, target, "get", warmUp.dividedBy(5), log);
        Window idle = Window.measure(cluster.driver(), MARGIN, Duration.ofSeconds(seconds));
        table.row(usage("idle", idle).toArray());
        report(table, puts, idle);
        report(table, gets, idle);
        if (!leaders.equals(leaders(cluster))) {
          problems.add(nodes + " nodes: shards or leaders moved during the run");
        }
      }
    }
  }

  private static List<Optional<ServerId>> leaders(Cluster cluster) {
    return cluster.admin().topology().dataShards().stream().map(Topology.Shard::leader).toList();
  }

  private Phase run(
      Cluster cluster, KvTarget target, String workload, Duration warmUp, PrintStream log)
      throws InterruptedException, ExecutionException {
    Duration length = Duration.ofSeconds(seconds);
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
    table.row(cells.toArray());
    if (load.failed() > 0 || Math.abs(achieved - rate) > 0.05 * rate) {
      problems.add(
          "%d nodes, %s: %d of %d operations per second, failures %s"
              .formatted(idle.nodes().size(), name, Math.round(achieved), rate, load.failures()));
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
