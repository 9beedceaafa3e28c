package io.halcyon.cli.admin;

import io.halcyon.cli.output.Terminal;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// The parent of the cluster administration commands.
@Command(
    name = "admin",
    header = "Administers a running cluster.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon admin cluster",
      "  halcyon admin node drain n2",
      "  halcyon admin node decommission n4",
      "  halcyon admin shard add",
      "  halcyon admin rebalance status",
      "  halcyon admin placement",
      "  halcyon admin replication 5",
      "  halcyon admin upgrade status",
      "  halcyon admin hot",
      "  halcyon admin compare-replicas",
      "  halcyon admin transfer-leader s1 n3",
      "  halcyon admin txn list --blocked"
    })
public final class AdminCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  private AdminCommand() {}

  /// Returns the command with its sub-commands.
  public static CommandLine line(Terminal terminal) {
    CommandLine line = new CommandLine(new AdminCommand());
    for (Object command :
        List.of(
            new Cluster(terminal),
            new TransferLeader(terminal),
            new PlacementCommand(terminal),
            new ReplicationCommand(terminal),
            new HotCommand(terminal),
            new EraseCommand(terminal),
            new CompareReplicasCommand(terminal),
            new UsersCommand(terminal))) {
      line.addSubcommand(command);
    }
    line.addSubcommand("node", NodeCommand.line(terminal));
    line.addSubcommand("shard", ShardCommand.line(terminal));
    line.addSubcommand("rebalance", RebalanceCommand.line(terminal));
    line.addSubcommand("upgrade", UpgradeCommand.line(terminal));
    line.addSubcommand("history", HistoryCommand.line(terminal));
    line.addSubcommand("txn", TxnAdminCommand.line(terminal));
    return line;
  }

  /// Returns the command that shows the cluster, for use under another parent command.
  public static CommandLine cluster(Terminal terminal) {
    return new CommandLine(new Cluster(terminal));
  }

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "name what to do: " + String.join(", ", spec.subcommands().keySet()));
  }

  @Command(name = "cluster", header = "Shows nodes, shards, leaders and replication lag.")
  static final class Cluster implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    private final Terminal terminal;

    Cluster(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      try (var admin = options.connect()) {
        new ClusterReport(admin.cluster()).print(terminal, options.format());
        return 0;
      }
    }
  }

  @Command(name = "transfer-leader", header = "Transfers a shard's leadership to another node.")
  static final class TransferLeader implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    private final Terminal terminal;

    @Parameters(index = "0", paramLabel = "SHARD", description = "For instance s1.")
    private String shard = "";

    @Parameters(index = "1", paramLabel = "NODE", description = "For instance n3.")
    private String node = "";

    TransferLeader(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      int shardId = options.shard(shard);
      long nodeId = options.number(node, 'n');
      try (var admin = options.connect()) {
        admin.transferLeader(shardId, nodeId);
        terminal.out().println("s" + shardId + " is led by n" + nodeId);
        return 0;
      }
    }
  }
}
