package io.halcyon.bench.isolation;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.cluster.Sql;
import io.halcyon.bench.isolation.LargeTable.Dml;
import io.halcyon.chaos.agent.SlowReads;
import io.halcyon.chaos.cluster.Backend;
import io.halcyon.chaos.cluster.ServerId;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Chooses the parts, their sizes and the clusters that they run on.
@Command(
    name = "isolation",
    mixinStandardHelpOptions = true,
    header = "Measures how far one slow node, disk or statement delays the rest.",
    description = {
      "Starts temporary clusters of three nodes and a router, and prints each figure beside its target.",
      "",
      "Exit codes: 0 all targets met; 1 a part failed; 3 a target was missed."
    })
public final class IsolationCommand implements Callable<Integer> {
  /// In the order in which they run.
  enum Part {
    FOLLOWER,
    LEADER,
    LOCKS,
    DDL,
    READS,
    SPLIT,
    LARGE,
    LOGS,
    HUGE
  }

  /// The other two nodes keep the ordinary heap, so that the cluster fits on one machine.
  private static final List<ServerId> WITH_LARGE_HEAP =
      List.of(Cluster.NODES.getFirst(), Cluster.ROUTER);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--launcher",
      required = true,
      paramLabel = "FILE",
      description = "The halcyon script of the build to measure.")
  private Path launcher = Path.of("");

  @Option(
      names = "--parts",
      split = ",",
      paramLabel = "NAME",
      description =
          "Any of follower, leader, locks, ddl, reads, split, large, logs (implies large) and huge; all by default.")
  private List<Part> parts = List.of(Part.values());

  @Option(
      names = "--postgres",
      paramLabel = "URL",
      description = "JDBC URL of a PostgreSQL to compare large statements with.")
  private @Nullable String postgres;

  @Option(
      names = "--rows",
      split = ",",
      paramLabel = "N",
      defaultValue = "300000,3000000",
      description = "Table sizes of the part large (${DEFAULT-VALUE}).")
  private List<Integer> rows = List.of();

  @Option(
      names = "--shards",
      paramLabel = "N",
      defaultValue = "3",
      description = "Data shards of the parts large and huge (${DEFAULT-VALUE}).")
  private int shards;

  @Option(
      names = "--spread",
      description = "The parts large and huge use spread tables instead of the default placement.")
  private boolean spread;

  @Option(
      names = "--statements",
      split = ",",
      paramLabel = "NAME",
      defaultValue = "INSERT,UPDATE,DELETE",
      description = "Statements of the part large (${DEFAULT-VALUE}).")
  private List<Dml> statements = List.of();

  @Option(
      names = "--megabytes",
      split = ",",
      paramLabel = "N",
      defaultValue = "200,2000",
      description = "Shard sizes of the part split (${DEFAULT-VALUE}).")
  private List<Integer> megabytes = List.of();

  @Option(
      names = "--huge-rows",
      paramLabel = "N",
      defaultValue = "5000000",
      description = "Table size of the part huge (${DEFAULT-VALUE}).")
  private int hugeRows;

  @Option(
      names = "--huge-statements",
      split = ",",
      paramLabel = "NAME",
      defaultValue = "UPDATE,DELETE",
      description = "Statements of the part huge (${DEFAULT-VALUE}).")
  private List<Dml> hugeStatements = List.of();

  @Option(
      names = "--tables",
      paramLabel = "N",
      defaultValue = "10000",
      description = "Tables of the part ddl (${DEFAULT-VALUE}).")
  private int tables;

  @Option(
      names = "--migrations",
      split = ",",
      paramLabel = "N",
      defaultValue = "500,2000",
      description = "Objects per migration in the part ddl (${DEFAULT-VALUE}).")
  private List<Integer> migrations = List.of();

  @Option(
      names = "--heap",
      paramLabel = "SIZE",
      defaultValue = "2g",
      description = "Maximum heap of each server (${DEFAULT-VALUE}).")
  private String heap = "";

  @Option(
      names = "--large-heap",
      paramLabel = "SIZE",
      defaultValue = "8g",
      description = "Maximum heap of the router and one node in the part large (${DEFAULT-VALUE}).")
  private String largeHeap = "";

  @Option(
      names = "--idle-seconds",
      paramLabel = "N",
      defaultValue = "90",
      description = "Longest wait for Raft logs to shrink (${DEFAULT-VALUE}).")
  private int idleSeconds;

  @Option(
      names = "--limit-seconds",
      paramLabel = "N",
      defaultValue = "900",
      description = "Time after which a part, or one size of it, fails (${DEFAULT-VALUE}).")
  private int limitSeconds;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A node or router setting for all clusters; repeatable.")
  private List<String> settings = List.of();

  @Option(
      names = "--leader-set",
      paramLabel = "KEY=VALUE",
      description = "A setting with which the part leader runs a second time; repeatable.")
  private List<String> leaderSettings = List.of();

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

  @Override
  public Integer call() throws IOException, InterruptedException {
    validate();
    Path directory =
        Files.createTempDirectory(Files.createDirectories(work), "isolation-").toAbsolutePath();
    PrintWriter progress = spec.commandLine().getErr();
    progress.println("Server logs are in " + directory);
    Report report = new Report(spec.commandLine().getOut());
    try (PartRunner runner =
        new PartRunner(report, progress, launcher, directory, Duration.ofSeconds(limitSeconds))) {
      faultsAndDdl(runner, report);
      if (parts.contains(Part.READS)) {
        reads(runner, report, new SlowReads(directory.resolve("slow-reads")));
      }
      if (parts.contains(Part.SPLIT)) {
        splits(runner, report);
      }
      if (parts.contains(Part.LARGE) || parts.contains(Part.LOGS)) {
        large(runner, report);
      }
      if (parts.contains(Part.HUGE)) {
        huge(runner, report);
      }
    }
    return report.finish();
  }

  private void validate() {
    launcher = Cluster.launcher(spec, "--launcher", launcher);
    if (Stream.of(
            rows,
            migrations,
            megabytes,
            List.of(shards, hugeRows, tables, idleSeconds, limitSeconds))
        .flatMap(List::stream)
        .anyMatch(size -> size < 1)) {
      throw new ParameterException(spec.commandLine(), "sizes and times must be at least 1");
    }
    rows = rows.stream().distinct().sorted().toList();
    migrations = migrations.stream().distinct().sorted().toList();
  }

  private void faultsAndDdl(PartRunner runner, Report report) throws InterruptedException {
    Backend backend = Backend.NETNS.obstacle().isEmpty() ? Backend.NETNS : Backend.LOCAL;
    var shared = new Cluster.Profile(backend, SilentNodes.SHARDS, settings, _ -> jvm(heap));
    if (parts.contains(Part.FOLLOWER)) {
      runner.on(shared, "follower", cluster -> new SilentNodes(cluster, report).follower());
    }
    if (parts.contains(Part.LEADER)) {
      runner.on(shared, "leader", cluster -> new SilentNodes(cluster, report).leaders(""));
    }
    if (parts.contains(Part.LOCKS)) {
      runner.on(shared, "locks", cluster -> new PlannedChanges(cluster, report).run());
    }
    if (parts.contains(Part.DDL)) {
      runner.on(shared, "ddl, readers", cluster -> new DdlCost(cluster, report).besideReader());
      runner.on(
          shared,
          "ddl, migrations",
          cluster -> new DdlCost(cluster, report).migrations(migrations));
      runner.on(shared, "ddl, tables", cluster -> new DdlCost(cluster, report).manyTables(tables));
    }
    if (parts.contains(Part.LEADER) && !leaderSettings.isEmpty()) {
      runner.on(
          new Cluster.Profile(
              backend, SilentNodes.SHARDS, concat(settings, leaderSettings), _ -> jvm(heap)),
          "leader, with " + String.join(" ", leaderSettings),
          cluster -> new SilentNodes(cluster, report).leaders(", with setting"));
    }
  }

  private void reads(PartRunner runner, Report report, SlowReads disk) throws InterruptedException {
    runner.on(
        new Cluster.Profile(
            Backend.LOCAL,
            1,
            concat(ParallelReads.SMALL_CACHES, settings),
            server -> server.isNode() ? concat(jvm(heap), List.of(disk.jvmFlag())) : jvm(heap)),
        "reads",
        cluster -> new ParallelReads(cluster, disk, report).run());
  }

  private void splits(PartRunner runner, Report report) throws InterruptedException {
    for (int size : megabytes) {
      runner.close();
      runner.on(
          new Cluster.Profile(Backend.LOCAL, 1, settings, _ -> jvm(heap)),
          "split, " + size + " MB",
          cluster -> new SplitPause(cluster, report, size).run());
    }
  }

  private void large(PartRunner runner, Report report) throws InterruptedException {
    var profile =
        new Cluster.Profile(
            Backend.LOCAL,
            shards,
            settings,
            server -> jvm(WITH_LARGE_HEAP.contains(server) ? largeHeap : heap));
    LargeTransactions large = new LargeTransactions(report, statements, "");
    for (int size : rows) {
      reference(runner, large, size);
    }
    boolean loaded = false;
    for (int size : rows) {
      loaded =
          runner.on(
              profile,
              "large, " + size + " rows",
              cluster -> {
                place(cluster);
                large.onHalcyon(cluster, size);
                for (ServerId server : WITH_LARGE_HEAP) {
                  Footprint.pauses(cluster, server, largeHeap, report);
                }
              });
    }
    if (parts.contains(Part.LOGS) && loaded) {
      runner.on(
          profile,
          "logs",
          cluster -> Footprint.idleLogs(cluster, Duration.ofSeconds(idleSeconds), report));
    } else if (parts.contains(Part.LOGS)) {
      report.failure("logs", "the load that fills the logs failed");
    }
  }

  private void huge(PartRunner runner, Report report) throws InterruptedException {
    LargeTransactions huge = new LargeTransactions(report, hugeStatements, ", heaps " + heap);
    reference(runner, huge, hugeRows);
    runner.on(
        new Cluster.Profile(Backend.LOCAL, shards, settings, _ -> jvm(heap)),
        "huge",
        cluster -> {
          place(cluster);
          huge.onHalcyon(cluster, hugeRows);
        });
  }

  private void place(Cluster cluster) throws SQLException {
    if (spread) {
      try (Sql sql = cluster.sql()) {
        sql.execute("ALTER DATABASE halcyon SET default_table_placement = spread");
      }
    }
  }

  private void reference(PartRunner runner, LargeTransactions part, int size)
      throws InterruptedException {
    String url = postgres;
    if (url != null) {
      runner.alone("PostgreSQL, " + size + " rows", () -> part.onPostgres(url, size));
    }
  }

  private List<String> jvm(String heapMax) {
    return concat(List.of("-Xmx" + heapMax), jvmFlags);
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
