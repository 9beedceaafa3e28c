package io.halcyon.raftstorage.log;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.ShardId;

/// The failures with which a log stops when its replica has left the group. They are expected after
/// a replica move, and only the cluster state shows whether a move took place.
public final class RemovalFailures {
  private RemovalFailures() {}

  /// Returns the failure for a replica that has applied its own removal.
  public static Failure certain(ShardId shard) {
    return new Failure.Internal("the replica of " + shard + " was removed from its group");
  }

  /// Returns the failure for a replica that Raft has closed without giving a reason.
  public static Failure possible(ShardId shard) {
    return new Failure.Unavailable(
        "Raft closed the replica of "
            + shard
            + ": it was removed from its group while it was away, has paused for long, or had an error");
  }

  public static boolean mayBeRemoval(ShardId shard, Failure failure) {
    return failure.equals(certain(shard)) || failure.equals(possible(shard));
  }
}
