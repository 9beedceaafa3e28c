package io.halcyon.cli.migrate;

import io.halcyon.cli.migrate.database.Addresses;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.replication.Migration;
import io.halcyon.cli.migrate.replication.Switchover;
import io.halcyon.cli.migrate.verify.Verification;
import io.halcyon.cli.output.ControlCharacters;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The commands that move the writes to the other side.
final class SwitchCommands {
  private static final int ROWS_NAMED_MAX = 5;

  private SwitchCommands() {}

  /// The options and the work of both commands.
  static final class Switch {
    @Mixin private final MigrationOptions options = new MigrationOptions();

    @Option(
        names = "--timeout",
        paramLabel = "DURATION",
        defaultValue = "30s",
        description =
            "How long to wait for a low lag, and then for the last transactions, before the old side"
                + " takes writes again (${DEFAULT-VALUE}).")
    private Duration timeout = Duration.ZERO;

    @Option(
        names = "--skip-verify",
        description = "Do not compare the rows, which takes as long as halcyon migrate verify.")
    private boolean skipVerify;

    int run(Side to, boolean withoutRollback, Terminal terminal) {
      Addresses addresses = options.addresses();
      try (StepReport report = new StepReport(terminal)) {
        Switchover.Outcome outcome =
            report.resuming(() -> {
              try (Migration migration = Migration.lock(addresses)) {
                Switchover switchover =
                    new Switchover(
                        migration,
                        to,
                        timeout,
                        skipVerify ? null : verifier(migration, report),
                        report);
                return withoutRollback ? switchover.runWithoutRollback() : switchover.run();
              }
            });
        long millis = outcome.outage().orElse(Duration.ZERO).toMillis();
        options
            .printer(terminal)
            .single(
                Row.of("writable", to.key())
                    .with("writes_stopped_millis", millis)
                    .with("followed", outcome.followed()),
                "%s takes the writes, and %s %s.%s"
                    .formatted(
                        to.product(),
                        to.other().product(),
                        outcome.followed()
                            ? "follows"
                            : withoutRollback ? "does not follow" : "was not reached",
                        outcome.outage().isEmpty()
                            ? ""
                            : " Writes were stopped for %,d ms.".formatted(millis)));
        return 0;
      }
    }

    private Switchover.RowVerifier verifier(Migration migration, StepReport report) {
      return labels ->
          new Verification(migration, timeout, ROWS_NAMED_MAX, report)
              .run(labels::contains).differences().stream()
                  .limit(ROWS_NAMED_MAX)
                  .map(row ->
                      ControlCharacters.oneLine(
                          "%s %s: %s".formatted(row.table(), row.row(), row.problem())))
                  .toList();
    }
  }

  @Command(
      name = "cutover",
      header = "Stops the writes to PostgreSQL, opens Halcyon, and starts the stream back.",
      description =
          "It refuses unless the schemas, roles, settings and rows of both sides are equal."
              + " Sessions whose writing transaction stays open for 2 s are ended.")
  static final class Cutover implements Callable<Integer> {
    @Mixin private final Switch work = new Switch();
    private final Terminal terminal;

    @Option(
        names = "--without-rollback",
        description =
            "Start no stream back, and finish the migration. For a role that cannot create a"
                + " subscription in PostgreSQL.")
    private boolean withoutRollback;

    Cutover(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      return work.run(Side.TARGET, withoutRollback, terminal);
    }
  }

  @Command(
      name = "rollback",
      header = "Reverses a cutover, also an interrupted one, and keeps Halcyon's writes.",
      description = "Halcyon follows PostgreSQL again, so you can cut over later.")
  static final class Rollback implements Callable<Integer> {
    @Mixin private final Switch work = new Switch();
    private final Terminal terminal;

    Rollback(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      return work.run(Side.SOURCE, false, terminal);
    }
  }
}
