package io.halcyon.client;

import java.time.Duration;
import java.util.List;

/// The state of a live lease.
///
/// @param ttl the time to live that was granted
/// @param keys the keys attached to the lease, in key order
public record LeaseInfo(long id, Duration ttl, Duration remaining, List<byte[]> keys) {
  public LeaseInfo {
    keys = List.copyOf(keys);
  }
}
