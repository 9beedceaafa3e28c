package io.halcyon.bench.databases;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.cluster.Sql;
import io.halcyon.bench.cluster.Waits;
import io.halcyon.bench.load.ProcessUsage;
import io.halcyon.bench.report.Quartiles;
import io.halcyon.bench.report.Table;
import io.halcyon.bench.report.Table.Column;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The `databases` command.
@Command(
    name = "databases",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    header = "Compares a cluster of many databases with one of few.",
    description = {
      "Starts two clusters with the Helm chart's heaps, and creates the databases that --data lacks. The clusters then take turns at connecting and DDL. Needs Linux and a JDK.",
      "",
      "The exit code is 3 if the median of an operation exceeds --max-ratio."
    })
public final class DatabasesCommand implements Callable<Integer> {
  private static final int MISSED = 3;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Keeps the clusters for the next run (${DEFAULT-VALUE}).")
  private Path data = Path.of("data", "bench-databases");

  @Option(
      names = "--launcher",
      defaultValue = "${sys:halcyon.launcher}",
      paramLabel = "FILE",
      description = "The halcyon script of the servers; by default that of this checkout.")
  private @Nullable Path launcher;

  @Option(
      names = "--few",
      paramLabel = "N",
      description = "Databases of the first cluster (${DEFAULT-VALUE}).")
  private int few = 10;

  @Option(
      names = "--many",
      paramLabel = "N",
      description = "Databases of the second cluster (${DEFAULT-VALUE}).")
  private int many = 1000;

  @Option(
      names = "--tables",
      paramLabel = "N",
      description = "Tables of each database (${DEFAULT-VALUE}).")
  private int tables = 50;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Nodes of each cluster (${DEFAULT-VALUE}).")
  private int nodes = 1;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Measured rounds, after as many for warm-up; 0 only loads (${DEFAULT-VALUE}).")
  private int rounds = 100;

  @Option(
      names = "--idle-seconds",
      paramLabel = "SECONDS",
      description = "Time for which idle CPU is measured (${DEFAULT-VALUE}).")
  private int idleSeconds = 30;

  @Option(
      names = "--max-ratio",
      paramLabel = "RATIO",
      description = "The target for operations (${DEFAULT-VALUE}).")
  private double ratioMax = 2;

  @Option(
      names = "--jvm",
      paramLabel = "FLAG",
      description = "A JVM flag for all servers; repeatable.")
  private List<String> jvmFlags = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException, SQLException {
    require(few >= 1 && many > few, "--few must be at least 1, and less than --many");
    require(
        tables >= 1 && nodes >= 1 && idleSeconds >= 1,
        "--tables, --nodes and --idle-seconds must be at least 1");
    require(rounds >= 0, "--rounds must not be negative");
    require(launcher != null, "--launcher is missing");
    Path script = Cluster.launcher(spec, "--launcher", Objects.requireNonNull(launcher));
    require(ProcessUsage.hasThreadTimes(), "CPU time per thread needs Linux's /proc");
    try (KeptCluster small = new KeptCluster(script, directory(few), jvmFlags);
        KeptCluster large = new KeptCluster(script, directory(many), jvmFlags)) {
      load(large, many);
      load(small, few);
      return rounds == 0 || compare(small, large) ? 0 : MISSED;
    }
  }

  private Path directory(int databases) {
    return data.toAbsolutePath().resolve("%dx%d-on-%d".formatted(databases, tables, nodes));
  }

  private void load(KeptCluster cluster, int databases)
      throws IOException, InterruptedException, SQLException {
    cluster.start(nodes);
    PrintWriter err = spec.commandLine().getErr();
    IntConsumer progress = done -> err.printf("%d of %d databases%n", done, databases).flush();
    // The longer load would leave its nodes with warmer code.
    if (new TenantLoader(cluster, tables).load(databases, progress) && rounds > 0) {
      cluster.stop();
      cluster.start(nodes);
    }
  }

  /// Returns whether all operations are within the target.
  private boolean compare(KeptCluster small, KeptCluster large)
      throws IOException, InterruptedException, SQLException {
    Table table =
        new Table(
            spec.commandLine().getOut(),
            List.of(
                Column.text("figure").padded(34),
                Column.number(few + " databases", "%.1f").padded(14),
                Column.number(many + " databases", "%.1f").padded(14),
                Column.number("ratio", "%.2f").padded(5)));
    row(table, "router's start to first query, s", restartSeconds(small), restartSeconds(large));
    boolean met = compareOperations(table, small, large);
    double smallCpu = small.cpuSeconds();
    double largeCpu = large.cpuSeconds();
    Waits.elapse(Duration.ofSeconds(idleSeconds));
    row(
        table,
        "idle CPU, % of a core",
        (small.cpuSeconds() - smallCpu) * 100 / idleSeconds,
        (large.cpuSeconds() - largeCpu) * 100 / idleSeconds);
    row(table, "router's heap after GC, MiB", small.routerHeapMib(), large.routerHeapMib());
    row(table, "node's heap after GC, MiB", small.nodeHeapMib(), large.nodeHeapMib());
    return met;
  }

  /// Also gives both routers equally cold code.
  private double restartSeconds(KeptCluster cluster) throws IOException, SQLException {
    cluster.stopRouter();
    long start = System.nanoTime();
    cluster.startRouter();
    try (Sql sql = cluster.sql(TenantLoader.name(0))) {
      sql.expect("select count(*) from " + TenantLoader.FIRST_TABLE, List.of(0L));
    }
    double seconds = Waits.secondsSince(start);
    cluster.locate();
    return seconds;
  }

  private boolean compareOperations(Table table, KeptCluster small, KeptCluster large)
      throws SQLException {
    Operations onSmall = new Operations(small, few, tables);
    Operations onLarge = new Operations(large, many, tables);
    double smallCpu = 0;
    double largeCpu = 0;
    try (Sql smallAdmin = small.admin();
        Sql largeAdmin = large.admin()) {
      onSmall.clean(smallAdmin);
      onLarge.clean(largeAdmin);
      for (int round = -rounds; round < rounds; round++) {
        if (round == 0) {
          var _ = onSmall.takeMillis();
          var _ = onLarge.takeMillis();
          smallCpu = small.cpuSeconds();
          largeCpu = large.cpuSeconds();
        }
        onSmall.round(smallAdmin);
        onLarge.round(largeAdmin);
      }
    }
    smallCpu = small.cpuSeconds() - smallCpu;
    largeCpu = large.cpuSeconds() - largeCpu;
    Map<String, List<Double>> ofLarge = onLarge.takeMillis();
    boolean met = true;
    for (Map.Entry<String, List<Double>> each : onSmall.takeMillis().entrySet()) {
      double before = median(each.getValue());
      double after = median(Objects.requireNonNull(ofLarge.get(each.getKey())));
      row(table, each.getKey() + ", ms", before, after);
      met &= after <= ratioMax * before;
    }
    row(
        table,
        "servers' CPU for all of these, ms",
        smallCpu * 1e3 / rounds,
        largeCpu * 1e3 / rounds);
    return met;
  }

  private static double median(List<Double> values) {
    return Quartiles.of(values.stream().mapToDouble(Double::doubleValue)).median();
  }

  private static void row(Table table, String figure, double small, double large) {
    table.row(figure, small, large, large / small);
  }

  private void require(boolean condition, String message) {
    if (!condition) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }
}
