package io.halcyon.bench.scaleout;

import io.halcyon.bench.cluster.MetricsScrape;
import io.halcyon.bench.load.CpuTime;

/// What one node has used, in total, per second or per transaction.
///
/// @param cpu seconds, without the JIT compiler
/// @param requests from routers
/// @param entries of Raft logs, applied as a leader or follower
record NodeUsage(double cpu, double requests, double entries) {
  static NodeUsage of(CpuTime cpu, MetricsScrape metrics) {
    return new NodeUsage(
        cpu.work(),
        required(metrics, "halcyon_node_operation_duration_seconds_count")
            + metrics.sum("halcyon_node_operation_failures_total"),
        required(metrics, "halcyon_replica_applied_index"));
  }

  private static double required(MetricsScrape metrics, String name) {
    if (metrics.named(name).findAny().isEmpty()) {
      throw new IllegalStateException("a node has no metric " + name);
    }
    return metrics.sum(name);
  }

  NodeUsage minus(NodeUsage other) {
    return new NodeUsage(cpu - other.cpu, requests - other.requests, entries - other.entries);
  }

  NodeUsage times(double factor) {
    return new NodeUsage(cpu * factor, requests * factor, entries * factor);
  }
}
