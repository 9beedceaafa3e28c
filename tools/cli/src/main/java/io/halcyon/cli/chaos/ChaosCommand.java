package io.halcyon.cli.chaos;

import io.halcyon.chaos.agent.InjectedDefect;
import io.halcyon.chaos.application.Application;
import io.halcyon.chaos.cluster.Backend;
import io.halcyon.chaos.cluster.Commands;
import io.halcyon.chaos.cluster.FileSystem;
import io.halcyon.chaos.cluster.JvmLaunch;
import io.halcyon.chaos.cluster.LocalCluster;
import io.halcyon.chaos.cluster.LocalSpec;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.nemesis.NemesisKind;
import io.halcyon.chaos.run.ChaosReport;
import io.halcyon.chaos.run.ChaosRun;
import io.halcyon.chaos.run.ChaosSpec;
import io.halcyon.cli.output.OutputFormat;
import io.halcyon.cli.output.Terminal;
import io.halcyon.cli.verify.LiveView;
import io.halcyon.cli.verify.Summary;
import io.halcyon.core.config.DurationText;
import io.halcyon.core.file.StrictFiles;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.verify.database.Placement;
import io.halcyon.verify.run.RunFiles;
import io.halcyon.verify.run.RunSpec;
import io.halcyon.verify.workload.HistoryChecker;
import io.halcyon.verify.workload.WorkloadKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Starts a cluster of processes and injects faults while workloads run. Reports whether the
/// consistency guarantees held and how quickly the cluster recovered.
@Command(
    name = "chaos",
    header = "Runs partition and crash tests against a temporary cluster.",
    description = {
      "Starts nodes and routers as processes (in network namespaces, if available) or "
          + "containers, and injects faults while your program (--run) or the workloads of "
          + "`halcyon verify` run. Your --check or the built-in checkers judge the result; a probe "
          + "measures how soon reads and writes recover.",
      "",
      "Backends: containers needs root, Docker and the project's image "
          + "(deploy/docker/prepare-debian.sh sets them up); netns needs root and the Debian "
          + "packages iproute2 and iptables; local needs nothing but cannot lose "
          + "packets. Default: netns if available.",
      "",
      "Exit codes: 0 valid; 1 one of your commands failed, a guarantee was violated, replicas"
          + " differ or could not be"
          + " compared, the cluster or its throughput did not recover in time, an uncontended"
          + " transaction aborted without a fault to explain it, commits paused during or after a"
          + " partition, or the run failed; 3 no "
          + "violation was found but some checks were inconclusive."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon chaos",
      "  halcyon chaos --run ./load.sh --check ./audit.sh --fault-duration 10s",
      "  halcyon chaos --time 10m --nemesis all --workload all --seed 7",
      "  halcyon chaos --nemesis partition --workload bank,register --nodes 5",
      "  halcyon chaos --nemesis isolate-leader,loss --time 90s",
      "  halcyon chaos --nemesis isolate,link --fault-duration 30s",
      "  halcyon chaos --nemesis power --disks btrfs",
      "  halcyon chaos --shards 1 --grow-to 6 --workload bank,feed",
      "  halcyon chaos --backend local --nemesis kill,pause --report /tmp/chaos"
    })
