package io.halcyon.router.admin;

import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.ShardingDecision;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Automatic splits, merges and moves of virtual nodes as the console and `halcyon admin` show
/// them.
public final class ShardingReport {
  /// The text to show if there are no decisions.
  public static final String NO_DECISIONS = "No shard has needed a split or merge.";

  private static final int GROUPS_NAMED_MAX = 8;

  private ShardingReport() {}

  /// Returns the deferred decisions, then the started ones, the newest first.
  public static List<ShardingDecision> decisions(GetClusterResponse cluster) {
    return Stream.concat(
            cluster.getHeldBackList().stream(),
            cluster.getState().getSharding().getDecisionsList().stream())
        .toList();
  }

  /// Describes a decision, for example `split s1, creating s2`.
  public static String change(ShardingDecision decision) {
    String other = "s" + decision.getOtherShard();
    if (decision.getCause() == ShardingDecision.Cause.COLD) {
      return "merge s" + decision.getShard() + " into " + other;
    }
    List<Integer> groups = decision.getColocationGroupsList();
    if (decision.getCause() == ShardingDecision.Cause.UNEVEN_LOAD
        || decision.getCause() == ShardingDecision.Cause.UNEVEN_SIZE) {
      return "move %s from s%d to %s"
          .formatted(
              groups.isEmpty() ? "virtual nodes" : named(groups), decision.getShard(), other);
    }
    return "split s"
        + decision.getShard()
        + (decision.getOtherShard() == 0
            ? ""
            : ", creating " + other + (groups.isEmpty() ? "" : " with " + named(groups)));
  }

  private static String named(List<Integer> groups) {
    if (groups.size() > GROUPS_NAMED_MAX) {
      return groups.size() + " colocation groups";
    }
    return groups.stream()
        .map(String::valueOf)
        .collect(
            Collectors.joining(
                ", ", groups.size() == 1 ? "colocation group " : "colocation groups ", ""));
  }
}
