package io.halcyon.bench.tenants;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.cluster.GcLog;
import io.halcyon.bench.cluster.Sql;
import io.halcyon.chaos.cluster.Backend;
import io.halcyon.chaos.cluster.ServerId;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The `tenants` command.
@Command(
    name = "tenants",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    header = "Measures short statements beside another database's scans and bulk writes.",
    description = {
      "Starts a temporary cluster with one data shard and two databases. Each runs alone, and then both run together. Every result is checked.",
      "",
      "The ratios compare the quiet database's 99th percentile and the noisy one's throughput with their figures alone."
    })
public final class TenantsCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--launcher",
      defaultValue = "${sys:halcyon.launcher}",
      paramLabel = "FILE",
      description = "The halcyon script of the servers; by default that of this checkout.")
  private @Nullable Path launcher;

  @Option(
      names = "--workloads",
      split = ",",
      paramLabel = "NAME",
      description = "Any of scan, router-scan, insert, update and copy; by default all.")
  private List<String> names = List.of("scan", "router-scan", "insert", "update", "copy");

  @Option(
      names = "--sessions",
      paramLabel = "N",
      description = "Sessions of the noisy database (${DEFAULT-VALUE}).")
  private int sessions = 32;

  @Option(
      names = "--rows",
      paramLabel = "N",
      description = "Rows of a bulk write; a scan reads that many per session (${DEFAULT-VALUE}).")
  private int rows = 5_000;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Nodes of the cluster (${DEFAULT-VALUE}).")
  private int nodes = 3;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      description = "Duration of each measurement of latencies (${DEFAULT-VALUE}).")
  private double seconds = 15;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "Warm-up of all workloads together (${DEFAULT-VALUE}).")
  private double warmUpSeconds = 60;

  @Option(
      names = "--jvm",
      paramLabel = "FLAG",
      description = "A JVM flag for all servers; repeatable.")
  private List<String> jvmFlags = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException, SQLException, ExecutionException {
    require(nodes >= 1, "--nodes must be at least 1");
    require(sessions >= 1 && sessions <= 500, "--sessions must be 1 to 500");
    require(rows >= 1 && rows <= 1_000_000, "--rows must be 1 to 1000000");
    require(seconds >= 0.1, "--seconds must be at least 0.1");
    require(warmUpSeconds >= 0, "--warm-up must not be negative");
    List<NoisyWorkload> workloads = names.stream().map(this::workload).toList();
    require(launcher != null, "--launcher is missing");
    Path script = Cluster.launcher(spec, "--launcher", Objects.requireNonNull(launcher));

    Path directory = Files.createTempDirectory("tenants-").toAbsolutePath();
    progress("Server logs are in " + directory);
    List<String> flags = Stream.concat(Stream.of("-Xmx1g"), jvmFlags.stream()).toList();
    var profile =
        new Cluster.Profile(
            Backend.LOCAL, 1, Cluster.withFixedLayout(script, List.of()), _ -> flags);
    try (Cluster cluster = new Cluster(nodes, profile, script, directory)) {
      cluster.start();
      run(cluster, workloads);
      PrintWriter out = spec.commandLine().getOut();
      for (ServerId server : cluster.driver().servers()) {
        double pause = GcLog.read(directory, server).longestPauseMillis();
        out.printf(Locale.ROOT, "Longest GC pause of %s: %.0f ms%n", server, pause);
      }
      out.flush();
    }
    return 0;
  }

  private NoisyWorkload workload(String name) {
    return Stream.of(NoisyWorkload.values())
        .filter(each -> each.label().equals(name))
        .findFirst()
        .orElseThrow(() -> new ParameterException(spec.commandLine(), "unknown workload " + name));
  }

  private void run(Cluster cluster, List<NoisyWorkload> workloads)
      throws SQLException, InterruptedException, ExecutionException {
    try (Sql sql = cluster.sql()) {
      sql.execute("CREATE DATABASE noisy");
      sql.execute("CREATE DATABASE quiet");
    }
    List<Sql> all = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      while (all.size() < sessions + Neighbour.values().length) {
        all.add(cluster.sql(all.size() < sessions ? "noisy" : "quiet"));
      }
      progress("Loading");
      NoisyWorkload.load(all.getFirst(), sessions, rows);
      Neighbour.load(all.getLast());
      TenantRounds rounds =
          new TenantRounds(
              all.subList(0, sessions), all.subList(sessions, all.size()), rows, threads);
      progress("Warming up");
      rounds.warmUp(workloads, warmUpSeconds);
      rounds.measure(workloads, seconds, spec.commandLine().getOut());
    } finally {
      for (Sql each : all) {
        each.close();
      }
    }
  }

  private void progress(String message) {
    spec.commandLine().getErr().println(message);
    spec.commandLine().getErr().flush();
  }

  private void require(boolean valid, String message) {
    if (!valid) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }
}
