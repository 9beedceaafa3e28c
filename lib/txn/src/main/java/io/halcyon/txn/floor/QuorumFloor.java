package io.halcyon.txn.floor;

import io.halcyon.core.id.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Rule C2: computes a timestamp that every present and future holder of a {@link TimestampLease}
/// has reached.
///
/// A grantor reports its clock and its holders. The report *covers* c if that clock and the clocks
/// of those holders have reached c. The floor is the greatest c that a quorum of reports covers.
/// Any lease includes a grantor of that quorum, which either listed the holder or granted later
/// with a clock at or above c. The floor thus stays true for ever, however old the reports are.
///
/// Thread-safe. {@link #passed} takes no lock for a timestamp that has passed before.
public final class QuorumFloor {
  private record Report(long hlc, List<NodeId> holders) {}

  private final NodeId self;
  // Guarded by this object's lock, as are writes of the volatile fields.
  private final Map<NodeId, Long> clocks = new HashMap<>();
  private final Map<NodeId, Report> reports = new HashMap<>();
  private @Nullable List<NodeId> ownHolders;
  private volatile Grantors grantors = Grantors.NONE;
  private volatile long floor;

  public QuorumFloor(NodeId self) {
    this.self = self;
  }

  public NodeId self() {
    return self;
  }

  public Grantors grantors() {
    return grantors;
  }

  /// Switches to a newer grantor configuration for counting reports.
  public synchronized void adopt(Grantors newer) {
    grantors = newer;
  }

  /// Records that a node's clock has reached `hlc`.
  public synchronized void recordClock(NodeId node, long hlc) {
    clocks.merge(node, hlc, Math::max);
  }

  /// Returns whether a node's clock is known to have reached `hlc`.
  public synchronized boolean hasReached(NodeId node, long hlc) {
    return clocks.getOrDefault(node, 0L) >= hlc;
  }

  /// Records another grantor's report. Its configuration must already be adopted.
  public synchronized void reported(NodeId grantor, long hlc, List<NodeId> holders) {
    Report known = reports.get(grantor);
    if (known == null || known.hlc <= hlc) {
      reports.put(grantor, new Report(hlc, holders));
    }
  }

  /// Merges a floor that another node has computed.
  public synchronized void relayed(long otherFloor) {
    floor = Math.max(floor, otherFloor);
  }

  /// Sets the holders of this node's own grants; called before a grant is sent.
  public synchronized void ownHolders(List<NodeId> holders) {
    ownHolders = holders;
  }

  /// Returns whether a version at `timestamp` may be shown.
  public boolean passed(long timestamp, long ownHlc) {
    return timestamp <= floor || timestamp <= floor(ownHlc);
  }

  /// Returns the greatest timestamp that may be shown; 0 without grantors.
  ///
  /// @param ownHlc read before this call
  public synchronized long floor(long ownHlc) {
    recordOwnClock(ownHlc);
    if (grantors.enabled()) {
      floor = Math.max(floor, grantors.quorumValue(this::covered));
    }
    return floor;
  }

  /// Returns the other grantors and holders that are not known to have reached `timestamp`.
  public synchronized Set<NodeId> lagging(long timestamp, long ownHlc) {
    recordOwnClock(ownHlc);
    Set<NodeId> lagging = new TreeSet<>();
    List<NodeId> checked = List.of();
    for (NodeId grantor : grantors.all()) {
      Report report = reports.get(grantor);
      if (report == null || report.hlc < timestamp) {
        lagging.add(grantor);
      }
      if (report == null || report.holders.equals(checked)) {
        continue;
      }
      checked = report.holders;
      for (NodeId holder : checked) {
        if (clocks.getOrDefault(holder, 0L) < timestamp) {
          lagging.add(holder);
        }
      }
    }
    lagging.remove(self);
    return lagging;
  }

  private void recordOwnClock(long ownHlc) {
    recordClock(self, ownHlc);
    if (ownHolders != null) {
      reported(self, ownHlc, ownHolders);
    }
  }

  private long covered(NodeId grantor) {
    Report report = reports.get(grantor);
    if (report == null) {
      return 0;
    }
    long least = report.hlc;
    for (NodeId holder : report.holders) {
      if (least <= floor) {
        break; // this report cannot raise the floor
      }
      least = Math.min(least, clocks.getOrDefault(holder, 0L));
    }
    return least;
  }
}
