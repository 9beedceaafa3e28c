package io.halcyon.router.watch;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.proto.v1.ClusterState;
import org.jspecify.annotations.Nullable;

/// Where a client asks a watch or feed to start. A restored cluster lacks what its source wrote
/// after the backup and has no deletions for it, so a stream of the source cannot continue there.
///
/// @param timestamp packed; 0 for the current time
/// @param clusterId the cluster that issued the timestamp; empty if the client does not know it
public record StreamStart(long timestamp, String clusterId) {
  /// Returns why the cluster does not have the changes since this start; null if it may have them.
  ///
  /// @param advice how the client starts again
  public @Nullable Failure refusal(ClusterState cluster, String advice) {
    if (timestamp == 0 || cluster.getClusterId().isEmpty()) {
      return null;
    }
    if (!clusterId.isEmpty() && !clusterId.equals(cluster.getClusterId())) {
      return new Failure.OutOfRange(
          "the position is from another cluster than %s, as after a restore: %s"
              .formatted(cluster.getClusterId(), advice));
    }
    long first = cluster.getHistory().getStartTimestamp();
    return timestamp >= first
        ? null
        : new Failure.OutOfRange(
            "timestamp %s is before the cluster was restored, at %s: %s"
                .formatted(new HlcTimestamp(timestamp), new HlcTimestamp(first), advice));
  }
}
