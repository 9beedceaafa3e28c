package io.halcyon.cli.migrate;

import io.halcyon.cli.migrate.check.TrialCluster;
import io.halcyon.cli.output.Terminal;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The group of commands that move a running PostgreSQL database.
@Command(
    name = "migrate",
    header = "Moves a running PostgreSQL database to Halcyon, with a way back.",
    description =
        "The state is in the two databases. Run an interrupted command again, from any machine.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  export HALCYON_MIGRATE_SOURCE=postgresql://postgres@pg.example.com/shop",
      "  export HALCYON_MIGRATE_TARGET=postgresql://halcyon@db.example.com:7432",
      "  halcyon migrate check",
      "  halcyon migrate start",
      "  halcyon migrate verify",
      "  halcyon migrate cutover"
    })
public final class MigrateCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  private MigrateCommand() {}

  /// Returns the command with its sub-commands.
  public static CommandLine line(Terminal terminal, TrialCluster.Factory trials) {
    return new CommandLine(new MigrateCommand())
        .addSubcommand(new CheckCommand(terminal, trials))
        .addSubcommand(new StartCommand(terminal, trials))
        .addSubcommand(new StatusCommand(terminal))
        .addSubcommand(new VerifyRowsCommand(terminal))
        .addSubcommand(new SwitchCommands.Cutover(terminal))
        .addSubcommand(new SwitchCommands.Rollback(terminal))
        .addSubcommand(new EndCommands.Finish(terminal))
        .addSubcommand(new EndCommands.Abandon(terminal));
  }

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "name what to do: " + String.join(", ", spec.subcommands().keySet()));
  }
}
