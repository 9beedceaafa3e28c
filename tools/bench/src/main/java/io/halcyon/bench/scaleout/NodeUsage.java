package io.halcyon.bench.scaleout;

import io.halcyon.bench.cluster.MetricsScrape;
import io.halcyon.bench.load.CpuTime;

/// What one node has used, in total or per second.
///
/// @param cpu seconds, without the JIT compiler
/// @param jit seconds of the JIT compiler's threads
/// @param routerMessages requests from routers and their responses
/// @param peerMessages sent to other nodes: Raft, timestamp leases, probes and floor aggregation
/// @param clockFrames sent to other nodes with nothing but a clock
record NodeUsage(
    double cpu, double jit, double routerMessages, double peerMessages, double clockFrames) {
  static NodeUsage of(CpuTime cpu, MetricsScrape metrics) {
    return new NodeUsage(
        cpu.work(),
        cpu.jit(),
        2
            * (required(metrics, "halcyon_node_operation_duration_seconds_count")
                + metrics.sum("halcyon_node_operation_failures_total")),
        required(metrics, "halcyon_peer_messages_sent_total"),
        required(metrics, "halcyon_peer_clock_frames_sent_total"));
  }

  private static double required(MetricsScrape metrics, String name) {
    if (metrics.named(name).findAny().isEmpty()) {
      throw new IllegalStateException("a node has no metric " + name);
    }
    return metrics.sum(name);
  }

  NodeUsage perSecondSince(NodeUsage earlier, double seconds) {
    return new NodeUsage(
        (cpu - earlier.cpu) / seconds,
        (jit - earlier.jit) / seconds,
        (routerMessages - earlier.routerMessages) / seconds,
        (peerMessages - earlier.peerMessages) / seconds,
        (clockFrames - earlier.clockFrames) / seconds);
  }

  double messages() {
    return routerMessages + peerMessages + clockFrames;
  }
}
