package io.halcyon.cli.migrate;

import io.halcyon.cli.migrate.check.Finding;
import io.halcyon.cli.migrate.check.MigrationCheck;
import io.halcyon.cli.migrate.check.TrialCluster;
import io.halcyon.cli.output.ControlCharacters;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "check",
    header = "Lists what stands in the way of a migration, with remedies, and changes nothing.",
    description = "Exit code 1 if there is an error, which start refuses; warnings do not count.")
final class CheckCommand implements Callable<Integer> {
  @Mixin private final MigrationOptions options = new MigrationOptions();
  @Mixin private final SchemaOptions schema = new SchemaOptions();
  private final Terminal terminal;
  private final TrialCluster.Factory trials;

  CheckCommand(Terminal terminal, TrialCluster.Factory trials) {
    this.terminal = terminal;
    this.trials = trials;
  }

  @Override
  public Integer call() {
    try (StepReport report = new StepReport(terminal)) {
      MigrationCheck check =
          MigrationCheck.run(options.addresses(), schema.choices(), trials, report);
      Printer printer = options.printer(terminal);
      print(check, printer);
      if (!check.blocks() && !printer.isJson()) {
        terminal.out().println("Ready for halcyon migrate start.");
      }
      return check.blocks() ? 1 : 0;
    }
  }

  static void print(MigrationCheck check, Printer printer) {
    for (Finding finding : check.findings()) {
      String severity = finding.blocking() ? "error" : "warning";
      printer.single(
          Row.of("severity", severity)
              .with("object", finding.object())
              .with("problem", finding.problem())
              .with("remedy", finding.remedy()),
          "%-7s  %s%n         %s"
              .formatted(
                  severity,
                  ControlCharacters.oneLine(finding.object() + ": " + finding.problem()),
                  ControlCharacters.oneLine(finding.remedy())));
    }
  }
}
