package io.halcyon.router.rpc;

import io.halcyon.core.hlc.PhysicalClock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Remembers the nodes that have just ceased to be active. Their routers may not have reached
/// another node yet, so a broadcast to the active nodes may miss them. Thread-safe.
final class LostNodes {
  /// Longer than a router needs to give up a silent connection and to open another.
  private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(5);

  private final PhysicalClock clock;
  private final Map<String, Long> lostNanos = new TreeMap<>();
  private List<String> active = List.of();

  LostNodes(PhysicalClock clock) {
    this.clock = clock;
  }

  /// Records the addresses of the active nodes in a new cluster state.
  synchronized void update(List<String> activeNow) {
    long now = clock.monotonicNanos();
    active.forEach(address -> lostNanos.put(address, now));
    active = List.copyOf(activeNow);
    active.forEach(lostNanos::remove);
  }

  /// Returns the nodes that a broadcast leaves out although routers may still be leaving them.
  ///
  /// @param asked the active nodes of the broadcast's state, which may be newer than the last
  ///   update
  synchronized List<String> recent(List<String> asked) {
    long now = clock.monotonicNanos();
    lostNanos.values().removeIf(since -> now - since > clock.stretch(MOVE_TIMEOUT.toNanos()));
    return Stream.concat(lostNanos.keySet().stream(), active.stream())
        .filter(address -> !asked.contains(address))
        .toList();
  }
}
