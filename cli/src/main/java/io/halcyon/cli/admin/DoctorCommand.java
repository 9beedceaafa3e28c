package io.halcyon.cli.admin;

import io.halcyon.cli.output.OutputFormat;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.router.admin.Checkup;
import io.halcyon.router.admin.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Looks at a cluster, names what is wrong and says what to do.
@Command(
    name = "doctor",
    header = "Checks the cluster's health and suggests a fix for each problem.",
    description = {
      "Exit code 0 if nothing is urgent, 1 if a problem is critical or one more failure"
          + " could cause an outage or data loss."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon doctor",
      "  halcyon doctor -o json | jq -r 'select(.severity == \"critical\").where'"
    })
public final class DoctorCommand implements Callable<Integer> {
  @Mixin private final AdminOptions options = new AdminOptions();
  private final Terminal terminal;

  public DoctorCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() {
    List<Finding> findings;
    try (var admin = options.connect()) {
      findings = new ArrayList<>(Checkup.of(admin.clusterWithRouters()));
    }
    // SQL would wait for a shard that has no leader.
    if (findings.stream().noneMatch(each -> each.severity() == Finding.Severity.CRITICAL)) {
      try (var client = options.connectAsClient()) {
        findings.addAll(BlockedSessions.of(client));
        findings.addAll(IndexFindings.of(client));
      }
    }
    if (options.format() == OutputFormat.JSON) {
      findings.forEach(finding -> terminal.data().println(Printer.json(row(finding))));
    } else {
      print(findings);
    }
    terminal.flush();
    return findings.stream().anyMatch(each -> each.severity() != Finding.Severity.NOTICE) ? 1 : 0;
  }

  private static Row row(Finding finding) {
    return Row.of("severity", finding.severity().name().toLowerCase(Locale.ROOT))
        .with("where", finding.where())
        .with("what", finding.what())
        .with("advice", finding.advice());
  }

  private void print(List<Finding> findings) {
    if (findings.isEmpty()) {
      terminal
          .out()
          .println("All is well: every node serves, every shard has its leader and all replicas.");
    }
    for (Finding finding : findings) {
      terminal
          .out()
          .printf(
              "%-8s  %s: %s%n          %s%n",
              finding.severity().name().toLowerCase(Locale.ROOT),
              finding.where(),
              finding.what(),
              finding.advice());
    }
  }
}
