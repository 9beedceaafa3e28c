package io.halcyon.node.system;

import io.halcyon.proto.internal.v1.RenewLeaseRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Detects nodes that work, but much more slowly than the others (Huang et al., "Gray Failure: The
/// Achilles' Heel of Cloud-Scale Systems", HotOS 2017). A shard is as slow as its leader, but does
/// not wait for a slow follower.
///
/// Nodes are compared with each other, so hardware or load that slows all of them changes nothing.
/// At most a minority is marked. Thread-safe.
final class SlowNodes {
  /// A latency below this never counts as slow.
  private static final long SLOW_MICROS_MIN = 20_000;

  /// A node is slow at this multiple of the other nodes' median latency.
  private static final int FACTOR = 5;

  /// Hysteresis: leadership must not flap with a disk that is intermittently slow.
  private static final long RECOVERED_NANOS = Duration.ofSeconds(30).toNanos();

  private static final long FRESH_NANOS = Duration.ofSeconds(2).toNanos();

  /// An idle node syncs no log, and its last measurement must not mark it forever.
  private static final long MEASUREMENT_NANOS = Duration.ofSeconds(30).toNanos();

  private final long afterNanos;
  private final Map<Long, NodeLatency> latencies = new HashMap<>();

  /// A node's reported latencies, and the time since which it has been slow or healthy.
  private static final class NodeLatency {
    final Measurement sync = new Measurement();
    final Measurement peer = new Measurement();
    long reportedNanos;
    long sinceNanos;
    @Nullable String slowness;
  }

  /// A node's latest measurement of a duration; 0 if it has no recent one.
  private static final class Measurement {
    long micros;
    long takenNanos;

    /// @param reportedMicros 0 if the node has measured nothing since its last report
    void update(long reportedMicros, long nowNanos) {
      if (reportedMicros != 0 || nowNanos - takenNanos > MEASUREMENT_NANOS) {
        micros = reportedMicros;
        takenNanos = nowNanos;
      }
    }
  }

  /// @param after how long a node must have been slow; zero disables the detection
  SlowNodes(Duration after) {
    this.afterNanos = after.toNanos();
  }

  /// Discards all measurements, which date from an earlier term.
  synchronized void clear() {
    latencies.clear();
  }

  synchronized void recordReport(RenewLeaseRequest report, long nowNanos) {
    NodeLatency latency =
        latencies.computeIfAbsent(
            report.getNodeId(),
            _ -> {
              NodeLatency first = new NodeLatency();
              first.sinceNanos = nowNanos;
              return first;
            });
    latency.sync.update(report.getLogSyncMicros(), nowNanos);
    latency.peer.update(report.getPeerMicros(), nowNanos);
    latency.reportedNanos = nowNanos;
  }

  /// Returns the state with slow nodes marked and recovered nodes unmarked; the same state if
  /// nothing changes.
  synchronized ClusterState judged(ClusterState state, long nowNanos) {
    List<NodeRecord> active =
        state.getNodesList().stream()
            .filter(node -> node.getLiveness() == NodeRecord.Liveness.ACTIVE)
            .toList();
    ClusterState after = state;
    int slow = (int) active.stream().filter(node -> !node.getSlow().isEmpty()).count();
    for (int i = 0; i < state.getNodesCount(); i++) {
      NodeRecord node = state.getNodes(i);
      NodeLatency latency = latencies.get(node.getId());
      if (latency == null
          || node.getLiveness() != NodeRecord.Liveness.ACTIVE
          || stale(latency, nowNanos)) {
        continue;
      }
      // While the detection is off, an earlier mark is cleared like that of a recovered node.
      if (afterNanos > 0) {
        observe(latency, others(active, node, nowNanos), nowNanos);
      }
      long lasts = nowNanos - latency.sinceNanos;
      String slowness = latency.slowness;
      if (slowness != null
          && node.getSlow().isEmpty()
          && lasts >= afterNanos
          && 2 * (slow + 1) < active.size()) {
        after = after.toBuilder().setNodes(i, node.toBuilder().setSlow(slowness)).build();
        slow++;
      } else if (slowness == null && !node.getSlow().isEmpty() && lasts >= RECOVERED_NANOS) {
        after = after.toBuilder().setNodes(i, node.toBuilder().clearSlow()).build();
        slow--;
      }
    }
    return after;
  }

  private static boolean stale(NodeLatency latency, long nowNanos) {
    return nowNanos - latency.reportedNanos > FRESH_NANOS;
  }

  private List<NodeLatency> others(List<NodeRecord> active, NodeRecord node, long nowNanos) {
    return active.stream()
        .filter(other -> other.getId() != node.getId())
        .map(other -> latencies.get(other.getId()))
        .filter(latency -> latency != null && !stale(latency, nowNanos))
        .toList();
  }

  private static void observe(NodeLatency latency, List<NodeLatency> others, long nowNanos) {
    String disk = slowness("forcing its log to disk takes", latency, others, c -> c.sync.micros);
    String slowness =
        disk == null
            ? slowness("a message and its answer take", latency, others, c -> c.peer.micros)
            : disk;
    if ((slowness == null) != (latency.slowness == null)) {
      latency.sinceNanos = nowNanos;
    }
    latency.slowness = slowness;
  }

  private static @Nullable String slowness(
      String what,
      NodeLatency latency,
      List<NodeLatency> others,
      ToLongFunction<NodeLatency> measure) {
    List<Long> theirs =
        others.stream().map(measure::applyAsLong).filter(micros -> micros > 0).sorted().toList();
    if (theirs.isEmpty()) {
      return null;
    }
    long own = measure.applyAsLong(latency);
    long median = theirs.get((theirs.size() - 1) / 2);
    return own < SLOW_MICROS_MIN || own < FACTOR * median
        ? null
        : "%s %.1f ms, elsewhere %.1f ms".formatted(what, own / 1e3, median / 1e3);
  }
}
