package io.halcyon.cli.migrate;

import io.halcyon.cli.migrate.check.MigrationCheck;
import io.halcyon.cli.migrate.check.TrialCluster;
import io.halcyon.cli.migrate.database.Addresses;
import io.halcyon.cli.migrate.database.MigrationException;
import io.halcyon.cli.migrate.database.Side;
import io.halcyon.cli.migrate.replication.InitialCopy;
import io.halcyon.cli.migrate.replication.Phase;
import io.halcyon.cli.migrate.schema.SchemaChoices;
import io.halcyon.cli.migrate.schema.SchemaPlan;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "start",
    header = "Copies roles, schema and rows, builds the indexes, and follows the source.",
    description =
        "It runs the check first, and returns once Halcyon follows. Halcyon refuses other writes to"
            + " the tables until the cutover.")
final class StartCommand implements Callable<Integer> {
  @Mixin private final MigrationOptions options = new MigrationOptions();
  @Mixin private final SchemaOptions schema = new SchemaOptions();
  private final Terminal terminal;
  private final TrialCluster.Factory trials;

  @Option(
      names = "--accept-schema-changes",
      description = "Go on after DDL that you have run on both sides, and copy the new tables.")
  private boolean acceptChanges;

  @Option(
      names = "--accept-difference",
      paramLabel = "NAME",
      description =
          "Let a definition differ between the sides until it changes again. Name it as status does, as in 'role backup'. May be repeated.")
  private List<String> acceptedDifferences = new ArrayList<>();

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      defaultValue = "1m",
      description =
          "How long to wait for a heartbeat if the copy is complete already (${DEFAULT-VALUE}).")
  private Duration timeout = Duration.ZERO;

  StartCommand(Terminal terminal, TrialCluster.Factory trials) {
    this.terminal = terminal;
    this.trials = trials;
  }

  @Override
  public Integer call() {
    Addresses addresses = options.addresses();
    SchemaChoices choices = schema.choices();
    Printer printer = options.printer(terminal);
    try (StepReport report = new StepReport(terminal)) {
      Supplier<SchemaPlan> checkedPlan =
          () -> {
            MigrationCheck check = MigrationCheck.run(addresses, choices, trials, report);
            CheckCommand.print(check, printer);
            if (check.blocks()) {
              throw new MigrationException("the check has found errors; nothing was copied");
            }
            return check.plan();
          };
      InitialCopy copy = new InitialCopy(addresses, timeout, report);
      Phase phase =
          report.resuming(() ->
              copy.run(
                  choices.excluded(), checkedPlan, acceptChanges, Set.copyOf(acceptedDifferences)));
      Side writer = phase.publisher();
      printer.single(
          Row.of("phase", phase.key()),
          "%s follows %s.".formatted(writer.other().product(), writer.product()));
      return 0;
    }
  }
}
