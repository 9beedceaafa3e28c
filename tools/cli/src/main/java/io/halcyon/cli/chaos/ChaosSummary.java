package io.halcyon.cli.chaos;

import io.halcyon.chaos.application.CommandResult;
import io.halcyon.chaos.nemesis.NemesisKind;
import io.halcyon.chaos.probe.ShardStalls;
import io.halcyon.chaos.run.ChaosReport;
import io.halcyon.chaos.run.StallTable;
import io.halcyon.cli.output.OutputFormat;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.cli.verify.Summary;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Prints the results of a chaos run.
record ChaosSummary(Terminal terminal, OutputFormat format) {
  void print(ChaosReport result, Path page, String again, List<NemesisKind> kinds) {
    Map<String, String> facts = new LinkedHashMap<>();
    if (result.hasWorkloads()) {
      facts.put("ambiguous", String.format(Locale.ROOT, "%.2f %%", result.ambiguousPercent()));
    }
    facts.put("affected", result.stalls().summary(ShardStalls::affected));
    facts.put("unaffected", result.stalls().summary(ShardStalls::unaffected));
    facts.putAll(result.splitFacts());
    facts.putAll(result.progressFacts());
    facts.put("replicas", result.replicas().summary());
    for (CommandResult command : result.commands()) {
      facts.put(command.phase().option().substring(2), command.ending());
    }
    facts.put("result", result.decision().word() + ": " + result.conclusion());
    if (!result.problems().isEmpty()) {
      facts.put("problems", String.join("; ", result.problems()));
    }
    List<String> missed = result.missed(kinds);
    if (!missed.isEmpty()) {
      facts.put("not reached", String.join(", ", missed));
    }
    facts.put("report", page.toString());
    facts.put("again", again);
    if (format == OutputFormat.TABLE) {
      table(StallTable.COLUMNS, result.stalls().rows());
      table(ChaosReport.COLUMNS, result.byKind().stream().map(ChaosReport.OfKind::cells).toList());
      result.commands().stream().filter(CommandResult::hasFailed).forEach(this::failure);
    }
    new Summary(terminal, format).print(result.verification(), result.decision(), facts);
  }

  private void failure(CommandResult command) {
    List<String> lines = command.output().lastLines();
    terminal
        .out()
        .println(command.describe() + (lines.isEmpty() ? "" : "; the end of its output:"));
    lines.forEach(line -> terminal.out().println("  " + line));
    terminal.out().println();
  }

  private void table(List<String> columns, List<List<String>> rows) {
    Printer printer = new Printer(terminal, format);
    for (List<String> cells : rows) {
      Row row = Row.of(columns.getFirst(), cells.getFirst());
      for (int i = 1; i < cells.size(); i++) {
        row = row.with(columns.get(i), cells.get(i));
      }
      printer.row(row);
    }
    printer.end();
    terminal.out().println();
  }
}
