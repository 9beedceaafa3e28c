package io.halcyon.chaos.progress;

import io.halcyon.proto.v1.ReplicaStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Finds leader changes in successive readings of the replicas' terms. A cluster that lacks CPU
/// holds elections without an injected fault. Not thread-safe.
final class Failovers {
  /// The greatest term of a shard, and when the last reading began in which a leader reported it.
  private record Known(long term, long ledNanos) {}

  private final Map<Integer, Known> shards = new HashMap<>();

  /// Returns the leader changes since the previous readings. Each lasts from the last reading of
  /// the old leader to the end of this one.
  ///
  /// @param replicas those that answered between the two times
  List<Disturbance> read(List<ReplicaStatus> replicas, long fromNanos, long toNanos) {
    List<Disturbance> changes = new ArrayList<>();
    for (ReplicaStatus replica : replicas) {
      if (!replica.getRole().equalsIgnoreCase("leader")) {
        continue;
      }
      Known known = shards.get(replica.getShard());
      if (known != null && replica.getTerm() > known.term()) {
        changes.add(
            new Disturbance(
                "leader change of s" + replica.getShard(),
                known.ledNanos(),
                toNanos,
                Explains.EVERYTHING));
      }
      if (known == null || replica.getTerm() >= known.term()) {
        shards.put(replica.getShard(), new Known(replica.getTerm(), fromNanos));
      }
    }
    return changes;
  }
}
