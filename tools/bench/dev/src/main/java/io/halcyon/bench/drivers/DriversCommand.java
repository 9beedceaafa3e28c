package io.halcyon.bench.drivers;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.cluster.Sql;
import io.halcyon.bench.drivers.DriverRounds.Workload;
import io.halcyon.bench.drivers.DriverWorkloads.Kind;
import io.halcyon.bench.load.ProcessUsage;
import io.halcyon.chaos.cluster.Backend;
import io.halcyon.client.HalcyonClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The `drivers` command.
@Command(
    name = "drivers",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    header = "Compares the Java client with pgjdbc.",
    description = {
      "Starts a temporary cluster, and runs the same SQL through both drivers in short alternating rounds. Every result is checked. Needs Linux.",
      "",
      "The ratio is the client's rate divided by pgjdbc's. CPU time is that of this process plus that of the router, without the JIT compiler."
    })
public final class DriversCommand implements Callable<Integer> {
  private static final List<String> JVM_FLAGS =
      List.of("-Xmx1g", ProcessUsage.KEEP_COMPILER_THREADS);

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
      description =
          "Any of point, update, transaction (five statements), batch (10,000 inserts) and result; by default all.")
  private List<String> names = List.of("point", "update", "transaction", "batch", "result");

  @Option(
      names = "--callers",
      split = ",",
      paramLabel = "N",
      description = "Threads for point and update; by default 1 and 128. The others have one.")
  private List<Integer> callers = List.of(1, 128);

  @Option(
      names = "--rows",
      paramLabel = "N",
      description = "Rows of the table that point and result read (${DEFAULT-VALUE}).")
  private int rows = 1_000_000;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Nodes of the cluster (${DEFAULT-VALUE}).")
  private int nodes = 3;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Measured rounds of each workload (${DEFAULT-VALUE}).")
  private int rounds = 6;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      description = "Load through each driver in a round (${DEFAULT-VALUE}).")
  private double seconds = 1;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "Warm-up of each workload, before the first is measured (${DEFAULT-VALUE}).")
  private double warmUpSeconds = 14;

  @Option(
      names = "--jvm",
      paramLabel = "FLAG",
      description = "A JVM flag for all servers; repeatable.")
  private List<String> jvmFlags = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException, SQLException {
    require(
        nodes >= 1 && rows >= 1 && rounds >= 1, "--nodes, --rows and --rounds must be at least 1");
    require(callers.stream().allMatch(n -> n >= 1 && n <= 500), "--callers must be 1 to 500");
    require(seconds >= 0.1, "--seconds must be at least 0.1");
    require(warmUpSeconds >= 0, "--warm-up must not be negative");
    List<Workload> workloads = names.stream().flatMap(this::workloads).toList();
    require(launcher != null, "--launcher is missing");
    Path script = Cluster.launcher(spec, "--launcher", Objects.requireNonNull(launcher));
    require(ProcessUsage.hasThreadTimes(), "CPU time per thread needs Linux's /proc");

    Path directory = Files.createTempDirectory("drivers-").toAbsolutePath();
    progress("Server logs are in " + directory);
    List<String> flags = Stream.concat(JVM_FLAGS.stream(), jvmFlags.stream()).toList();
    var profile =
        new Cluster.Profile(
            Backend.LOCAL, 1, Cluster.withFixedLayout(script, List.of()), _ -> flags);
    try (Cluster cluster = new Cluster(nodes, profile, script, directory)) {
      cluster.start();
      compare(cluster, workloads);
    }
    return 0;
  }

  private Stream<Workload> workloads(String name) {
    return switch (name) {
      case "point" -> callers.stream().map(n -> new Workload(Kind.POINT, n));
      case "update" -> callers.stream().map(n -> new Workload(Kind.UPDATE, n));
      case "transaction" -> Stream.of(new Workload(Kind.TRANSACTION, 1));
      case "batch" -> Stream.of(new Workload(Kind.BATCH, 1));
      case "result" -> Stream.of(new Workload(Kind.RESULT, 1));
      default -> throw new ParameterException(spec.commandLine(), "unknown workload " + name);
    };
  }

  private void compare(Cluster cluster, List<Workload> workloads)
      throws InterruptedException, SQLException {
    int most = Collections.max(callers);
    DriverWorkloads operations = new DriverWorkloads(rows);
    progress("Loading");
    try (Sql sql = cluster.sql()) {
      operations.load(sql, most);
    }
    List<JdbcCaller> pgjdbc = new ArrayList<>();
    try (HalcyonClient client = cluster.client();
        ExecutorService threads = Executors.newFixedThreadPool(most)) {
      while (pgjdbc.size() < most) {
        pgjdbc.add(new JdbcCaller(cluster.jdbcUrl("halcyon")));
      }
      progress("Warming up");
      DriverRounds comparison =
          new DriverRounds(
              operations,
              pgjdbc,
              Collections.nCopies(most, new ClientCaller(client.sql(), null)),
              new ProcessUsage(List.of(cluster.driver().pid(Cluster.ROUTER))),
              threads,
              spec.commandLine().getOut());
      // Code that the compiler has seen with one workload is often compiled again for the next.
      for (Workload workload : workloads.reversed()) {
        comparison.warmUp(workload, warmUpSeconds);
      }
      for (Workload workload : workloads) {
        comparison.measure(workload, rounds, seconds);
      }
    } finally {
      for (JdbcCaller each : pgjdbc) {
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
