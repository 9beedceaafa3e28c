package io.halcyon.cli.admin;

import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.ShardingDecision;
import io.halcyon.proto.v1.TableMove;
import io.halcyon.router.admin.ShardingReport;
import io.halcyon.router.admin.TableMoves;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Explains automatic splits and merges.
@Command(
    name = "decisions",
    header = "Shows why shards were split or merged automatically, and what is held back.",
    description =
        "Lists the changes that are held back now, then the last 16 that were begun, then the "
            + "same for tables that spread or were colocated.")
final class ShardDecisionsCommand implements Callable<Integer> {
  @Mixin private final AdminOptions options = new AdminOptions();
  private final Terminal terminal;

  ShardDecisionsCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() {
    try (var admin = options.connect()) {
      GetClusterResponse cluster = admin.clusterWithRouters();
      List<Row> rows =
          Stream.concat(
                  ShardingReport.decisions(cluster).stream().map(ShardDecisionsCommand::row),
                  cluster.getTableMovesList().stream().map(ShardDecisionsCommand::row))
              .toList();
      if (rows.isEmpty()) {
        terminal.err().println(ShardingReport.NO_DECISIONS);
      }
      new Printer(terminal, options.format()).rows(rows);
      return 0;
    }
  }

  private static Row row(TableMove move) {
    boolean begun = move.getHeldBack().isEmpty();
    return Row.of("change", TableMoves.change(move))
        .with("begun", begun ? Instant.ofEpochSecond(move.getMillis() / 1000).toString() : null)
        .with("cause", move.getCause())
        .with("reason", move.getReason())
        .with("heldBack", begun ? null : move.getHeldBack());
  }

  private static Row row(ShardingDecision decision) {
    boolean begun = decision.getHeldBack().isEmpty();
    return Row.of("change", ShardingReport.change(decision))
        .with("begun", begun ? Instant.ofEpochSecond(decision.getMillis() / 1000).toString() : null)
        .with("cause", decision.getCause().name().toLowerCase(Locale.ROOT))
        .with("reason", decision.getReason())
        .with("heldBack", begun ? null : decision.getHeldBack());
  }
}
