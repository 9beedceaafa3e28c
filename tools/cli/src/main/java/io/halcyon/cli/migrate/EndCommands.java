package io.halcyon.cli.migrate;

import io.halcyon.cli.migrate.replication.Ending;
import io.halcyon.cli.migrate.replication.Migration;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The commands that end a migration and remove its slots.
final class EndCommands {
  private EndCommands() {}

  @Command(
      name = "finish",
      header = "Ends a migration after the cutover, and gives up the way back.",
      description = "PostgreSQL keeps refusing writes.")
  static final class Finish implements Callable<Integer> {
    @Mixin private final MigrationOptions options = new MigrationOptions();
    private final Terminal terminal;

    @Option(names = "--without-source", description = "PostgreSQL is lost; do not connect to it.")
    private boolean withoutSource;

    Finish(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      if (withoutSource) {
        Ending.finishWithoutSource(options.addresses().target());
      } else {
        try (Migration migration = Migration.lock(options.addresses())) {
          Ending.finish(migration);
        }
      }
      options
          .printer(terminal)
          .single(Row.of("phase", "finished"), "Finished. Halcyon takes the writes.");
      return 0;
    }
  }

  @Command(
      name = "abandon",
      header = "Ends a migration and stays on PostgreSQL.",
      description = "The copy in Halcyon keeps refusing writes until you drop its database.")
  static final class Abandon implements Callable<Integer> {
    @Mixin private final MigrationOptions options = new MigrationOptions();
    private final Terminal terminal;

    @Option(
        names = "--without-target",
        description =
            "Halcyon is lost; do not connect to it. After a cutover this loses the transactions that"
                + " it has not sent, and moves each sequence past the values in its columns.")
    private boolean withoutTarget;

    Abandon(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      try (Migration migration = Migration.lock(options.addresses())) {
        Ending.abandon(migration, withoutTarget);
      }
      options
          .printer(terminal)
          .single(Row.of("phase", "abandoned"), "Abandoned. PostgreSQL takes the writes.");
      return 0;
    }
  }
}
