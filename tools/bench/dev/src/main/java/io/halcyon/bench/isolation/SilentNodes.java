package io.halcyon.bench.isolation;

import io.halcyon.bench.cluster.Cluster;
import io.halcyon.bench.cluster.Waits;
import io.halcyon.chaos.cluster.Backend;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.cluster.Topology;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Measures commit latency while one node is unresponsive. With two data shards on three nodes, the
/// spare node leads either nothing or only the system shard, so the outage of each role can be
/// tested separately.
final class SilentNodes {
  static final int SHARDS = 2;

  private static final int OTHER_SHARDS_MILLIS_MAX = 300;
  private static final int FAILOVER_MILLIS_MAX = 3_000;

  /// Longer than a liveness lease, an election and the failover target.
  private static final Duration FAULT = Duration.ofSeconds(5);

  /// Between the last leader change and a fault.
  private static final Duration SETTLE = Duration.ofSeconds(3);

  private final Cluster cluster;
  private final Report report;

  SilentNodes(Cluster cluster, Report report) {
    this.cluster = cluster;
    this.report = report;
  }

  /// @param variant appended to the name of each fault
  void leaders(String variant) throws SQLException, InterruptedException {
    try (ShardProbes probes = new ShardProbes(cluster)) {
      probes.start();
      // Each data shard is tested, because SQL may depend on the shard that stores its catalog.
      int shard = 1;
      for (NodeOutage outage : possible(NodeOutage.FROZEN, NodeOutage.CUT_OFF)) {
        dataLeader(probes, shard++, outage, variant);
        systemLeader(probes, outage, variant);
      }
    }
  }

  private void dataLeader(ShardProbes probes, int shard, NodeOutage outage, String variant)
      throws InterruptedException {
    ServerId node = preferredLeader(shard);
    arrange(spareNode(), node, List.of(shard));
    probes.takeAll();
    outage.begin(cluster.driver(), node);
    Waits.elapse(FAULT);
    String name = "leader of s" + shard + " " + outage.title() + variant;
    commits(name + ": other shards", probes.take(each -> each != shard), OTHER_SHARDS_MILLIS_MAX);
    ShardProbes.Latencies own = probes.take(each -> each == shard);
    report.figure(
        name + ": own shard back after",
        Math.min(own.impatient().longestMillis(), own.puts().longestMillis()),
        "ms",
        Report.Target.atMost(FAILOVER_MILLIS_MAX),
        "a put in flight waited %s ms, an UPDATE %s ms; observed for %d s"
            .formatted(
                Report.number(own.puts().longestMillis()),
                Report.number(own.updates().longestMillis()),
                FAULT.toSeconds()));
    outage.end(cluster.driver(), node);
  }

  private void systemLeader(ShardProbes probes, NodeOutage outage, String variant)
      throws InterruptedException {
    ServerId node = spareNode();
    arrange(node, node, List.of(Topology.SYSTEM_SHARD));
    List<ServerId> others = Cluster.NODES.stream().filter(each -> !each.equals(node)).toList();
    probes.takeAll();
    long start = System.nanoTime();
    outage.begin(cluster.driver(), node);
    boolean elected =
        Waits.until(
            () ->
                others.stream()
                    .anyMatch(
                        each -> cluster.driver().ledShards(each).contains(Topology.SYSTEM_SHARD)),
            FAULT);
    double electedMillis = Waits.secondsSince(start) * 1e3;
    Waits.elapse(FAULT.minusNanos(System.nanoTime() - start));
    String name = "system leader " + outage.title() + variant;
    commits(name + ": data shards", probes.takeAll(), OTHER_SHARDS_MILLIS_MAX);
    report.figure(
        name + ": own shard back after",
        electedMillis,
        "ms",
        Report.Target.atMost(FAILOVER_MILLIS_MAX),
        elected ? "until another node leads it" : "still without a leader");
    outage.end(cluster.driver(), node);
  }

  private void commits(String name, ShardProbes.Latencies latencies, int targetMillis) {
    report.latency(name + ", key-value", latencies.puts(), targetMillis);
    report.latency(name + ", SQL", latencies.updates(), targetMillis);
  }

  /// Places the leaders, and checks that the victim then leads exactly the intended shards.
  private void arrange(ServerId systemLeader, ServerId victim, List<Integer> intended)
      throws InterruptedException {
    long deadline = System.nanoTime() + Waits.TIMEOUT.toNanos();
    do {
      cluster.balance();
      cluster.moveLeader(Topology.SYSTEM_SHARD, systemLeader);
      Waits.elapse(SETTLE);
      if (cluster.driver().ledShards(victim).equals(intended)) {
        return;
      }
    } while (System.nanoTime() - deadline < 0);
    throw new IllegalStateException(victim + " does not stay the leader of exactly " + intended);
  }

  private ServerId preferredLeader(int shard) {
    return cluster.admin().topology().shard(shard).replicas().getFirst();
  }

  private ServerId spareNode() {
    List<ServerId> spare = new ArrayList<>(Cluster.NODES);
    cluster
        .admin()
        .topology()
        .dataShards()
        .forEach(shard -> spare.remove(shard.replicas().getFirst()));
    return spare.getFirst();
  }

  private List<NodeOutage> possible(NodeOutage... wanted) {
    List<NodeOutage> possible = new ArrayList<>(List.of(wanted));
    if (cluster.driver().network().isEmpty() && possible.remove(NodeOutage.CUT_OFF)) {
      report.failure("node cut off", Backend.NETNS.obstacle().orElse("no network namespaces"));
    }
    return possible;
  }
}
