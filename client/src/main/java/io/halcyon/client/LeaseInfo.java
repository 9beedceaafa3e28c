package io.halcyon.client;

import java.time.Duration;
import java.util.List;

/// A lease that is alive.
///
/// @param ttl as granted
/// @param keys attached to it, in key order
public record LeaseInfo(long id, Duration ttl, Duration remaining, List<byte[]> keys) {
  public LeaseInfo {
    keys = List.copyOf(keys);
  }
}
