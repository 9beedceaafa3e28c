package io.halcyon.node.liveness;

import io.halcyon.node.floor.TimestampLeases;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// Settings of liveness, prefix `node.liveness`.
///
/// @param lease how long after its last lease renewal a node is declared down
/// @param renewEvery interval between lease renewals; several must fit into a lease. Each is a Raft
///   entry on the system shard, and they are most of an idle cluster's load. The interval grows
///   while all nodes lack CPU
/// @param slowAfter how long a node's disk or network must be much slower than the others' before
///   it gives up leadership until it recovers; 0 disables this. The value on the system shard's
///   leader applies
/// @param timestampLease how long a silent leader delays commits on other shards; 0 means as long
///   as `lease`. A shorter one risks stale reads and misordered commits after a shorter suspension
///   of a machine whose monotonic clock stops meanwhile. Nodes may differ
public record LivenessConfig(
    Duration lease, Duration renewEvery, Duration slowAfter, Duration timestampLease) {
  public static final LivenessConfig DEFAULT =
      new LivenessConfig(
          Duration.ofMillis(1500), Duration.ofMillis(500), Duration.ofMillis(2500), Duration.ZERO);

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
    if (!timestampLease.isZero()
        && (timestampLease.toMillis() < 50 || timestampLease.compareTo(lease) > 0)) {
      throw new IllegalArgumentException(
          "node.liveness.timestamp-lease must be 0, or from 50ms to node.liveness.lease: "
              + timestampLease);
    }
  }

  public Duration effectiveTimestampLease() {
    return timestampLease.isZero() ? lease : timestampLease;
  }

  /// Returns the interval between renewals of the timestamp lease.
  public Duration timestampRenewal() {
    return Collections.min(List.of(renewEvery, effectiveTimestampLease().dividedBy(4)));
  }

  public TimestampLeases.Timing timestampTiming() {
    return new TimestampLeases.Timing(lease, effectiveTimestampLease(), timestampRenewal());
  }
}
