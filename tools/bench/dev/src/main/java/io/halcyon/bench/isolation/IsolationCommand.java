package io.halcyon.bench.isolation;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.cluster.Sql;
import io.halcyon.bench.isolation.LargeTable.Dml;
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
    header = "Measures how far one slow node or statement delays the rest.",
    description = {
      "Starts temporary clusters of three nodes and a router, and prints each figure beside its target.",
      "",
      "Exit codes: 0 all targets met; 1 a part failed; 3 a target was missed."
    })
public final class IsolationCommand implements Callable<Integer> {
  /// In the order in which they run.
  enum Part {
    LEADER,
    LARGE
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
      description = "Any of leader and large; both by default.")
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
      description = "Data shards of the part large (${DEFAULT-VALUE}).")
  private int shards;

  @Option(
      names = "--spread",
      description = "The part large uses spread tables instead of the default placement.")
  private boolean spread;

  @Option(
      names = "--statements",
      split = ",",
      paramLabel = "NAME",
      defaultValue = "INSERT,UPDATE,DELETE",
      description = "Statements of the part large (${DEFAULT-VALUE}).")
  private List<Dml> statements = List.of();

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
      if (parts.contains(Part.LEADER)) {
        leader(runner, report);
      }
      if (parts.contains(Part.LARGE)) {
        large(runner, report);
      }
    }
    return report.finish();
  }

  private void validate() {
    launcher = Cluster.launcher(spec, "--launcher", launcher);
    if (shards < 1 || limitSeconds < 1 || rows.stream().anyMatch(size -> size < 1)) {
      throw new ParameterException(spec.commandLine(), "sizes and times must be at least 1");
    }
    rows = rows.stream().distinct().sorted().toList();
  }

  private void leader(PartRunner runner, Report report) throws InterruptedException {
    Backend backend = Backend.NETNS.obstacle().isEmpty() ? Backend.NETNS : Backend.LOCAL;
    var profile = new Cluster.Profile(backend, SilentNodes.SHARDS, settings, _ -> jvm(heap));
    runner.on(profile, "leader", cluster -> new SilentNodes(cluster, report).leaders(""));
    if (!leaderSettings.isEmpty()) {
      runner.on(
          new Cluster.Profile(
              backend, SilentNodes.SHARDS, concat(settings, leaderSettings), _ -> jvm(heap)),
          "leader, with " + String.join(" ", leaderSettings),
          cluster -> new SilentNodes(cluster, report).leaders(", with setting"));
    }
  }

  private void large(PartRunner runner, Report report) throws InterruptedException {
    var profile =
        new Cluster.Profile(
            Backend.LOCAL,
            shards,
            settings,
            server -> jvm(WITH_LARGE_HEAP.contains(server) ? largeHeap : heap));
    LargeTransactions large = new LargeTransactions(report, statements);
    for (int size : rows) {
      reference(runner, large, size);
    }
    for (int size : rows) {
      runner.on(
          profile,
          "large, " + size + " rows",
          cluster -> {
            place(cluster);
            large.onHalcyon(cluster, size);
          });
    }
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
