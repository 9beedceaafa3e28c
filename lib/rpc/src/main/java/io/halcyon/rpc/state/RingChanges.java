package io.halcyon.rpc.state;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.RingChange;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Describes the ring change in progress. Pure.
public final class RingChanges {
  private static final int SHARDS_NAMED_MAX = 8;

  private RingChanges() {}

  /// Returns whether the change reverts an earlier one. In a change that release 0.4.0 stored, the
  /// only sign of that is one that a pause clears.
  public static boolean isUndo(RingChange change) {
    return change.getUndoing() || change.getDespitePause();
  }

  /// Returns how many virtual nodes have not reached their target shard.
  public static int vnodesLeft(ClusterState state) {
    if (!state.hasRingChange()) {
      return 0;
    }
    int left = 0;
    for (int i = 0; i < state.getRing().getShardsCount(); i++) {
      left += state.getRing().getShards(i) == state.getRingChange().getGoal().getShards(i) ? 0 : 1;
    }
    return left;
  }

  /// Returns the purpose, the shards and the direction, such as `adding s3: data moves from s1, s2
  /// to s3`.
  public static String describe(RingChange change) {
    NavigableSet<Integer> sources = new TreeSet<>();
    NavigableSet<Integer> targets = new TreeSet<>();
    for (int i = 0; i < change.getBefore().getShardsCount(); i++) {
      if (change.getBefore().getShards(i) != change.getGoal().getShards(i)) {
        sources.add(change.getBefore().getShards(i));
        targets.add(change.getGoal().getShards(i));
      }
    }
    NavigableSet<Integer> added = new TreeSet<>(targets);
    change.getBefore().getShardsList().forEach(added::remove);
    String direction = "from " + names(sources) + " to " + names(targets);
    boolean undo = isUndo(change);
    String purpose;
    if (change.getLeaving() != 0) {
      purpose = (undo ? "undoing the addition of s" : "removing s") + change.getLeaving();
    } else if (!added.isEmpty()) {
      purpose = (undo ? "undoing the removal of " : "adding ") + names(added);
    } else {
      purpose = undo ? "undoing a move" : "rebalancing";
    }
    return purpose + (undo ? ": data moves back " : ": data moves ") + direction;
  }

  private static String names(NavigableSet<Integer> shards) {
    int more = shards.size() - SHARDS_NAMED_MAX;
    return shards.stream()
        .limit(SHARDS_NAMED_MAX)
        .map(shard -> "s" + shard)
        .collect(Collectors.joining(", ", "", more > 0 ? " and " + more + " more" : ""));
  }
}
