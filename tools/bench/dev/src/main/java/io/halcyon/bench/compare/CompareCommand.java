package io.halcyon.bench.compare;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.load.ProcessUsage;
import io.halcyon.bench.report.OutputFormat;
import io.halcyon.chaos.cluster.Backend;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `compare`: starts a cluster of each build, and runs a {@link Comparison} on them.
@Command(
    name = "compare",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    header = "Compares the servers' CPU time per operation of two builds.",
    description = {
      "Starts a temporary cluster of each build, loads the same data, warms both up, and gives them the same operations at the same rate in short alternating rounds. Needs Linux.",
      "",
      "CPU time excludes the JIT compiler and what an idle cluster uses. The ratio is the median over the rounds. If the compiler's share is more than a few percent, the servers were not warm yet.",
      "",
      "Exit codes: 0 no ratio exceeds --max-ratio; 1 an operation or a server failed; 3 a ratio exceeds it."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  tools/bench/run compare --baseline /opt/halcyon/bin/halcyon",
      "  tools/bench/run compare --baseline ../old/halcyon --workloads put,update \\",
      "      --nodes 1 --jvm=-XX:TieredStopAtLevel=1 --warm-up 5"
    })
public final class CompareCommand implements Callable<Integer> {
  private static final int EXIT_RATIO_EXCEEDED = 3;
  private static final List<String> JVM_FLAGS =
      List.of("-Xmx1g", ProcessUsage.KEEP_COMPILER_THREADS);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--baseline",
      required = true,
      paramLabel = "FILE",
      description = "The halcyon script of the build to compare with.")
  private Path baseline = Path.of("");

  @Option(
      names = "--candidate",
      defaultValue = "${sys:halcyon.launcher}",
      paramLabel = "FILE",
      description = "The halcyon script of the build to judge; by default that of this checkout.")
  private @Nullable Path candidate;

  @Option(
      names = "--workloads",
      split = ",",
      paramLabel = "NAME",
      description =
          "Any of put and get (key-value), and point, index, update, increment, insert, transfer and scan (SQL); by default all, or none with --script.")
  private List<String> workloadNames = List.of();

  @Option(
      names = "--script",
      paramLabel = "FILE",
      description =
          "A further workload: SQL statements, and pgbench's \\set NAME random(MIN, MAX); repeatable.")
  private List<Path> scripts = List.of();

  @Option(
      names = "--setup",
      paramLabel = "FILE",
      description =
          "Creates the tables of --script; without it, scripts get those of the built-in workloads.")
  private @Nullable Path setup;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Nodes of each cluster (${DEFAULT-VALUE}).")
  private int nodes = 3;

  @Option(
      names = "--shards",
      paramLabel = "N",
      description = "Data shards of each cluster (${DEFAULT-VALUE}).")
  private int shards = 3;

  @Option(
      names = "--clients",
      paramLabel = "N",
      description = "Operations in flight at most (${DEFAULT-VALUE}).")
  private int clients = 32;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Measured rounds of each workload (${DEFAULT-VALUE}).")
  private int rounds = 8;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      description = "Load on each build in a round (${DEFAULT-VALUE}).")
  private double seconds = 2;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "Warm-up of each workload (${DEFAULT-VALUE}).")
  private double warmUpSeconds = 20;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "Operations per second, or 0 for closed loops; by default half the peak rate of the slower build.")
  private @Nullable Double rate;

  @Option(
      names = "--concurrent",
      description = "Load both builds at once instead of in turn; steadier on a shared machine.")
  private boolean concurrent;

  @Option(
      names = "--max-ratio",
      paramLabel = "RATIO",
      description =
          "Highest acceptable ratio of CPU time, candidate to baseline (${DEFAULT-VALUE}).")
  private double ratioMax = 1.10;

  @Option(
      names = "--jvm",
      paramLabel = "FLAG",
      description = "A JVM flag for all servers; repeatable.")
  private List<String> jvmFlags = List.of();

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A node or router setting for both builds; repeatable.")
  private List<String> settings = List.of();

  @Option(
      names = "--baseline-set",
      paramLabel = "KEY=VALUE",
      description = "A setting for the baseline only; repeatable.")
  private List<String> baselineSettings = List.of();

  @Option(
      names = "--candidate-set",
      paramLabel = "KEY=VALUE",
      description = "A setting for the candidate only; repeatable.")
  private List<String> candidateSettings = List.of();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      description = "table or json (${DEFAULT-VALUE}).")
  private OutputFormat output = OutputFormat.TABLE;

  @Option(
      names = "--work",
      paramLabel = "DIR",
      description =
          "Where a directory for data and logs is created; by default the temporary directory.")
  private Path work = Path.of(System.getProperty("java.io.tmpdir"));

  @Override
  public Integer call() throws IOException, InterruptedException, SQLException {
    Comparison.Plan plan = plan();
    List<ComparedWorkload> workloads = workloads();
    List<SqlScript> tables = setupScripts(workloads);
    Path baselineScript = launcher("--baseline", baseline);
    Path candidateScript = launcher("--candidate", candidate);
    require(ProcessUsage.hasThreadTimes(), "CPU time per thread needs Linux's /proc");

    Path directory =
        Files.createTempDirectory(Files.createDirectories(work), "compare-").toAbsolutePath();
    progress("Server logs are in " + directory);
    var report = new ComparisonReport(spec.commandLine().getOut(), output, ratioMax);
    try (LocalBuild first = build("baseline", baselineScript, baselineSettings, directory);
        LocalBuild second = build("candidate", candidateScript, candidateSettings, directory)) {
      progress("Starting and loading " + baselineScript + " and " + candidateScript);
      Pair<LocalBuild> builds =
          Schedule.CONCURRENT.run(
              0, new Pair<>(first, second), build -> build.start(workloads, tables));
      new Comparison(builds, plan, this::progress).run(workloads, report::add);
    }
    return report.exceeded() ? EXIT_RATIO_EXCEEDED : 0;
  }

  private Comparison.Plan plan() {
    require(
        nodes >= 1 && shards >= 1 && clients >= 1 && rounds >= 1,
        "--nodes, --shards, --clients and --rounds must be at least 1");
    require(seconds >= 0.1, "--seconds must be at least 0.1");
    require(ratioMax > 0, "--max-ratio must be positive");
    require(
        warmUpSeconds >= 0 && (rate == null || rate >= 0),
        "--warm-up and --rate must not be negative");
    return new Comparison.Plan(
        concurrent ? Schedule.CONCURRENT : Schedule.ALTERNATING,
        Duration.ofMillis(Math.round(warmUpSeconds * 1000)),
        rounds,
        Duration.ofMillis(Math.round(seconds * 1000)),
        rate == null ? OptionalDouble.empty() : OptionalDouble.of(rate));
  }

  private List<ComparedWorkload> workloads() {
    List<ComparedWorkload> workloads = new ArrayList<>();
    boolean all = workloadNames.isEmpty() && scripts.isEmpty();
    for (String name : all ? ComparedWorkload.BUILT_IN : workloadNames) {
      try {
        workloads.add(ComparedWorkload.builtIn(name, clients));
      } catch (IllegalArgumentException e) {
        throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
      }
    }
    for (Path file : scripts) {
      workloads.add(
          new ComparedWorkload.Sql(String.valueOf(file.getFileName()), clients, read(file)));
    }
    return workloads;
  }

  private List<SqlScript> setupScripts(List<ComparedWorkload> workloads) {
    long sqlWorkloads = workloads.stream().filter(ComparedWorkload.Sql.class::isInstance).count();
    long withOwnTables = setup == null ? 0 : scripts.size();
    List<SqlScript> tables = new ArrayList<>();
    if (sqlWorkloads > withOwnTables) {
      tables.add(SqlScript.builtIn("schema"));
    }
    if (setup != null) {
      tables.add(read(setup));
    }
    return tables;
  }

  private SqlScript read(Path file) {
    try {
      return SqlScript.parse(Files.readString(file));
    } catch (IOException e) {
      throw new ParameterException(spec.commandLine(), "cannot read " + file, e);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), file + ": " + e.getMessage(), e);
    }
  }

  private Path launcher(String option, @Nullable Path script) {
    require(script != null, option + " is missing");
    return Cluster.launcher(spec, option, Objects.requireNonNull(script));
  }

  private LocalBuild build(String name, Path script, List<String> ownSettings, Path directory) {
    List<String> flags = Stream.concat(JVM_FLAGS.stream(), jvmFlags.stream()).toList();
    List<String> chosen = Stream.concat(settings.stream(), ownSettings.stream()).toList();
    var profile =
        new Cluster.Profile(
            Backend.LOCAL, shards, Cluster.withFixedLayout(script, chosen), _ -> flags);
    return new LocalBuild(name, new Cluster(nodes, profile, script, directory.resolve(name)));
  }

  private void progress(String message) {
    PrintWriter err = spec.commandLine().getErr();
    err.println(message);
    err.flush();
  }

  private void require(boolean valid, String message) {
    if (!valid) {
      throw new ParameterException(spec.commandLine(), message);
    }
  }
}
