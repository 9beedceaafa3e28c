package io.halcyon.cli.recovery;

import io.halcyon.cli.output.OutputFormat;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.recovery.StoppedNode;
import io.halcyon.raftstorage.ratis.LogCut;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Truncates the damaged Raft logs of a stopped node after their last valid entry.
@Command(
    name = "cut",
    header =
        "Truncates a damaged Raft log after its last valid entry. Acknowledged writes may"
            + " be lost.",
    description = {
      "For a shard that has no intact replica left. A damaged replica that has healthy peers is repaired from them when its node runs, and a torn, unacknowledged tail is cut off at each start; neither needs this command.",
      "Without --accept-loss it only shows what would be dropped."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  halcyon recover cut --data /data",
      "  halcyon recover cut --data /data --accept-loss s1"
    })
final class CutCommand implements Callable<Integer> {
  private static final String RISK =
      "The dropped entries may have been acknowledged: their writes are lost, and a transaction that"
          + " spans shards may remain in part.";

  @Mixin private final RecoverCommand.Data data = new RecoverCommand.Data();
  private final Terminal terminal;

  @Option(
      names = "--accept-loss",
      split = ",",
      paramLabel = "SHARD",
      description = "Truncates the logs of these shards, for instance s1,s2.")
  private List<String> accepted = List.of();

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      description = "table or json (table).")
  private OutputFormat format = OutputFormat.TABLE;

  CutCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() throws IOException {
    try (StoppedNode node = StoppedNode.open(data.directory)) {
      SortedMap<ShardId, LogCut> cuts =
          node.damagedLogs(damage -> terminal.err().println("no cut helps: " + damage.message()));
      requireDamaged(cuts.keySet());
      List<Row> rows = new ArrayList<>();
      for (var each : cuts.entrySet()) {
        ShardId shard = each.getKey();
        LogCut cut = each.getValue();
        Path originals = accepted.contains(shard.toString()) ? node.cut(shard, cut) : null;
        rows.add(
            Row.of("shard", shard)
                .with("kept", cut.lastKept())
                .with("dropped", cut.dropped())
                .with("originals", originals == null ? null : originals.toString())
                .with("damage", cut.damage()));
        warnOfPeers(shard, node.otherHosts(shard));
      }
      Printer printer = new Printer(terminal, format);
      if (!printer.isJson() && !rows.isEmpty()) {
        printer.rows(rows);
      }
      printer.single(Row.of("logs", rows), summary(cuts));
      return 0;
    }
  }

  private void requireDamaged(Set<ShardId> damaged) {
    for (String name : accepted) {
      if (damaged.stream().noneMatch(shard -> shard.toString().equals(name))) {
        throw new HalcyonException(
            new Failure.Invalid(
                "--accept-loss: %s has no damaged log here that can be cut; those that have: %s"
                    .formatted(name, damaged.isEmpty() ? "none" : damaged)));
      }
    }
  }

  private void warnOfPeers(ShardId shard, List<NodeId> peers) {
    if (!peers.isEmpty()) {
      terminal
          .err()
          .printf(
              "warning: %s also has replicas on %s. If they can be started, let them repair this one: after a cut it could elect a leader that lacks acknowledged writes.%n",
              shard, RecoverCommand.names(peers));
    }
  }

  private String summary(SortedMap<ShardId, LogCut> cuts) {
    if (cuts.isEmpty()) {
      return "There is no damaged log to cut.";
    }
    String risk =
        cuts.values().stream().anyMatch(cut -> cut.dropped() > 0)
            ? RISK
            : "No entry that is known to have been acknowledged is dropped.";
    String next =
        accepted.isEmpty()
            ? "Nothing was changed. To cut: halcyon recover cut --data DIR --accept-loss "
                + RecoverCommand.names(List.copyOf(cuts.keySet()))
            : "Cut: "
                + String.join(",", accepted)
                + ". Start the node, or continue with `halcyon recover inspect` if a majority is "
                + "lost.";
    return "%n%s%n%s".formatted(risk, next);
  }
}
