package io.halcyon.bench.scaleout;

import io.halcyon.bench.cluster.MetricsScrape;
import io.halcyon.bench.load.CpuTime;
import java.util.Set;
import java.util.stream.Collectors;

/// What one node has used, in total, per second or per transaction.
///
/// @param cpu seconds, without the JIT compiler
/// @param jit seconds of the JIT compiler's threads
/// @param requests from routers
/// @param entries of Raft logs, applied as a leader or follower
/// @param ledEntries the part of them in the shards that it leads
/// @param peerMessages sent to other nodes: Raft, timestamp leases, probes and floor aggregation
/// @param clockFrames sent to other nodes with nothing but a clock
record NodeUsage(
    double cpu,
    double jit,
    double requests,
    double entries,
    double ledEntries,
    double peerMessages,
    double clockFrames) {
  private static final String APPLIED = "halcyon_replica_applied_index";

  static NodeUsage of(CpuTime cpu, MetricsScrape metrics) {
    return new NodeUsage(
        cpu.work(),
        cpu.jit(),
        required(metrics, "halcyon_node_operation_duration_seconds_count")
            + metrics.sum("halcyon_node_operation_failures_total"),
        required(metrics, APPLIED),
        ledEntries(metrics),
        required(metrics, "halcyon_peer_messages_sent_total"),
        required(metrics, "halcyon_peer_clock_frames_sent_total"));
  }

  private static double ledEntries(MetricsScrape metrics) {
    Set<String> led =
        metrics
            .named("halcyon_replica_leader")
            .filter(sample -> sample.value() > 0)
            .map(sample -> sample.label("shard"))
            .collect(Collectors.toSet());
    return metrics
        .named(APPLIED)
        .filter(sample -> led.contains(sample.label("shard")))
        .mapToDouble(MetricsScrape.Sample::value)
        .sum();
  }

  private static double required(MetricsScrape metrics, String name) {
    if (metrics.named(name).findAny().isEmpty()) {
      throw new IllegalStateException("a node has no metric " + name);
    }
    return metrics.sum(name);
  }

  NodeUsage minus(NodeUsage other) {
    return new NodeUsage(
        cpu - other.cpu,
        jit - other.jit,
        requests - other.requests,
        entries - other.entries,
        ledEntries - other.ledEntries,
        peerMessages - other.peerMessages,
        clockFrames - other.clockFrames);
  }

  NodeUsage times(double factor) {
    return new NodeUsage(
        cpu * factor,
        jit * factor,
        requests * factor,
        entries * factor,
        ledEntries * factor,
        peerMessages * factor,
        clockFrames * factor);
  }

  /// Returns the requests from routers and their responses.
  double routerMessages() {
    return 2 * requests;
  }

  double messages() {
    return routerMessages() + peerMessages + clockFrames;
  }
}
