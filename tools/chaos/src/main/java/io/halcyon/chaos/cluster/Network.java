package io.halcyon.chaos.cluster;

import java.util.Map;
import java.util.Set;

/// The network between the servers of a cluster. The driver can reach every server's HTTP port
/// regardless of the faults.
public interface Network {
  /// The one-way path from one server to another.
  record Link(ServerId from, ServerId to) {}

  /// A set of network faults.
  ///
  /// @param cut the links on which no packet arrives; the other direction is a separate link
  /// @param lossPercent the percentage of packets from other servers that each server loses
  /// @param cutFromClients the routers that get no packet from any client
  record Disorder(Set<Link> cut, Map<ServerId, Integer> lossPercent, Set<ServerId> cutFromClients) {
    /// A healthy network.
    public static final Disorder NONE = new Disorder(Set.of(), Map.of(), Set.of());

    public Disorder {
      cut = Set.copyOf(cut);
      lossPercent = Map.copyOf(lossPercent);
      cutFromClients = Set.copyOf(cutFromClients);
    }

    public static Disorder cutting(Set<Link> links) {
      return new Disorder(links, Map.of(), Set.of());
    }
  }

  /// Replaces the current faults with the given ones, server by server, atomically for each.
  ///
  /// @throws IllegalStateException if the machine refuses
  void setFaults(Disorder disorder);

  /// Returns whether a cut drops packets, rather than holding bytes back.
  default boolean losesPackets() {
    return false;
  }
}
