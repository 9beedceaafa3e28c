package io.halcyon.router.admin;

import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.proto.v1.ClockStatus;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.HistoryHold;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.PlacementRule;
import io.halcyon.proto.v1.ReplicaLoad;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.RouterList;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.router.admin.Finding.Severity;
import io.halcyon.rpc.state.Placements;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/// Diagnoses a cluster from its nodes' reports and suggests remedies, for `halcyon doctor` and the
/// console. Pure.
public final class ClusterDiagnostics {
  /// A replica that lags by more log entries than this is reported.
  private static final long BEHIND_MAX = 10_000;

  /// Requests per second from which a shard is checked for a hot key.
  private static final double BUSY_RATE = 1_000;

  /// Backups and reports may hold a snapshot this long; a forgotten transaction does too.
  private static final Duration HELD_LONG = Duration.ofHours(1);

  /// Few commits take this long, and abandoned intents are swept soon after.
  private static final Duration INTENT_OLD = Duration.ofSeconds(10);

  /// By default, no writing transaction lives this long.
  private static final Duration INTENT_STUCK = Duration.ofMinutes(6);

  private final ClusterState state;
  private final List<ReplicaStatus> replicas;
  private final IntFunction<List<ReplicaStatus>> byShard;
  private final List<ClockStatus> clocks;
  private final RouterList routers;
  private final List<Long> silent;
  private final List<Finding> findings = new ArrayList<>();

  private ClusterDiagnostics(GetClusterResponse cluster) {
    this.state = cluster.getState();
    this.replicas = cluster.getReplicasList();
    this.byShard = ClusterSummary.byShard(replicas);
    this.clocks = cluster.getClocksList();
    this.routers = cluster.getRouters();
    this.silent = cluster.getSilentNodesList();
  }

  /// Returns the findings, the most urgent first; empty if the cluster is healthy. The same problem
  /// in several places becomes one finding.
  public static List<Finding> of(GetClusterResponse cluster) {
    ClusterDiagnostics diagnostics = new ClusterDiagnostics(cluster);
    diagnostics.run();
    diagnostics.findings.addAll(CapacityFindings.of(cluster));
    diagnostics.findings.addAll(TableMoves.findings(cluster.getTableMovesList()));
    Map<Finding, String> places = new LinkedHashMap<>();
    for (Finding each : diagnostics.findings) {
      places.merge(each.at(""), each.where(), (some, more) -> some + ", " + more);
    }
    return places.entrySet().stream()
        .map(each -> each.getKey().at(each.getValue()))
        .sorted(Comparator.comparing(Finding::severity))
        .toList();
  }

  private void run() {
    if (state.getNodesCount() == 0) {
      add(
          Severity.CRITICAL,
          "cluster",
          "this router has reached no node, or cannot serve the cluster version",
          "its /readyz says which; check that the nodes are running, that router.contacts lists "
              + "some of them, and that the router runs their release");
      return;
    }
    clocks.forEach(this::clock);
    state.getNodesList().forEach(this::node);
    state.getShardsList().forEach(this::shard);
    Placements.inUse(state).forEach(this::rule);
    problems();
    replicas.forEach(this::recentDamage);
    state.getHoldsList().forEach(this::hold);
    settings();
    findings.addAll(UpgradeFindings.of(state, routers));
  }

  private void add(Severity severity, String where, String what, String advice) {
    findings.add(new Finding(severity, where, what, advice));
  }

  private void clock(ClockStatus clock) {
    String where = clock.getNode() == 0 ? "this router" : "n" + clock.getNode();
    add(Severity.WARNING, where, clock.getProblem(), clock.getAdvice());
  }

