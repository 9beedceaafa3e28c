package io.halcyon.bench.scaleout;

import io.halcyon.bench.cluster.MetricsScrape;
import io.halcyon.bench.cluster.Waits;
import io.halcyon.bench.load.ProcessUsage;
import io.halcyon.chaos.cluster.LocalCluster;
import io.halcyon.chaos.cluster.ServerId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The nodes' usage per second over one measured period.
record Window(List<NodeUsage> nodes) {
  /// How long the work that a load leaves behind may last.
  static final Duration MARGIN = Duration.ofSeconds(2);

  /// One node's counters at one time.
  record Sample(NodeUsage totals, long nanos) {
    /// @param idle the node's usage per second without load, which is subtracted
    NodeUsage perTransactionSince(Sample earlier, NodeUsage idle, long transactions) {
      return totals
          .minus(earlier.totals)
          .minus(idle.times((nanos - earlier.nanos) / 1e9))
          .times(1.0 / (double) transactions);
    }
  }

  /// Waits for `delay`, then measures for `length`. Each node is timed by its own two samples.
  static Window measure(LocalCluster cluster, Duration delay, Duration length)
      throws IOException, InterruptedException {
    Waits.elapse(delay);
    List<Sample> before = sample(cluster);
    Waits.elapse(length);
    List<Sample> after = sample(cluster);
    List<NodeUsage> nodes = new ArrayList<>();
    for (int i = 0; i < before.size(); i++) {
      double seconds = (after.get(i).nanos() - before.get(i).nanos()) / 1e9;
      nodes.add(after.get(i).totals().minus(before.get(i).totals()).times(1 / seconds));
    }
    return new Window(nodes);
  }

  static List<Sample> sample(LocalCluster cluster) throws IOException {
    List<Sample> samples = new ArrayList<>();
    for (ServerId node : cluster.servers().stream().filter(ServerId::isNode).toList()) {
      MetricsScrape metrics = MetricsScrape.parse(cluster.metrics(node));
      samples.add(
          new Sample(
              NodeUsage.of(new ProcessUsage(List.of(cluster.pid(node))).jvmCpuTime(), metrics),
              System.nanoTime()));
    }
    return samples;
  }
}
