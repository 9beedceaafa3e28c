package io.halcyon.chaos.cluster;

import java.util.Map;
import java.util.Set;

/// The network between the servers of a cluster. The driver and the clients can reach every server
/// regardless of the faults between servers.
public interface Network {
  /// The one-way path from one server to another.
  record Link(ServerId from, ServerId to) {}

  /// A set of network faults.
  ///
  /// @param cut the links on which no packet arrives; the other direction is a separate link
  /// @param lossPercent the percentage of packets from other servers that each server loses
  record Disorder(Set<Link> cut, Map<ServerId, Integer> lossPercent) {
    /// A healthy network.
    public static final Disorder NONE = new Disorder(Set.of(), Map.of());

    public Disorder {
      cut = Set.copyOf(cut);
      lossPercent = Map.copyOf(lossPercent);
    }

    public static Disorder cutting(Set<Link> links) {
      return new Disorder(links, Map.of());
    }
  }

  /// Replaces the current faults with the given ones, server by server, atomically for each.
  ///
  /// @throws IllegalStateException if the machine refuses
  void setFaults(Disorder disorder);
}
