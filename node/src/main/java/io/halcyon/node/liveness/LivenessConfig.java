package io.halcyon.node.liveness;

import java.time.Duration;

/// Settings of liveness, prefix `node.liveness`.
///
/// @param lease how long a node may serve after its last lease renewal; a dead node delays
///   responses for about this long
/// @param renewEvery interval between lease renewals; several must fit into a lease. Each is a Raft
///   entry on the system shard, and they are most of an idle cluster's load
/// @param slowAfter how long a node's disk or network must be much slower than the others' before
///   it gives up leadership until it recovers; 0 disables this. The value on the system shard's
///   leader applies
public record LivenessConfig(Duration lease, Duration renewEvery, Duration slowAfter) {
  public static final LivenessConfig DEFAULT =
      new LivenessConfig(Duration.ofMillis(1500), Duration.ofMillis(500), Duration.ofMillis(2500));

  public LivenessConfig {
    if (renewEvery.toMillis() < 10 || renewEvery.multipliedBy(2).compareTo(lease) > 0) {
      throw new IllegalArgumentException(
          "node.liveness.renew-every must be at least 10ms and at most half of node.liveness.lease: "
              + renewEvery);
    }
    if (slowAfter.isNegative()) {
      throw new IllegalArgumentException(
          "node.liveness.slow-after must not be negative: " + slowAfter);
    }
  }
}
