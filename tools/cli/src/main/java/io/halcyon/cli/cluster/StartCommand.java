package io.halcyon.cli.cluster;

import io.halcyon.cli.connection.TlsExports;
import io.halcyon.cli.output.Terminal;
import io.halcyon.cli.server.IsolationOption;
import io.halcyon.router.sql.DefaultIsolation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
    name = "start",
    header = "Starts a new cluster, or the stopped processes of the one in --data.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon cluster start",
      "  halcyon cluster start --tls",
      "  halcyon cluster start --nodes 5 --routers 2 --shards 8 --data /tmp/five",
      "  HALCYON_JAVA_OPTS=-Xmx1g halcyon cluster start --config halcyon.yaml"
    })
final class StartCommand implements Callable<Integer> {
  private static final int NODES_MAX = 30;
  private static final int ROUTERS_MAX = 9;
  private static final int SHARDS_MAX = 1024;

  private final Terminal terminal;

  @Spec
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  @Mixin private final DataOption data = new DataOption();

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Nodes of a new cluster (${DEFAULT-VALUE}).")
  private int nodes;

  @Option(
      names = "--routers",
      paramLabel = "N",
      defaultValue = "1",
      description = "Routers of a new cluster (${DEFAULT-VALUE}).")
  private int routers;

  @Option(
      names = "--shards",
      paramLabel = "N",
      defaultValue = "0",
      description =
          "Data shards of a new cluster, and the minimum that merges keep; 0, the default, starts "
              + "with one.")
  private int shards;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Settings of all processes of a new cluster.")
  private @Nullable Path config;

  @Option(
      names = "--tls",
      description = "Use TLS for all connections of a new cluster, and create the certificates.")
  private boolean tls;

  @Mixin private final IsolationOption isolation = new IsolationOption();

  StartCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    check(nodes >= 1 && nodes <= NODES_MAX, "--nodes must be 1 to " + NODES_MAX);
    check(routers >= 0 && routers <= ROUTERS_MAX, "--routers must be 0 to " + ROUTERS_MAX);
    check(shards >= 0 && shards <= SHARDS_MAX, "--shards must be 0 to " + SHARDS_MAX);
    Path settings = config;
    check(settings == null || Files.isReadable(settings), "no such file: " + settings);
    ClusterManifest founded =
        new ClusterManifest(
            shards,
            nodes,
            settings == null ? "" : settings.toAbsolutePath().toString(),
            tls,
            List.of(),
            isolation.level());
    try (var control = ClusterControl.open(data.directory, terminal, founded)) {
      if (control.cluster().members().isEmpty()) {
        ClusterManifest cluster = withMembers(founded);
        Optional<String> problem = MemberProcess.shardsProblem(cluster);
        check(
            problem.isEmpty(),
            "--shards: " + problem.orElse("") + ", as in HALCYON_JAVA_OPTS=-Xmx1g");
        control.found(cluster);
      } else {
        control.checkSettings(control.cluster().members());
        changeIsolation(control);
      }
      start(control);
      return 0;
    }
  }

  private void changeIsolation(ClusterControl control) throws IOException {
    DefaultIsolation level = isolation.level();
    List<String> running = level == null ? List.of() : control.defaultIsolation(level);
    if (!running.isEmpty()) {
      terminal
          .out()
          .println(
              "Running routers keep their default isolation until: halcyon cluster restart "
                  + String.join(" ", running));
    }
  }

  private ClusterManifest withMembers(ClusterManifest empty) {
    MemberPorts ports = new MemberPorts(empty);
    ClusterManifest cluster = empty;
    for (int i = 1; i <= nodes; i++) {
      cluster = cluster.with(ports.node(i));
    }
    for (int i = 1; i <= routers; i++) {
      cluster = cluster.with(ports.router(i));
    }
    return cluster;
  }

  private void start(ClusterControl control) throws IOException, InterruptedException {
    ClusterManifest cluster = control.cluster();
    terminal
        .out()
        .printf(
            "Starting %d nodes and %d routers in %s ...%n",
            cluster.nodes().size(), cluster.routers().size(), data.directory);
    terminal.flush();
    control.startAll(data.timeout);
    String addresses =
        cluster.routers().stream().map(Member::address).collect(Collectors.joining(","));
    terminal.out().println("The cluster is ready.");
    if (!addresses.isEmpty() && !addresses.equals("127.0.0.1:7400")) {
      terminal.out().println("  export HALCYON_ROUTER=" + addresses);
    }
    if (cluster.tls()) {
      TlsExports.of(ClusterManifest.certificates(data.directory)).forEach(terminal.out()::println);
    }
  }

  private void check(boolean holds, String message) {
    if (!holds) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }
}
