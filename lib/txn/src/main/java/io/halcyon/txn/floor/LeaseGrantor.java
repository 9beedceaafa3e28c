package io.halcyon.txn.floor;

import io.halcyon.core.id.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The grantor's side of rule C4: tracks which nodes may still rely on a grant from this node.
///
/// The caller must follow two orders. For a grant, it calls {@link #grant} and *then* reads the HLC
/// for the response. For a report, it reads the HLC and *then* calls {@link #holders}. A node that
/// a report omits therefore merges a clock at or above the report's before it counts this grantor
/// again.
///
/// Requests and releases are ordered by a *sequence*, which is a fresh timestamp of the holder's
/// HLC.
///
/// Not thread-safe.
public final class LeaseGrantor {
  /// Monotonic clocks may differ in rate by a tenth.
  private static final int MARGIN_DIVISOR = 10;

  /// @param epoch of the newest {@link Grantors} that the holder is known to have adopted
  private record Grant(long sequence, long epoch, long expiryNanos) {
    Grant merge(Grant other) {
      return new Grant(
          Math.max(sequence, other.sequence),
          Math.max(epoch, other.epoch),
          other.expiryNanos - expiryNanos > 0 ? other.expiryNanos : expiryNanos);
    }
  }

  private final long leaseNanosMax;
  private final Map<NodeId, Grant> grants = new TreeMap<>();

  public LeaseGrantor(long leaseNanosMax) {
    this.leaseNanosMax = leaseNanosMax;
  }

  /// Assumes that the previous process granted the longest lease to each of `nodes` just before it
  /// exited, because grants are not persisted.
  ///
  /// @param hlc this node's HLC, which is at or above the sequence of every request granted before
  /// @param startNanos a time after the previous process exited
  public void restarted(Collection<NodeId> nodes, long hlc, long startNanos) {
    nodes.forEach(node -> grant(node, hlc, 0, leaseNanosMax, startNanos));
  }

  /// Grants a lease and returns its length, which may be shorter than requested.
  public long grant(NodeId holder, long sequence, long epoch, long leaseNanos, long nowNanos) {
    long granted = Math.min(leaseNanos, leaseNanosMax);
    grants.merge(
        holder,
        new Grant(sequence, epoch, nowNanos + granted + granted / MARGIN_DIVISOR),
        Grant::merge);
    return granted;
  }

  /// Drops a grant that its holder has given up, unless a later request has overtaken the release.
  public void release(NodeId holder, long sequence) {
    grants.computeIfPresent(holder, (_, grant) -> grant.sequence < sequence ? null : grant);
  }

  /// Drops the grants that have expired on every holder's clock.
  public void expire(long nowNanos) {
    grants.values().removeIf(grant -> nowNanos - grant.expiryNanos >= 0);
  }

  public List<NodeId> holders() {
    return List.copyOf(grants.keySet());
  }

  /// Returns whether no holder counts a grant of this node under a configuration before `epoch`.
  public boolean holdersAdopted(long epoch) {
    return grants.values().stream().allMatch(grant -> grant.epoch >= epoch);
  }
}
