package io.halcyon.node.replica.host;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.HistoryHold;
import java.time.Duration;

/// Determines which request outcomes shards retain beyond the retry window, because a router still
/// runs a transaction that old (docs/internals/two-phase-commit.md#long-transactions).
final class ProtectedRequests {
  /// The longest transaction lifetime that a router can be given, plus an hour to query the
  /// outcome.
  private static final long AGE_MILLIS_MAX = Duration.ofHours(25).toMillis();

  private ProtectedRequests() {}

  /// Returns the creation time of the oldest protected request; `Long.MAX_VALUE` if there is none.
  ///
  /// @param current whether the node has its liveness lease; without one it may have missed a
  ///   protection
  static long from(ClusterState state, boolean current, long nowMillis) {
    long oldest = current ? Long.MAX_VALUE : 0;
    for (HistoryHold hold : state.getHoldsList()) {
      if (hold.getRequestMillis() > 0) {
        oldest = Math.min(oldest, hold.getRequestMillis());
      }
    }
    return Math.max(oldest, nowMillis - AGE_MILLIS_MAX);
  }
}
