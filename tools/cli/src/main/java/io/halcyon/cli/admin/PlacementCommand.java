package io.halcyon.cli.admin;

import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.PlacementRule;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.rpc.state.Placements;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Shows the placement rules.
@Command(
    name = "placement",
    header = "Shows the placement rules, their shards and nodes, and whether they are met.",
    description = "CREATE TABLESPACE defines a rule. The exit code is 1 if a rule is not met.")
final class PlacementCommand implements Callable<Integer> {
  @Mixin private final AdminOptions options = new AdminOptions();
  private final Terminal terminal;

  PlacementCommand(Terminal terminal) {
    this.terminal = terminal;
  }

  @Override
  public Integer call() {
    try (var admin = options.connect()) {
      ClusterState state = admin.cluster().getState();
      List<Row> rules = Lists.map(state.getPlacement().getRulesList(), rule -> row(state, rule));
      Printer printer = new Printer(terminal, options.format());
      if (rules.isEmpty() && !printer.isJson()) {
        terminal.out().println("no placement rules");
      }
      printer.rows(rules);
      return Placements.unmet(state) == 0 ? 0 : 1;
    }
  }

  /// Adds the name of a shard's rule to its row, if the cluster has any rules.
  static Row withRule(Row row, ClusterState state, ShardRecord shard) {
    return state.getPlacement().getRulesCount() == 0
        ? row
        : row.with("rule", Placements.rule(state, shard.getGroup()).getName());
  }

  private static Row row(ClusterState state, PlacementRule rule) {
    List<ShardRecord> shards = Placements.shards(state, rule.getGroup());
    return Row.of("rule", rule.getName())
        .with("group", rule.getGroup())
        .with("labels", Placements.text(rule.getLabelsMap()))
        .with("leaderZone", rule.getLeaderZone())
        .with("shards", Lists.map(shards, shard -> "s" + shard.getId()))
        .with(
            "nodes",
            shards.stream()
                .flatMap(shard -> shard.getReplicasList().stream())
                .map(ReplicaRecord::getNode)
                .distinct()
                .sorted()
                .map(node -> "n" + node)
                .toList())
        .with(
            "state",
            rule.getPhase() == PlacementRule.Phase.ACTIVE
                ? Placements.problem(state, rule).orElse("met")
                : rule.getPhase().name().toLowerCase(Locale.ROOT));
  }
}
