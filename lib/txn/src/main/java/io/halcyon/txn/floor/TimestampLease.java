package io.halcyon.txn.floor;

import io.halcyon.core.id.NodeId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The holder's side of rule C4: a node may assign timestamps while it has unexpired grants from a
/// quorum of {@link Grantors}.
///
/// A grant is timed on the holder's monotonic clock from before its request. An operation checks
/// {@link #valid} after it arrives and takes its timestamp afterwards. It needs no second check:
/// anything shown later was concurrent with it.
///
/// {@link #valid} may be called by any thread and takes no lock; other calls must not overlap.
public final class TimestampLease {
  private record Validity(long expiryNanos, long minHlc) {}

  private final Map<NodeId, Long> expiryNanos = new HashMap<>();
  private Grantors grantors = Grantors.NONE;
  private long releasedSequence;
  private volatile @Nullable Validity validity;

  /// Switches to a newer grantor configuration for counting grants.
  public void adopt(Grantors newer, long nowNanos) {
    grantors = newer;
    count(nowNanos);
  }

  /// Records a grant. Its clock must already be merged and its configuration adopted.
  ///
  /// @param sequence the sequence of the request
  /// @param sentNanos the monotonic clock before the request was sent
  public void granted(NodeId grantor, long sequence, long sentNanos, long leaseNanos) {
    if (sequence > releasedSequence) {
      expiryNanos.merge(grantor, sentNanos + leaseNanos, (a, b) -> b - a > 0 ? b : a);
      count(sentNanos);
    }
  }

  /// Gives up all grants, including those in flight. The caller notifies the grantors afterwards.
  public void release(long sequence) {
    releasedSequence = sequence;
    expiryNanos.clear();
    validity = null;
  }

  /// Returns whether an operation may begin.
  public boolean valid(long nowNanos, long ownHlc) {
    Validity known = validity;
    return known != null && nowNanos - known.expiryNanos < 0 && ownHlc >= known.minHlc;
  }

  /// @param pastNanos any recent reading; monotonic readings compare only by their differences
  private void count(long pastNanos) {
    long left = grantors.quorumValue(node -> expiryNanos.getOrDefault(node, pastNanos) - pastNanos);
    validity =
        grantors.enabled() && left > 0 ? new Validity(pastNanos + left, grantors.minHlc()) : null;
  }
}
