package io.halcyon.chaos.run;

import io.halcyon.chaos.application.CommandResult;
import io.halcyon.chaos.nemesis.NemesisKind;
import io.halcyon.chaos.nemesis.SplitKills;
import io.halcyon.chaos.probe.Outage;
import io.halcyon.chaos.probe.Sample;
import io.halcyon.chaos.progress.ProgressReport;
import io.halcyon.checker.report.HtmlReport;
import io.halcyon.checker.report.Latencies;
import io.halcyon.verify.run.OperationStats;
import io.halcyon.verify.run.Verification;
import io.halcyon.verify.workload.Decision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The result of a run.
///
/// @param verification the checkers' verdicts on the workloads
/// @param outages the outage of each fault
/// @param samples of the probe
/// @param replicas whether the replicas were equal at the end; a difference is also listed in
///   `problems`
/// @param growth a description of how the cluster grew; empty unless nodes were added
/// @param bootstrapKills a description of each kill while the cluster was bootstrapped
/// @param effects a description of each fault that measures its effect
/// @param progress empty if it was not checked; its failures are also listed in `problems`
/// @param commands the user's commands that ran
/// @param problems failures that no checker detects: a cluster that did not recover, an unexpected
///   process exit, or an error in a log
public record ChaosReport(
    Verification verification,
    List<Outage> outages,
    List<Sample> samples,
    ReplicaCheck replicas,
    SplitKills.Count splitKills,
    Optional<String> growth,
    List<String> bootstrapKills,
    List<String> effects,
    Optional<ProgressReport> progress,
    List<CommandResult> commands,
    List<String> problems) {
  public ChaosReport {
    outages = List.copyOf(outages);
    samples = List.copyOf(samples);
    bootstrapKills = List.copyOf(bootstrapKills);
    effects = List.copyOf(effects);
    commands = List.copyOf(commands);
    problems = List.copyOf(problems);
  }

  /// Returns the overall verdict. Any problem counts as an anomaly.
  public Decision decision() {
    if (!problems.isEmpty()) {
      return Decision.ANOMALIES;
    }
    Decision builtIn = hasWorkloads() ? verification.decision() : Decision.VALID;
    return commands.stream()
        .map(CommandResult::decision)
        .reduce(builtIn.and(isUntested() ? Decision.UNKNOWN : Decision.VALID), Decision::and);
  }

  public boolean hasWorkloads() {
    return !verification.workloads().isEmpty();
  }

  /// Without a fault, only the built-in workloads by themselves check anything.
  private boolean isUntested() {
    return outages.isEmpty() && !(hasWorkloads() && commands.isEmpty());
  }

  /// Returns the verdict in a sentence, with its first reason.
  public String conclusion() {
    if (!problems.isEmpty()) {
      return "the cluster had a problem: " + problems.getFirst();
    }
    Decision overall = decision();
    if (overall == Decision.VALID) {
      String count = outages.size() == 1 ? "1 fault" : outages.size() + " faults";
      return "the cluster recovered from " + count + ", and every check passed";
    }
    boolean setupFailed =
        overall == Decision.UNKNOWN && commands.stream().anyMatch(CommandResult::hasFailed);
    if (hasWorkloads() && verification.decision() == overall && !setupFailed) {
      return overall == Decision.ANOMALIES
          ? "a built-in workload saw a guarantee violated"
          : "a built-in workload could not be checked";
    }
    return commands.stream()
        .filter(command -> command.decision() == overall)
        .map(CommandResult::describe)
        .findFirst()
        .orElse("the run ended before its first fault; raise --time");
  }

  /// Returns the report's facts about growth and splits, by name.
  public Map<String, String> splitFacts() {
    Map<String, String> facts = new LinkedHashMap<>();
    growth.ifPresent(summary -> facts.put("growth", summary));
    if (growth.isPresent() || splitKills.attempted() > 0) {
      facts.put(
          "split kills",
          "%d during a split, %d just after one"
              .formatted(splitKills.during(), splitKills.attempted() - splitKills.during()));
    }
    return facts;
  }

  /// Returns the report's facts about the bootstrap, progress and recovery, by name.
  public Map<String, String> progressFacts() {
    Map<String, String> facts = new LinkedHashMap<>();
    if (!bootstrapKills.isEmpty()) {
      facts.put("bootstrap", String.join("; ", bootstrapKills));
    }
    progress.ifPresent(report -> facts.putAll(report.facts()));
    return facts;
  }

  /// The outages of one kind of fault.
  ///
  /// @param writes the longest time from a heal until all writes succeeded again; empty if they did
  ///   not recover after some fault
  /// @param reads the same for reads
  /// @param throughputPercent the workloads' throughput during these faults, relative to the time
  ///   without faults; -1 without workloads
  /// @param failures of the probe's calls, by kind
  public record OfKind(
      String kind,
      int count,
      Optional<Duration> writes,
      Optional<Duration> reads,
      Duration longestWriteGap,
      Duration longestReadGap,
      long throughputPercent,
      Map<String, Long> failures) {
    static OfKind of(String kind, List<Outage> outages, long throughputPercent) {
      Map<String, Long> failures = new TreeMap<>();
      outages.forEach(
          each -> each.failures().forEach((name, count) -> failures.merge(name, count, Long::sum)));
      return new OfKind(
          kind,
          outages.size(),
          worst(outages.stream().map(Outage::writes).toList()),
          worst(outages.stream().map(Outage::reads).toList()),
          outages.stream().map(Outage::longestWriteGap).max(Duration::compareTo).orElseThrow(),
          outages.stream().map(Outage::longestReadGap).max(Duration::compareTo).orElseThrow(),
          throughputPercent,
          failures);
    }

    private static Optional<Duration> worst(List<Optional<Duration>> times) {
      return times.stream().anyMatch(Optional::isEmpty)
          ? Optional.empty()
          : times.stream().flatMap(Optional::stream).max(Duration::compareTo);
    }

    /// Returns the row of a table: kind, count, recovery of writes and reads, longest gaps,
    /// throughput, failures.
    public List<String> cells() {
      return List.of(
          kind,
          Integer.toString(count),
          show(writes),
          show(reads),
          show(Optional.of(longestWriteGap)),
          show(Optional.of(longestReadGap)),
          throughputPercent < 0 ? "-" : throughputPercent + " %",
          words(failures));
    }
  }

  /// The columns of {@link OfKind#cells}.
  public static final List<String> COLUMNS =
      List.of(
          "fault",
          "count",
          "writes after heal",
          "reads after heal",
          "write gap",
          "read gap",
          "throughput",
          "failed probe calls");

  /// Returns the worst outage figures of each kind of fault, in order of first occurrence.
  public List<OfKind> byKind() {
    Map<String, List<Outage>> byKind = new LinkedHashMap<>();
    outages.forEach(each -> byKind.computeIfAbsent(each.kind(), _ -> new ArrayList<>()).add(each));
    Throughput throughput = Throughput.of(verification.workloads());
    return byKind.entrySet().stream()
        .map(
            each -> OfKind.of(each.getKey(), each.getValue(), percent(throughput, each.getValue())))
        .toList();
  }

  /// Returns the names of the requested kinds of fault that were not injected before the run ended.
  public List<String> missed(List<NemesisKind> wanted) {
    return wanted.stream()
        .filter(NemesisKind::recurs)
        .map(NemesisKind::title)
        .filter(kind -> outages.stream().noneMatch(outage -> outage.kind().equals(kind)))
        .toList();
  }

  private long percent(Throughput throughput, List<Outage> some) {
    if (!hasWorkloads()) {
      return -1;
    }
    return throughput.percent(
        some.stream().map(Outage::fault).toList(), outages.stream().map(Outage::fault).toList());
  }

  /// Returns which share of the workloads' operations is ambiguous, in percent.
  public double ambiguousPercent() {
    long all = verification.sum(OperationStats::operations);
    return all == 0 ? 0 : 100.0 * verification.sum(OperationStats::ambiguous) / all;
  }

  /// Adds the chaos-specific sections to the workloads' report.
  public void addTo(HtmlReport page) {
    RunTimeline timeline = new RunTimeline(verification.faults(), samples, commands);
    page.title("Halcyon chaos run").conclusion(conclusion()).activity(timeline.activity());
    if (!problems.isEmpty()) {
      page.problem(
          "Cluster", "Halcyon or this machine misbehaved; see the servers' logs", problems);
    }
    if (isUntested()) {
      page.undecided("Faults", "none was injected", List.of());
    }
    for (CommandResult each : commands) {
      page.command(
          "Your " + each.phase().option() + " command",
          each.decision().word(),
          each.ending(),
          each.command(),
          each.output().lastLines());
    }
    page.events(
        "Timeline",
        "Rows during a fault are shaded. A probe writes and reads every shard through every router four times a second; a stall means that some of its calls had no success for a second or more.",
        timeline.events());
    if (replicas.equal()) {
      page.remark(
          "Replicas",
          replicas.summary(),
          List.of("After the last fault, the copies of each shard held the same data."));
    }
    progress.ifPresent(report -> report.addTo(page));
    if (!bootstrapKills.isEmpty()) {
      page.remark("Bootstrap", "the cluster formed despite these kills", bootstrapKills);
    }
    if (!effects.isEmpty()) {
      page.remark("Effects", "as measured during the faults", effects);
    }
    page.table(
        "Availability",
        "The probe's latency, and the worst figures of each kind of fault. \"After heal\" is the time from a fault's end until every call succeeded again. A gap is the longest time without a success on one key.",
        new Latencies(List.of(lane("writes", true), lane("reads", false))),
        COLUMNS,
        byKind().stream().map(OfKind::cells).toList());
    Throughput throughput = Throughput.of(verification.workloads());
    List<List<String>> rows = new ArrayList<>();
    for (Outage each : outages) {
      List<String> row = new ArrayList<>();
      row.add(String.format(Locale.ROOT, "%.1f s", each.fault().fromNanos() / 1e9));
      row.add(each.fault().name());
      row.addAll(
          OfKind.of(each.kind(), List.of(each), percent(throughput, List.of(each)))
              .cells()
              .subList(2, COLUMNS.size()));
      rows.add(row);
    }
    List<String> columns = new ArrayList<>(List.of("at", "fault"));
    columns.addAll(COLUMNS.subList(2, COLUMNS.size()));
    page.table("Cost of each fault", "The same figures for each fault.", columns, rows);
    page.table(
        "Affected and unaffected shards",
        "A fault affects the shards whose leader or quorum it hits. The others should hardly stall.",
        StallTable.COLUMNS,
        stalls().rows());
  }

  public StallTable stalls() {
    return new StallTable(outages);
  }

  private Latencies.Lane lane(String name, boolean write) {
    return new Latencies.Lane(
        name,
        samples.stream()
            .filter(each -> each.write() == write)
            .map(each ->
                new Latencies.Point(each.fromNanos(), each.toNanos() - each.fromNanos(), each.ok()))
            .toList());
  }

  private static String show(Optional<Duration> time) {
    return time.map(each -> String.format(Locale.ROOT, "%.2f s", each.toMillis() / 1e3))
        .orElse("never");
  }

  private static String words(Map<String, Long> failures) {
    return failures.entrySet().stream()
        .map(each -> each.getKey() + " " + each.getValue())
        .sorted()
        .collect(Collectors.joining(", "));
  }
}