  private void node(NodeRecord node) {
    String name = "n" + node.getId();
    boolean holds = state.getShardsList().stream().anyMatch(shard -> isOn(shard, node.getId()));
    switch (node.getLiveness()) {
      case DOWN -> {
        // A node that responds but waits for its clock needs no restart.
        boolean waits = clocks.stream().anyMatch(clock -> clock.getNode() == node.getId());
        if (!waits && (holds || !node.getDecommissioning())) {
          add(
              Severity.WARNING,
              name,
              holds ? "down, and its replicas are unavailable" : "down",
              "restart it; if it is permanently lost: halcyon admin node decommission " + name);
        }
      }
      case JOINING ->
          add(
              Severity.NOTICE,
              name,
              "joining",
              "if this persists, check its log for what it is waiting for");
      case ACTIVE -> {
        if (silent.contains(node.getId())) {
          add(
              Severity.WARNING,
              name,
              "does not answer this router",
              "check that it runs and that the router can reach it; the cluster marks it as down"
                  + " only while the system shard has a leader");
        }
        if (!node.getSlow().isEmpty()) {
          add(
              Severity.WARNING,
              name,
              "much slower than the others, so it leads no shard: " + node.getSlow(),
              "check for other load on its disk and network, or replace the machine");
        }
        if (node.getDecommissioning()) {
          add(
              Severity.NOTICE,
              name,
              holds ? "its replicas are being moved away" : "decommissioned, and empty",
              holds
                  ? "stop it when it has no replicas left; they move only to nodes with room in memory and on disk"
                  : "it can be removed permanently");
        } else if (node.getDraining()) {
          add(
              Severity.NOTICE,
              name,
              "drained: it leads no shard",
              "after the maintenance: halcyon admin node undrain " + name);
        }
      }
      case LIVENESS_UNSPECIFIED, UNRECOGNIZED -> {}
    }
  }

  private static boolean isOn(ShardRecord shard, long node) {
    return shard.getReplicasList().stream().anyMatch(replica -> replica.getNode() == node);
  }

  private void shard(ShardRecord shard) {
    String name = "s" + shard.getId();
    List<ReplicaStatus> healthy =
        byShard.apply(shard.getId()).stream()
            .filter(r -> r.getProblem().isEmpty())
            .filter(r -> isOn(shard, r.getNode()))
            .toList();
    int members = shard.getReplicasCount();
    int majority = members / 2 + 1;
    ReplicaStatus leader = ClusterSummary.leader(healthy, shard.getId());
    if (leader == null) {
      add(
          Severity.CRITICAL,
          name,
          shard.getId() == 0
              ? "the system shard has no leader: cluster metadata cannot change, and nodes will "
                  + "soon stop serving"
              : "no leader: its keys can neither be read nor written",
          healthy.size() >= majority
              ? "an election takes up to two seconds; see the logs of " + names(shard)
              : "start enough of " + names(shard) + ": it needs " + majority);
    } else if (members > 1 && healthy.size() <= majority && healthy.size() < members) {
      add(
          Severity.WARNING,
          name,
          "%d of %d replicas are healthy: one more failure loses the quorum"
              .formatted(healthy.size(), members),
          "restart the nodes that are down, or check why the replicas failed");
    }
    if (leader != null) {
      if (!leader.getDivergence().isEmpty()) {
        add(
            Severity.CRITICAL,
            name,
            "its replicas hold different data: " + leader.getDivergence(),
            "stop the node that differs and keep its data; see HalcyonReplicasDiverged in docs/operate/runbooks.md");
      }
      hotKey(name, leader.getLoad());
      intents(name, leader);
      healthy.stream()
          .filter(r -> leader.getCommitIndex() - r.getAppliedIndex() > BEHIND_MAX)
          .forEach(r ->
              add(
                  Severity.WARNING,
                  name + " on n" + r.getNode(),
                  "%,d entries behind".formatted(leader.getCommitIndex() - r.getAppliedIndex()),
                  "wait for it to catch up; if it does not, its disk or CPU is too slow"));
    }
  }

  /// The rule is not named: the console shows findings without a login.
  private void rule(PlacementRule rule) {
    Placements.problem(state, rule)
        .ifPresent(problem ->
            add(
                Severity.WARNING,
                "placement group " + rule.getGroup(),
                "its rule is not met: " + problem,
                "halcyon admin placement shows the rule; start or add nodes with its labels, or change it"));
  }

  private void intents(String shard, ReplicaStatus leader) {
    Duration age = Duration.ofMillis(leader.getOldestIntentMillis());
    if (age.compareTo(INTENT_OLD) >= 0) {
      add(
          age.compareTo(INTENT_STUCK) >= 0 ? Severity.WARNING : Severity.NOTICE,
          shard,
          "%,d unresolved intents, the oldest for %,d s: watches, feeds and backups wait for them"
              .formatted(leader.getIntents(), age.toSeconds()),
          "look for a large commit with halcyon admin txn list; intents of a dead router "
              + "are resolved once the anchor's shard has a leader");
    }
  }

