package io.halcyon.cli.admin;

import io.halcyon.cli.output.ControlCharacters;
import io.halcyon.cli.output.OutputFormat;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.client.SqlColumn;
import io.halcyon.client.SqlException;
import io.halcyon.client.SqlOptions;
import io.halcyon.client.SqlRow;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.router.admin.Finding;
import io.halcyon.router.health.Audience;
import io.halcyon.router.health.HealthChecks;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Runs health checks on a cluster and prints each problem with a remedy.
@Command(
    name = "doctor",
    header = "Checks the cluster's health and suggests a fix for each problem.",
    description = {
      "Exit code 0 if nothing is urgent, 1 if a problem is critical, one more failure"
          + " could cause an outage or data loss, a backup, feed or schedule is"
          + " failing, or a session has waited 30 s for a row or table lock."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon doctor",
      "  halcyon doctor -o json | jq -r 'select(.severity == \"critical\").where'"
    })
public final class DoctorCommand implements Callable<Integer> {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(20);

  @Mixin private final AdminOptions options = new AdminOptions();
  private final Terminal terminal;

  public DoctorCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() {
    GetClusterResponse cluster;
    try (var admin = options.connect()) {
      cluster = admin.clusterWithRouters();
    }
    List<Finding> findings =
        HealthChecks.run(
                cluster, Audience.OPERATOR, check -> check.run(this::query, Audience.OPERATOR))
            .stream()
            .map(DoctorCommand::printable)
            .toList();
    if (options.format() == OutputFormat.JSON) {
      findings.forEach(finding -> terminal.data().println(Printer.json(row(finding))));
    } else {
      print(findings);
    }
    terminal.flush();
    return findings.stream().anyMatch(each -> each.severity() != Finding.Severity.NOTICE) ? 1 : 0;
  }

  private List<Map<String, String>> query(String sql) {
    try (var client = options.connectAsClient()) {
      return client
          .sql()
          .with(SqlOptions.DEFAULT.withStatementTimeout(QUERY_TIMEOUT))
          .query(sql)
          .stream()
          .map(DoctorCommand::texts)
          .toList();
    } catch (SqlException e) {
      throw new HalcyonException(new Failure.Unavailable(String.valueOf(e.getMessage())), e);
    }
  }

  private static Map<String, String> texts(SqlRow row) {
    Map<String, String> texts = new HashMap<>();
    for (SqlColumn column : row.columns()) {
      String text = row.getString(column.name());
      if (text != null) {
        texts.put(column.name(), text);
      }
    }
    return texts;
  }

  /// Escapes control characters, because findings quote user-supplied statements and names.
  private static Finding printable(Finding finding) {
    return new Finding(
        finding.severity(),
        ControlCharacters.oneLine(finding.where()),
        ControlCharacters.oneLine(finding.what()),
        ControlCharacters.oneLine(finding.advice()));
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
