package io.halcyon.cli.admin;

import io.halcyon.cli.admin.rpc.AdminConnection;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.rpc.version.Upgrade;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Shows the progress of a rolling upgrade, and finalizes it.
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

  private static GetClusterResponse cluster(AdminConnection admin) {
    GetClusterResponse cluster = admin.clusterWithRouters();
    if (cluster.getState().getNodesCount() == 0) {
      throw new HalcyonException(
          new Failure.Unavailable(
              "the router has reached no node, or cannot serve the cluster version"));
    }
    if (!cluster.hasRouters()) {
      throw new HalcyonException(
          new Failure.Unsupported("the router runs an old release; use that release's command"));
    }
    return cluster;
  }

  @Command(
      name = "status",
      header = "Shows the release of each node and router, and what is left to do.")
  static final class Status implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    private final Terminal terminal;

    Status(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      try (var admin = options.connect()) {
        new UpgradeReport(cluster(admin)).print(terminal, options.format());
        return 0;
      }
    }
  }

  @Command(
      name = "finalize",
      header =
          "Raises the cluster version, which enables the features of the release that all "
              + "nodes run.",
      description = {
        "This cannot be undone: nodes and routers of older releases are rejected afterwards.",
        "Exit code 1, and no change, while a node or router runs an older release than another."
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
        GetClusterResponse cluster = cluster(admin);
        Upgrade upgrade = new Upgrade(cluster.getState(), cluster.getRouters());
        Optional<String> refusal = upgrade.oldServersRefusal().or(upgrade::silentNodesRefusal);
        if (refusal.isPresent()) {
          throw new HalcyonException(new Failure.Invalid(refusal.get()));
        }
        int level = admin.finalizeUpgrade();
        new Printer(terminal, options.format())
            .single(Row.of("level", level), "the cluster version is " + level);
        return 0;
      }
    }
  }
}