  /// Reports a shard whose load is mostly on one key, where more shards do not help. The key is not
  /// named, because the console's overview shows no keys.
  private void hotKey(String shard, ReplicaLoad load) {
    if (load.getRate() >= BUSY_RATE && load.getHotKeysCount() > 0) {
      double part = load.getHotKeys(0).getRate() / load.getRate();
      if (part > 0.5) {
        add(
            Severity.NOTICE,
            shard,
            "%.0f %% of %,.0f requests a second are for one key"
                .formatted(100 * part, load.getRate()),
            "find the key with halcyon admin hot; spread its writes over several keys, or "
                + "cache its reads");
      }
    }
  }

  private static String names(ShardRecord shard) {
    return shard.getReplicasList().stream()
        .map(ReplicaRecord::getNode)
        .sorted()
        .map(id -> "n" + id)
        .collect(Collectors.joining(", "));
  }

  /// Reports replicas that have stopped themselves. Those of a node that does not respond are in
  /// the finding about the node.
  private void problems() {
    Map<String, List<String>> places = new TreeMap<>();
    for (ReplicaStatus replica : replicas) {
      boolean down =
          silent.contains(replica.getNode())
              || state.getNodesList().stream()
                  .anyMatch(n ->
                      n.getId() == replica.getNode()
                          && n.getLiveness() == NodeRecord.Liveness.DOWN);
      if (!replica.getProblem().isEmpty() && !down) {
        places
            .computeIfAbsent(
                "n%d: %s".formatted(replica.getNode(), replica.getProblem()),
                _ -> new ArrayList<>())
            .add("s" + replica.getShard());
      }
    }
    places.forEach((problem, shards) -> {
      int colon = problem.indexOf(':');
      add(
          Severity.WARNING,
          problem.substring(0, colon) + " " + String.join(", ", shards),
          problem.substring(colon + 2),
          "a failed replica is replaced from the others; if it stays, see the node's log and docs/operate/disaster-recovery.md");
    });
  }

  private void recentDamage(ReplicaStatus replica) {
    if (replica.getProblem().isEmpty() && !replica.getRecentDamage().isEmpty()) {
      add(
          Severity.NOTICE,
          "n%d s%d".formatted(replica.getNode(), replica.getShard()),
          "serves again, but was damaged within the last day: " + replica.getRecentDamage(),
          "check the node's disk, and replace it if the kernel logs errors or this happens again");
    }
  }

  private void hold(HistoryHold hold) {
    Duration age =
        Duration.ofMillis(hold.getRenewedMillis() - HlcTimestamp.millisOf(hold.getTimestamp()));
    if (age.compareTo(HELD_LONG) >= 0) {
      add(
          Severity.WARNING,
          "router " + hold.getHolder(),
          ("holds a snapshot that is %d h %d min old: MVCC versions written since then "
                  + "cannot be garbage collected")
              .formatted(age.toHours(), age.toMinutesPart()),
          "unless it is a backup or a feed: halcyon admin txn list shows the transaction, and"
              + " halcyon admin txn abort ends it");
    }
  }

  private void settings() {
    int wanted = ClusterSummary.replicationFactor(state);
    List<String> fewer =
        state.getShardsList().stream()
            .filter(shard -> shard.getReplicasCount() < wanted)
            .map(shard -> "s" + shard.getId())
            .toList();
    if (!fewer.isEmpty()) {
      add(
          Severity.WARNING,
          String.join(", ", fewer),
          "fewer than %d replicas".formatted(wanted),
          "add nodes: missing replicas are created automatically");
    }
    long active =
        Placements.members(state).stream()
            .filter(node -> node.getLiveness() == NodeRecord.Liveness.ACTIVE && !node.getDraining())
            .count();
    int system = Placements.systemReplicas(wanted, (int) active);
    if (system > wanted
        && state.getShardsList().stream()
            .anyMatch(shard ->
                shard.getId() == 0 && !shard.hasMove() && shard.getReplicasCount() < system)) {
      add(
          Severity.NOTICE,
          "s0",
          "the system shard has fewer than %d replicas".formatted(system),
          "if this persists, give the other nodes room in memory and on disk");
    }
    if (state.getShardsList().stream().allMatch(shard -> shard.getReplicasCount() == 1)) {
      add(
          Severity.NOTICE,
          "cluster",
          "the data is not replicated",
          "take backups: if the disk is lost, so is the data");
    }
    if (ClusterSettings.PAUSED.equals(state.getSettingsOrDefault(ClusterSettings.REBALANCE, ""))) {
      add(
          Severity.NOTICE,
          "cluster",
          "balancing is paused",
          "to resume it: halcyon admin rebalance resume");
    }
  }
}