public final class ChaosCommand implements Callable<Integer> {
  private static final class NemesisNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return NemesisKind.names().iterator();
    }
  }

  private static final class DefectNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return InjectedDefect.titles().iterator();
    }
  }

  private static final class WorkloadNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return WorkloadKind.titles().iterator();
    }
  }

  private static final String ALL = "all";
  private static final String NONE = "none";
  private static final Duration FAULT_MIN = Duration.ofMillis(500);
  private static final Duration FAULT_MAX = Duration.ofHours(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int OPERATIONS_MAX = 200_000;

  private final Terminal terminal;
  private final Commands commands;

  @Spec
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  @Mixin private final ApplicationOptions program = new ApplicationOptions();

  @Option(
      names = "--fault-duration",
      paramLabel = "TIME",
      description =
          "How long each fault lasts, 500ms to 1h (by kind and seed: a few seconds, or"
              + " up to a minute for a partition that drops packets).")
  private @Nullable Duration faultDuration;

  @Option(
      names = "--time",
      paramLabel = "TIME",
      defaultValue = "2m",
      description = "Duration of the run; a plain number is seconds (${DEFAULT-VALUE}).")
  private String time = "";

  @Option(
      names = "--nemesis",
      split = ",",
      paramLabel = "NAME",
      completionCandidates = NemesisNames.class,
      description = {
        "Nemeses or families of them, separated by commas, or all (all; with --run, a choice of kills, pauses, partitions and delays):",
        "${COMPLETION-CANDIDATES}."
      })
  private List<String> nemeses = List.of();

  @Option(
      names = "--workload",
      split = ",",
      paramLabel = "NAME",
      completionCandidates = WorkloadNames.class,
      description = {
        "Built-in workloads, separated by commas, or all, or none (all; with --run, none):",
        "${COMPLETION-CANDIDATES}."
      })
  private List<String> workloads = List.of();

  @Option(
      names = "--placement",
      paramLabel = "NAME",
      defaultValue = "mixed",
      description =
          "Placement of the SQL workloads' tables: ${COMPLETION-CANDIDATES} (${DEFAULT-VALUE}).")
  private Placement placement = Placement.MIXED;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Random seed for operations and faults.")
  private @Nullable Long seed;

  @Option(
      names = "--patience",
      paramLabel = "TIME",
      defaultValue = "60s",
      description =
          "How long the cluster may take to be available after a fault (${DEFAULT-VALUE}).")
  private Duration timeout = Duration.ZERO;

  @Option(
      names = "--calm",
      paramLabel = "TIME",
      defaultValue = "1s",
      description = "Time without a fault before each one (${DEFAULT-VALUE}).")
  private Duration calm = Duration.ZERO;

  @Option(
      names = "--without",
      split = ",",
      paramLabel = "NAME",
      completionCandidates = DefectNames.class,
      description = {
        "Safeguards to disable in this run: ${COMPLETION-CANDIDATES}.",
        "The run should detect the resulting violations."
      })
  private List<String> defects = List.of();

  @Option(names = "--backend", paramLabel = "NAME", description = "containers, netns or local.")
  private @Nullable String backend;

  @Option(
      names = "--disks",
      paramLabel = "NAME",
      description =
          "Gives each node its own disk (needs root): tmpfs, or ext4, xfs or btrfs, which "
              + "lose unsynced writes on a power cut.")
  private @Nullable String disks;

  @Option(
      names = "--log-entries",
      paramLabel = "N",
      description =
          "Approximate number of Raft log entries to retain; with 20, a node that was down "
              + "needs a snapshot.")
  private @Nullable Integer logEntries;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A node or router setting for all servers of that kind; repeatable.")
  private List<String> settings = List.of();

  @Option(
      names = "--image",
      paramLabel = "NAME",
      defaultValue = LocalSpec.IMAGE,
      description = "Container image, built from this version (${DEFAULT-VALUE}).")
  private String image = "";

  @Option(
      names = "--report",
      paramLabel = "DIR",
      description = "Where report, histories, logs and data go (data/chaos/<run>).")
  private @Nullable Path report;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Nodes, 3 at least (${DEFAULT-VALUE}).")
  private int nodes;

  @Option(
      names = "--routers",
      paramLabel = "N",
      defaultValue = "2",
      description = "Routers (${DEFAULT-VALUE}).")
  private int routers;

  @Option(
      names = "--shards",
      paramLabel = "N",
      defaultValue = "3",
      description = "Data shards (${DEFAULT-VALUE}).")
  private int shards;

  @Mixin private final GrowthOption growth = new GrowthOption();

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "3",
      description = "Clients of each workload (${DEFAULT-VALUE}).")
  private int clients;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "40",
      description =
          "Maximum operations per second for each workload; 0 for no limit "
              + "(${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      defaultValue = "table",
      description = "table or json (${DEFAULT-VALUE}).")
  private OutputFormat format = OutputFormat.TABLE;

  public ChaosCommand(Terminal terminal, Commands commands) {
    this.commands = commands;
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Application application = program.application();
    boolean runsProgram = application.has(Application.Phase.RUN);
    List<WorkloadKind> works = works(runsProgram);
    if (growth.isGiven() && (works.isEmpty() || !application.isEmpty())) {
      throw wrong("--grow-to needs built-in workloads, and takes no --setup, --run or --check");
    }
    if (faultDuration != null
        && (faultDuration.compareTo(FAULT_MIN) < 0 || faultDuration.compareTo(FAULT_MAX) > 0)) {
      throw wrong("--fault-duration must be 500ms to 1h");
    }
    Backend chosen = backend();
    List<NemesisKind> kinds =
        growth.isGiven() ? List.of(NemesisKind.SPLIT) : kinds(chosen, runsProgram);
    List<ServerId> added = growth.addedNodes(nodes);
    long number = seed == null ? Randomness.identity() >>> 16 : seed;
    RunSpec traffic = traffic(number);
    String id = Long.toString(SystemClock.INSTANCE.millis(), Character.MAX_RADIX);
    Path directory = empty(report == null ? Path.of("data", "chaos", id) : report);
    terminal
        .err()
        .printf(
            "%d nodes and %d routers (%s) in %s; %d s of %s; seed %d ...%n",
            nodes,
            routers,
            chosen.title(),
            directory,
            traffic.length().toSeconds(),
            String.join(", ", kinds.stream().map(NemesisKind::title).toList()),
            number);
    LocalCluster cluster = cluster(chosen, directory, kinds);
    ChaosReport result =
        new ChaosRun(
                ChaosSpec.of(traffic, works, kinds, 0, timeout, calm)
                    .withAddedNodes(added)
                    .withPlacement(placement)
                    .withFaultDuration(Optional.ofNullable(faultDuration))
                    .withApplication(application)
                    .withProgressChecks(added.isEmpty() && defects.isEmpty() && !works.isEmpty()),
                cluster,
                new LiveView(terminal, traffic.length(), !works.isEmpty()))
            .run(new HistoryChecker(Runtime.getRuntime().maxMemory() / 2));
    String again = RepeatCommand.of(spec.commandLine().getParseResult(), number, chosen);
    Path page =
        RunFiles.write(
            result.verification(), facts(chosen, result, again), result::addTo, directory);
    Files.writeString(directory.resolve("stalls.csv"), result.stalls().csv());
    new ChaosSummary(terminal, format).print(result, page, again, kinds);
    return Summary.exitCode(result.decision());
  }

  private Map<String, String> facts(Backend chosen, ChaosReport result, String again) {
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put(
        "cluster",
        "%d nodes, %d routers, %d shards, %s".formatted(nodes, routers, shards, chosen.title()));
    if (result.hasWorkloads()) {
      facts.put(
          "clients",
          "%d of each workload, at most %d operations a second".formatted(clients, rate));
      facts.put("placement", placement.toString());
    }
    if (!settings.isEmpty()) {
      facts.put("settings", String.join(" ", settings));
    }
    facts.putAll(result.splitFacts());
    facts.put("same faults again", again);
    if (!result.commands().isEmpty()) {
      facts.put("working directory", Path.of("").toAbsolutePath().toString());
    }
    return facts;
  }

  private LocalCluster cluster(Backend chosen, Path directory, List<NemesisKind> kinds) {
    int allNodes = nodes + growth.addedNodes(nodes).size();
    if (allNodes < 3 || routers < 1 || shards < 1) {
      throw wrong(
          "a cluster needs 3 nodes, a router and a shard at least: %d, %d, %d"
              .formatted(allNodes, routers, shards));
    }
    try {
      List<String> nodeFlags =
          new ArrayList<>(logEntries == null ? List.of() : LocalSpec.shortLogs(logEntries));
      nodeFlags.addAll(LocalSpec.flags(ServerId.Kind.NODE, settings));
      List<String> routerFlags = new ArrayList<>();
      kinds.forEach(kind -> routerFlags.addAll(kind.routerFlags()));
      routerFlags.addAll(LocalSpec.flags(ServerId.Kind.ROUTER, settings));
      return new LocalCluster(
          new LocalSpec(
              chosen,
              allNodes,
              routers,
              shards,
              directory,
              JvmLaunch.ofThisProcess(),
              image,
              nodeFlags,
              routerFlags,
              disks(kinds),
              defects()),
          commands,
          nodes);
    } catch (IllegalArgumentException e) {
      throw wrong(String.valueOf(e.getMessage()));
    }
  }

  private Optional<FileSystem> disks(List<NemesisKind> kinds) {
    if (disks == null) {
      return Optional.of(FileSystem.TMPFS)
          .filter(_ -> kinds.stream().anyMatch(NemesisKind::needsDisks));
    }
    FileSystem type =
        FileSystem.named(disks)
            .orElseThrow(() ->
                wrong(
                    "--disks: no %s; there are %s"
                        .formatted(disks, String.join(", ", FileSystem.titles()))));
    Optional<String> obstacle = type.obstacle();
    if (obstacle.isPresent()) {
      throw wrong("--disks: " + obstacle.get());
    }
    return Optional.of(type);
  }

  private Set<InjectedDefect> defects() {
    Set<InjectedDefect> found = EnumSet.noneOf(InjectedDefect.class);
    for (String name : defects) {
      found.add(
          InjectedDefect.named(name)
              .orElseThrow(() ->
                  wrong(
                      "--without: no %s; there are %s"
                          .formatted(name, String.join(", ", InjectedDefect.titles())))));
    }
    return found;
  }

  private Backend backend() {
    if (backend == null) {
      return Backend.NETNS
          .obstacle()
          .map(reason -> {
            terminal.err().println("Using the backend local: " + reason);
            return Backend.LOCAL;
          })
          .orElse(Backend.NETNS);
    }
    return Backend.named(backend)
        .orElseThrow(() ->
            wrong(
                "--backend: no %s; there are %s"
                    .formatted(backend, String.join(", ", Backend.titles()))));
  }

  /// Returns the selected nemeses. `all` and family names expand to the nemeses that this cluster
  /// supports.
  private List<NemesisKind> kinds(Backend chosen, boolean runsProgram) {
    if (nemeses.isEmpty() && runsProgram) {
      return NemesisKind.EVERYDAY;
    }
    Set<NemesisKind> kinds = new LinkedHashSet<>();
    for (String name : nemeses.isEmpty() ? List.of(ALL) : nemeses) {
      Set<NemesisKind> named =
          NemesisKind.named(name)
              .orElseThrow(() ->
                  wrong(
                      "--nemesis: no %s; there are all, %s"
                          .formatted(name, String.join(", ", NemesisKind.names()))));
      Map<String, List<String>> without = new LinkedHashMap<>();
      for (NemesisKind kind : named) {
        obstacle(kind, chosen)
            .ifPresentOrElse(
                reason -> without.computeIfAbsent(reason, _ -> new ArrayList<>()).add(kind.title()),
                () -> kinds.add(kind));
      }
      without.forEach((reason, titles) -> {
        if (titles.size() == named.size()) {
          throw wrong("--nemesis: no " + name + ": " + reason);
        }
        terminal.err().println("Without " + String.join(", ", titles) + ": " + reason);
      });
    }
    return new ArrayList<>(kinds);
  }

  /// Returns why this cluster does not support a nemesis; empty if it does.
  private Optional<String> obstacle(NemesisKind kind, Backend chosen) {
    if (nodes < kind.nodesMin()) {
      return Optional.of("that needs " + kind.nodesMin() + " nodes");
    }
    if (kind.needsPacketLoss() && !chosen.losesPackets()) {
      return Optional.of("that needs the backend containers or netns");
    }
    if (kind.needsProc() && !System.getProperty("os.name").equals("Linux")) {
      return Optional.of("that needs Linux");
    }
    return kind.needsDisks() && disks == null ? FileSystem.TMPFS.obstacle() : Optional.empty();
  }

  private List<WorkloadKind> works(boolean runsProgram) {
    if (workloads.isEmpty() ? runsProgram : workloads.equals(List.of(NONE))) {
      return List.of();
    }
    Set<WorkloadKind> works = new LinkedHashSet<>();
    for (String name : workloads.isEmpty() ? List.of(ALL) : workloads) {
      if (name.equals(ALL)) {
        works.addAll(List.of(WorkloadKind.values()));
      } else {
        works.add(
            WorkloadKind.named(name)
                .orElseThrow(() ->
                    wrong(
                        "--workload: no %s; there are %s and all, or none alone"
                            .formatted(name, String.join(", ", WorkloadKind.titles())))));
      }
    }
    return List.copyOf(works);
  }

  /// Requires an empty directory, because the servers would treat the files of an earlier run as
  /// their data.
  private Path empty(Path directory) throws IOException {
    Path full = directory.toAbsolutePath().normalize();
    if (!StrictFiles.list(full).isEmpty()) {
      throw wrong("--report: there are files in " + full + "; name another directory");
    }
    return full;
  }

  private RunSpec traffic(long number) {
    try {
      Duration length =
          time.chars().allMatch(Character::isDigit) && !time.isEmpty()
              ? Duration.ofSeconds(Long.parseLong(time))
              : DurationText.parse(time);
      return new RunSpec(number, growth.timeLimit(length), clients, rate, OPERATIONS_MAX, TIMEOUT);
    } catch (IllegalArgumentException e) {
      throw wrong(String.valueOf(e.getMessage()));
    }
  }

  private ParameterException wrong(String message) {
    return new ParameterException(spec.commandLine(), message);
  }
}
