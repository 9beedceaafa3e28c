package io.halcyon.cli.admin;

import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.rpc.release.Levels;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Shows how far an upgrade is, and ends it.
@Command(
    name = "upgrade",
    header = "Shows the progress of a rolling upgrade and finalizes it.",
    description = {
      "Restart the nodes one at a time with the new release, then the routers. Until "
          + "the upgrade is finalized, the cluster keeps the old release's formats and you "
          + "can roll back the same way."
    },
    footerHeading = "%nExamples:%n",
    footer = {"  halcyon admin upgrade status", "  halcyon admin upgrade finalize"})
final class UpgradeCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  private UpgradeCommand() {}

  static CommandLine line(Terminal terminal) {
    CommandLine line = new CommandLine(new UpgradeCommand());
    line.addSubcommand(new Status(terminal));
    line.addSubcommand(new Finalize(terminal));
    return line;
  }

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "name what to do: status, finalize");
  }

  @Command(name = "status", header = "Shows which release each node runs, and what is left to do.")
  static final class Status implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    private final Terminal terminal;

    Status(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      try (var admin = options.connect()) {
        ClusterState state = admin.cluster().getState();
        List<Row> nodes = state.getNodesList().stream().map(UpgradeCommand::node).toList();
        int level = Levels.of(state);
        int possible = Levels.possible(state);
        Printer printer = new Printer(terminal, options.format());
        if (printer.isJson()) {
          printer.single(
              Row.of("level", level).with("possible", possible).with("nodes", nodes), "");
          return 0;
        }
        printer.rows(nodes);
        terminal
            .out()
            .printf(
                "%nthe cluster version is %d%s%n",
                level,
                possible > level
                    ? "; all nodes support " + possible + ": halcyon admin upgrade finalize"
                    : ", the newest that all nodes support");
        return 0;
      }
    }
  }

  private static Row node(NodeRecord node) {
    return Row.of("node", "n" + node.getId())
        .with("state", node.getLiveness().name().toLowerCase(Locale.ROOT))
        .with("release", node.getRelease().isEmpty() ? null : node.getRelease())
        .with("levels", Levels.told(node.getOldestLevel(), node.getNewestLevel()));
  }

  @Command(
      name = "finalize",
      header =
          "Raises the cluster version, which enables the features of the release that all "
              + "nodes run.",
      description = {
        "This cannot be undone: nodes and routers of older releases are rejected " + "afterwards.",
        "Upgrade all routers first: one that is too old stops serving."
      })
  static final class Finalize implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    private final Terminal terminal;

    Finalize(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      try (var admin = options.connect()) {
        int level = admin.finalizeUpgrade();
        new Printer(terminal, options.format())
            .single(Row.of("level", level), "the cluster version is " + level);
        return 0;
      }
    }
  }
}
