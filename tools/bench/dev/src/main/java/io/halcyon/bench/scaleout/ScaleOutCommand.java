package io.halcyon.bench.scaleout;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.load.ProcessUsage;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Runs the same load on clusters of several sizes and prints a Markdown table for each suite.
@Command(
    name = "scale-out",
    mixinStandardHelpOptions = true,
    header = "Measures what a transaction costs as nodes are added.",
    description = {
      "Starts a temporary cluster of each size. Needs Linux.",
      "",
      "The suite sql gives the busiest node's requests, log entries and CPU time for each transaction, on colocated and on spread tables. The suite rates compares the rates of small tables on one shard and on three.",
      "",
      "CPU time excludes the JIT compiler. Figures per operation exclude those of the idle cluster.",
      "",
      "Exit codes: 0 measured; 1 operations failed, the rate was not held, or shards or leaders moved."
    })
public final class ScaleOutCommand implements Callable<Integer> {
  private enum Suite {
    SQL,
    RATES;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--launcher",
      required = true,
      paramLabel = "FILE",
      description = "The halcyon script of the build to measure.")
  private Path launcher = Path.of("");

  @Option(
      names = "--suites",
      split = ",",
      paramLabel = "SUITE",
      defaultValue = "sql,rates",
      description = "Any of ${COMPLETION-CANDIDATES} (${DEFAULT-VALUE}).")
  private List<Suite> suites = List.of();

  @Option(
      names = "--workloads",
      split = ",",
      paramLabel = "NAME",
      description =
          "The workloads of sql and rates, by default all: ${COMPLETION-CANDIDATES}. Only sql has the last two.")
  private List<SqlWorkload> workloads = List.of(SqlWorkload.values());

  @Option(
      names = "--databases",
      paramLabel = "N",
      defaultValue = "30",
      description = "Databases of the workload databases (${DEFAULT-VALUE}).")
  private int databases;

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
      names = "--rate-per-node",
      paramLabel = "N",
      defaultValue = "100",
      description =
          "Point reads per second and node; costlier workloads run a fixed fraction of it (${DEFAULT-VALUE}).")
  private int ratePerNode;

  @Option(
      names = "--warm-up-seconds",
      paramLabel = "N",
      defaultValue = "25",
      description = "Warm-up of each cluster (${DEFAULT-VALUE}).")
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

  private final List<String> problems = new ArrayList<>();

  @Override
  public Integer call() throws IOException, InterruptedException, ExecutionException, SQLException {
    validate();
    Path directory =
        Files.createTempDirectory(Files.createDirectories(work), "scale-out-").toAbsolutePath();
    spec.commandLine().getErr().println("Server and load logs are in " + directory);
    PrintWriter out = spec.commandLine().getOut();
    Trial trial =
        new Trial(
            launcher,
            jvmFlags,
            directory,
            Duration.ofSeconds(warmUpSeconds),
            Duration.ofSeconds(seconds),
            out,
            problems::add);
    for (Suite suite : suites) {
      if (suite != suites.getFirst()) {
        out.println();
      }
      switch (suite) {
        case SQL ->
            new SqlSuite(trial, workloads, databases, ratePerNode).run(sizes, shardsPerNode);
        case RATES -> new RateSuite(trial, shopWorkloads()).run();
      }
    }
    problems.forEach(problem -> out.printf("%nINVALID: %s%n", problem));
    out.flush();
    return problems.isEmpty() ? 0 : 1;
  }

  private List<SqlWorkload> shopWorkloads() {
    return workloads.stream().filter(SqlWorkload.SHOP::contains).toList();
  }

  private void validate() {
    if (sizes.stream().anyMatch(nodes -> nodes < 3)) {
      throw new ParameterException(spec.commandLine(), "--nodes: a cluster needs at least 3");
    }
    if (shardsPerNode < 1 || seconds < 1 || warmUpSeconds < 1) {
      throw new ParameterException(
          spec.commandLine(),
          "--shards-per-node, --seconds and --warm-up-seconds must be at least 1");
    }
    if (databases < 1 || ratePerNode < 1) {
      throw new ParameterException(
          spec.commandLine(), "--databases and --rate-per-node must be at least 1");
    }
    suites = suites.stream().distinct().toList();
    workloads = workloads.stream().distinct().toList();
    if (suites.contains(Suite.RATES) && shopWorkloads().isEmpty()) {
      throw new ParameterException(
          spec.commandLine(), "--workloads: the suite rates needs one of " + SqlWorkload.SHOP);
    }
    launcher = Cluster.launcher(spec, "--launcher", launcher);
    if (!ProcessUsage.hasThreadTimes()) {
      throw new ParameterException(spec.commandLine(), "CPU time per thread needs Linux's /proc");
    }
  }
}
