package io.halcyon.chaos.cluster;

import io.halcyon.chaos.cluster.Network.Link;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// The network faults that servers apply to their own connections; see {@link LinkFile}.
///
/// @param cut the links on which nothing arrives until they are healed
public record LinkFaults(Set<Link> cut, Map<Link, Delay> delays) {
  public static final LinkFaults NONE = new LinkFaults(Set.of(), Map.of());

  /// The latency that is added to a link. Bytes stay in order.
  ///
  /// @param jitter the maximum random delay in addition to `least`
  public record Delay(Duration least, Duration jitter) {}

  public LinkFaults {
    cut = Set.copyOf(cut);
    delays = Map.copyOf(delays);
  }

  /// Returns these faults with more links cut.
  public LinkFaults cutting(Set<Link> links) {
    Set<Link> all = new HashSet<>(cut);
    all.addAll(links);
    return new LinkFaults(all, delays);
  }

  /// Returns these faults with the delay of some links replaced; a delay of zero removes it.
  public LinkFaults delaying(Set<Link> links, Delay delay) {
    Map<Link, Delay> all = new HashMap<>(delays);
    links.forEach(link -> all.put(link, delay));
    all.values().removeIf(each -> each.least().plus(each.jitter()).isZero());
    return new LinkFaults(cut, all);
  }
}
