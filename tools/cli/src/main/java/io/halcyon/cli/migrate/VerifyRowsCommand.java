package io.halcyon.cli.migrate;

import io.halcyon.cli.migrate.database.Addresses;
import io.halcyon.cli.migrate.replication.Migration;
import io.halcyon.cli.migrate.verify.Verification;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.runtime.Lists;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "verify",
    header = "Compares all rows of both sides while writes go on.",
    description = "Exit code 1 if a row differs.")
final class VerifyRowsCommand implements Callable<Integer> {
  @Mixin private final MigrationOptions options = new MigrationOptions();
  private final Terminal terminal;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      defaultValue = "1m",
      description = "How long to wait for the stream to catch up (${DEFAULT-VALUE}).")
  private Duration timeout = Duration.ZERO;

  @Option(
      names = "--max-differences",
      paramLabel = "N",
      defaultValue = "1000",
      description = "How many differing rows to name in each table (${DEFAULT-VALUE}).")
  private int limit;

  VerifyRowsCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() {
    Addresses addresses = options.addresses();
    Verification.Result result;
    try (StepReport report = new StepReport(terminal)) {
      result =
          report.resuming(() -> {
            try (Migration migration = Migration.observe(addresses)) {
              return new Verification(migration, timeout, Math.max(1, limit), report).run();
            }
          });
    }
    Printer printer = options.printer(terminal);
    printer.rows(
        Lists.map(
            result.differences(),
            each ->
                Row.of("table", each.table())
                    .with("row", each.row())
                    .with("problem", each.problem())));
    int count = result.differences().size();
    printer.single(
        Row.of("tables", result.tables()).with("rows", result.rows()).with("differences", count),
        "Compared %,d rows in %d tables: %s."
            .formatted(
                result.rows(),
                result.tables(),
                count == 0
                    ? "no differences"
                    : (count >= limit ? "at least " : "") + count + " differ"));
    return count == 0 ? 0 : 1;
  }
}
