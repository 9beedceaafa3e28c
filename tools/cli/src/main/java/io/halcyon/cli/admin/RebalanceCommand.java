package io.halcyon.cli.admin;

import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.EvenShares;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.proto.v1.UndoRingChange;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Monitors, pauses and reverts the moves of replicas between nodes and of data between shards.
@Command(
    name = "rebalance",
    header =
        "Shows, pauses and undoes the rebalancing of replicas between nodes and of data "
            + "between shards.",
    description =
        "Replicas of dead and decommissioned nodes move even while rebalancing is paused.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon admin rebalance status",
      "  halcyon admin rebalance pause",
      "  halcyon admin rebalance resume",
      "  halcyon admin rebalance throttle 20MiB",
      "  halcyon admin rebalance start",
      "  halcyon admin rebalance undo"
    })
final class RebalanceCommand implements Runnable {
  @Spec
  @SuppressWarnings("NullAway.Init") // set by picocli
  private CommandSpec spec;

  private RebalanceCommand() {}

  static CommandLine line(Terminal terminal) {
    CommandLine line = new CommandLine(new RebalanceCommand());
    line.addSubcommand(new Status(terminal));
    line.addSubcommand(new Pause(terminal));
    line.addSubcommand(new Resume(terminal));
    line.addSubcommand(new Throttle(terminal));
    line.addSubcommand(new Start(terminal));
    line.addSubcommand(new Undo(terminal));
    return line;
  }

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "name what to do: status, pause, resume, throttle, start, undo");
  }

  @Command(name = "status", header = "Shows the replica and data moves in progress.")
  static final class Status implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    private final Terminal terminal;

    Status(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      try (var admin = options.connect()) {
        GetClusterResponse cluster = admin.cluster();
        ClusterState state = cluster.getState();
        boolean paused =
            ClusterSettings.PAUSED.equals(
                state.getSettingsOrDefault(ClusterSettings.REBALANCE, ""));
        Printer printer = new Printer(terminal, options.format());
        List<Row> moves =
            state.getShardsList().stream()
                .filter(ShardRecord::hasMove)
                .map(shard -> MoveReport.of(shard, cluster).row(printer.isJson()))
                .toList();
        RingReport tokens = RingReport.of(state, SystemClock.INSTANCE.millis());
        if (printer.isJson()) {
          printer.single(
              Row.of("paused", paused).with("moves", moves).with("tokens", tokens.row()), "");
          return 0;
        }
        boolean undoes = paused && state.hasRingChange() && !tokens.paused();
        terminal
            .out()
            .println(
                "rebalancing is "
                    + (paused ? "paused" : "on")
                    + (undoes ? ", except for the undo in progress" : ""));
        terminal.out().println(tokens);
        if (moves.isEmpty()) {
          terminal.out().println("no replica is moving");
        }
        printer.rows(moves);
        return 0;
      }
    }
  }

  @Command(name = "pause", header = "Pauses rebalancing: no new moves start.")
  static final class Pause implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    private final Terminal terminal;

    Pause(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      return set(options, terminal, true);
    }
  }

  @Command(name = "resume", header = "Resumes rebalancing.")
  static final class Resume implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    private final Terminal terminal;

    Resume(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      return set(options, terminal, false);
    }
  }

  @Command(
      name = "throttle",
      header = "Limits the rate at which data is copied between shards.",
      description = "Replica moves are limited by node.placement.move-bytes-per-second instead.")
  static final class Throttle implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    private final Terminal terminal;

    @Parameters(paramLabel = "SIZE", description = "For instance 20MiB; 0B for no limit.")
    private String size = "";

    Throttle(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      long bytes = ShardCommand.bytes(options, size);
      try (var admin = options.connect()) {
        admin.throttle(bytes);
        new Printer(terminal, options.format())
            .single(
                Row.of("bytesPerSecondMax", bytes),
                bytes == 0 ? "data moves without a limit" : "data moves at up to " + size + "/s");
        return 0;
      }
    }
  }

  @Command(
      name = "start",
      header = "Rebalances the data evenly across all shards.",
      description = "Waits for completion; interrupting the wait does not stop the move.")
  static final class Start implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    @Mixin private final ShardCommand.MoveOptions pace = new ShardCommand.MoveOptions();
    private final Terminal terminal;

    Start(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      return pace.change(
          options,
          terminal,
          ChangeRingRequest.newBuilder().setEvenShares(EvenShares.getDefaultInstance()));
    }
  }

  @Command(
      name = "undo",
      header = "Reverts the data move between shards that is in progress.",
      description = {
        "A shard that was being added is removed; one that was being removed stays.",
        "It runs even if rebalancing is paused; a later pause stops it.",
        "Repeating it only continues the undo. A command that waits for the move exits with 1."
      })
  static final class Undo implements Callable<Integer> {
    @Mixin private final AdminOptions options = new AdminOptions();
    @Mixin private final ShardCommand.MoveOptions pace = new ShardCommand.MoveOptions();
    private final Terminal terminal;

    Undo(Terminal terminal) {
      this.terminal = terminal;
    }

    @Override
    public Integer call() {
      return pace.change(
          options,
          terminal,
          ChangeRingRequest.newBuilder().setUndo(UndoRingChange.getDefaultInstance()));
    }
  }

  private static int set(AdminOptions options, Terminal terminal, boolean paused) {
    try (var admin = options.connect()) {
      admin.rebalance(paused);
      new Printer(terminal, options.format())
          .single(Row.of("paused", paused), "rebalancing is " + (paused ? "paused" : "on"));
      return 0;
    }
  }
}
