package io.halcyon.cli.verify;

import io.halcyon.checker.report.Fault;
import io.halcyon.cli.output.OutputFormat;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.verify.run.OperationStats;
import io.halcyon.verify.run.Verification;
import io.halcyon.verify.run.VerificationPage;
import io.halcyon.verify.run.WorkloadReport;
import io.halcyon.verify.workload.Decision;
import io.halcyon.verify.workload.Finding;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Prints the results of a run.
public final class Summary {
  /// The maximum number of lines printed of an anomaly's explanation. The report has the full text.
  private static final int LINES_MAX = 40;

  private final Terminal terminal;
  private final OutputFormat format;

  public Summary(Terminal terminal, OutputFormat format) {
    this.terminal = terminal;
    this.format = format;
  }

  /// Returns the process's exit code: 0 valid, 1 anomalies, 3 unknown.
  public static int exitCode(Decision decision) {
    return switch (decision) {
      case VALID -> 0;
      case ANOMALIES -> 1;
      case UNKNOWN -> 3;
    };
  }

  /// @param facts shown in addition, as text
  public void print(Verification run, Map<String, String> facts) {
    print(run, run.decision(), facts);
  }

  /// @param verdict of the whole run, which may have more checks than its workloads
  public void print(Verification run, Decision verdict, Map<String, String> facts) {
    switch (format) {
      case JSON -> json(run, verdict, facts);
      case TABLE -> {
        if (run.workloads().isEmpty()) {
          faults(run.faults());
        } else {
          table(run);
        }
        facts.forEach((name, value) -> terminal.out().println(name + ": " + value));
      }
    }
    terminal.flush();
  }

  private void table(Verification run) {
    Printer printer = new Printer(terminal, format);
    for (WorkloadReport each : run.workloads()) {
      OperationStats stats = each.stats();
      printer.row(
          Row.of("workload", each.kind().title())
              .with("verdict", each.decision().word())
              .with("ok", "%,d".formatted(stats.ok()))
              .with("failed", "%,d".formatted(stats.failed()))
              .with("ambiguous", "%,d".formatted(stats.ambiguous()))
              .with("median", VerificationPage.show(stats, stats.median()))
              .with("p99", VerificationPage.show(stats, stats.p99()))
              .with("longest gap", VerificationPage.show(stats, stats.longestGap())));
    }
    printer.end();
    for (WorkloadReport each : run.workloads()) {
      if (each.decision() != Decision.VALID) {
        terminal.out().println();
        terminal.out().println(each.kind().title() + ": " + each.headline());
        each.gaps().stream().skip(1).forEach(gap -> terminal.out().println("  " + gap));
        each.findings().stream()
            .filter(finding -> finding.decision() == Decision.ANOMALIES)
            .forEach(this::explain);
      }
      each.notes().forEach(note -> terminal.out().println(each.kind().title() + ": " + note));
    }
    terminal.out().println();
    faults(run.faults());
    terminal
        .out()
        .printf(
            "%s: %,d operations (%,d ok, %,d failed, %,d ambiguous) in %s, seed %d%n",
            run.decision().word(),
            run.sum(OperationStats::operations),
            run.sum(OperationStats::ok),
            run.sum(OperationStats::failed),
            run.sum(OperationStats::ambiguous),
            VerificationPage.show(run.length()),
            run.seed());
  }

  private void explain(Finding finding) {
    List<String> lines = finding.explanation().lines().toList();
    lines.stream().limit(LINES_MAX).forEach(line -> terminal.out().println("  " + line));
    if (lines.size() > LINES_MAX) {
      terminal.out().println("  ... and " + (lines.size() - LINES_MAX) + " lines more");
    }
  }

  private void faults(List<Fault> faults) {
    if (faults.isEmpty()) {
      return;
    }
    Map<String, Integer> counts = new LinkedHashMap<>();
    faults.forEach(fault -> counts.merge(fault.name(), 1, Integer::sum));
    List<String> texts =
        counts.entrySet().stream()
            .map(each ->
                each.getKey() + (each.getValue() == 1 ? "" : " (" + each.getValue() + " times)"))
            .toList();
    terminal.out().println("faults: " + faults.size() + ": " + String.join("; ", texts));
  }

  private void json(Verification run, Decision verdict, Map<String, String> facts) {
    Row row =
        Row.of("verdict", verdict.word())
            .with("seed", run.seed())
            .with("millis", run.length().toMillis())
            .with("operations", run.sum(OperationStats::operations))
            .with("ok", run.sum(OperationStats::ok))
            .with("failed", run.sum(OperationStats::failed))
            .with("ambiguous", run.sum(OperationStats::ambiguous))
            .with("longestGapMillis", run.longestGap().toMillis())
            .with("workloads", run.workloads().stream().map(Summary::workload).toList())
            .with("faults", run.faults().stream().map(Summary::fault).toList());
    facts.forEach(row::with);
    new Printer(terminal, format).single(row, "");
  }

  private static Row workload(WorkloadReport report) {
    OperationStats stats = report.stats();
    return Row.of("workload", report.kind().title())
        .with("verdict", report.decision().word())
        .with("headline", report.headline())
        .with("ok", stats.ok())
        .with("failed", stats.failed())
        .with("ambiguous", stats.ambiguous())
        .with("medianMicros", micros(stats.median()))
        .with("p99Micros", micros(stats.p99()))
        .with("slowestMicros", micros(stats.slowest()))
        .with("longestGapMillis", stats.longestGap().toMillis());
  }

  private static Row fault(Fault fault) {
    boolean open = fault.toNanos() == Long.MAX_VALUE;
    return Row.of("name", fault.name())
        .with("fromMillis", fault.fromNanos() / 1_000_000)
        .with("toMillis", open ? null : fault.toNanos() / 1_000_000);
  }

  private static long micros(Duration time) {
    return time.toNanos() / 1_000;
  }
}
