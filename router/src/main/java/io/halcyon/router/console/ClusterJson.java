package io.halcyon.router.console;

import com.fasterxml.jackson.core.JsonGenerator;
import io.halcyon.core.config.ClusterSettings;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.RingChange;
import io.halcyon.proto.v1.RingRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.proto.v1.ShardingDecision;
import io.halcyon.proto.v1.VnodeLoad;
import io.halcyon.router.activity.RecentEvents;
import io.halcyon.router.admin.ClusterSummary;
import io.halcyon.router.admin.Finding;
import io.halcyon.router.admin.ShardingReport;
import io.halcyon.router.admin.TableMoves;
import io.halcyon.rpc.state.ColocationUsage;
import io.halcyon.rpc.state.RingChanges;
import io.halcyon.rpc.version.Build;
import io.halcyon.rpc.version.ClusterVersions;
import io.halcyon.rpc.version.Upgrade;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Renders a cluster as JSON for the console: `clusterId`, `ringEpoch`, `health`, `findings`,
/// `nodes`, `shards`, `ring` (entries `[from, to, shard, goal]`, with bounds as fractions from 0 to
/// 1), `hot` virtual nodes, `colocationGroups`, `events`, `decisions` about splits and merges,
/// `tableMoves`, `clusterVersion`, the `releases` of nodes and routers, and `change` while a ring
/// change is in progress.
final class ClusterJson {
  private static final int HOT_SHOWN = 8;

  private final GetClusterResponse cluster;
  private final ClusterState state;
  private final List<ReplicaStatus> replicas;
  private final IntFunction<List<ReplicaStatus>> byShard;
  private final Map<Integer, Double> shares;
  private final JsonGenerator json;

  private ClusterJson(GetClusterResponse cluster, JsonGenerator json) {
    this.cluster = cluster;
    this.state = cluster.getState();
    this.replicas = cluster.getReplicasList();
    this.byShard = ClusterSummary.byShard(replicas);
    this.shares = ClusterSummary.tokenFractions(state.getRing());
    this.json = json;
  }

  static String of(
      GetClusterResponse cluster, List<Finding> findings, RecentEvents<String> events) {
    return Json.object(json -> {
      new ClusterJson(cluster, json).write(findings);
      Json.dated(json, "events", events, what -> json.writeStringField("what", what));
      decisions(cluster, json);
      colocationGroups(cluster, json);
      releases(cluster, json);
    });
  }

  /// Databases are not named: the overview needs no login.
  private static void colocationGroups(GetClusterResponse cluster, JsonGenerator json)
      throws IOException {
    List<ColocationUsage> busiestFirst =
        ColocationUsage.of(cluster).stream()
            .sorted(
                Comparator.comparingDouble(ColocationUsage::rate)
                    .thenComparingLong(ColocationUsage::bytes)
                    .reversed())
            .toList();
    Json.objects(
        json,
        "colocationGroups",
        busiestFirst,
        group -> {
          json.writeNumberField("group", group.group());
          json.writeNumberField("shard", group.shard());
          json.writeNumberField("leader", group.leader());
          json.writeNumberField("bytes", group.bytes());
          json.writeNumberField("rate", group.rate());
        });
  }

  private static void releases(GetClusterResponse cluster, JsonGenerator json) throws IOException {
    json.writeNumberField("clusterVersion", ClusterVersions.of(cluster.getState()));
    Json.objects(
        json,
        "releases",
        new Upgrade(cluster.getState(), cluster.getRouters()).servers(),
        server -> {
          Build build = server.build();
          json.writeStringField("process", server.name());
          json.writeStringField("release", build.release());
          json.writeStringField("commit", build.commit());
          json.writeStringField(
              "clusterVersions", build.release().isEmpty() ? "" : build.versions().toString());
        });
  }

  private static void decisions(GetClusterResponse cluster, JsonGenerator json) throws IOException {
    Json.objects(
        json,
        "tableMoves",
        cluster.getTableMovesList(),
        move -> {
          json.writeNumberField("atMillis", move.getMillis());
          json.writeStringField("action", TableMoves.change(move));
          json.writeStringField("reason", move.getReason());
          json.writeStringField("heldBack", move.getHeldBack());
        });
    List<ShardingDecision> decisions = ShardingReport.decisions(cluster);
    Json.objects(
        json,
        "decisions",
        decisions,
        decision -> {
          json.writeNumberField("atMillis", decision.getMillis());
          json.writeStringField("action", ShardingReport.change(decision));
          json.writeStringField("reason", decision.getReason());
          json.writeStringField("heldBack", decision.getHeldBack());
        });
    if (decisions.isEmpty()) {
      json.writeStringField("whyNoDecisions", ShardingReport.NO_DECISIONS);
    }
  }

  private void write(List<Finding> findings) throws IOException {
    json.writeStringField("clusterId", state.getClusterId());
    json.writeNumberField("ringEpoch", state.getRing().getEpoch());
    json.writeStringField("health", health(findings));
    json.writeArrayFieldStart("findings");
    for (Finding finding : findings) {
      json.writeStartObject();
      json.writeStringField("severity", finding.severity().name());
      json.writeStringField("where", finding.where());
      json.writeStringField("what", finding.what());
      json.writeStringField("advice", finding.advice());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeArrayFieldStart("nodes");
    for (NodeRecord node : state.getNodesList()) {
      node(node);
    }
    json.writeEndArray();
    json.writeArrayFieldStart("shards");
    for (ShardRecord shard : state.getShardsList()) {
      shard(shard);
    }
    json.writeEndArray();
    ring();
    change();
    hot();
  }

  private String health(List<Finding> findings) {
    List<Integer> leaderless =
        state.getShardsList().stream()
            .map(ShardRecord::getId)
            .filter(shard -> leader(shard) == null)
            .toList();
    if (leaderless.containsAll(shares.keySet())) {
      return "unavailable";
    }
    if (!leaderless.isEmpty()) {
      return "partly unavailable";
    }
    var worst = findings.stream().map(Finding::severity).min(Comparator.naturalOrder());
    return switch (worst.orElse(Finding.Severity.NOTICE)) {
      case CRITICAL -> "needs urgent attention";
      case WARNING -> "needs attention";
      case NOTICE -> "healthy";
    };
  }

  private @Nullable ReplicaStatus leader(int shard) {
    return ClusterSummary.leader(
        byShard.apply(shard).stream().filter(replica -> replica.getProblem().isEmpty()).toList(),
        shard);
  }

  private void hot() throws IOException {
    record Vnode(int shard, long token) {}
    // Sums all replicas: followers serve stale reads, and a recent leader still reports its rate.
    Map<Vnode, Double> rates = new HashMap<>();
    for (ReplicaStatus replica : replicas) {
      for (VnodeLoad load : replica.getLoad().getVnodesList()) {
        rates.merge(new Vnode(replica.getShard(), load.getToken()), load.getRate(), Double::sum);
      }
    }
    double all = rates.values().stream().mapToDouble(Double::doubleValue).sum();
    var hottest =
        rates.entrySet().stream()
            .filter(each -> each.getValue() > 0)
            .sorted(Map.Entry.<Vnode, Double>comparingByValue().reversed())
            .limit(HOT_SHOWN)
            .toList();
    Json.objects(
        json,
        "hot",
        hottest,
        each -> {
          json.writeNumberField("shard", each.getKey().shard());
          json.writeStringField("token", "%016x".formatted(each.getKey().token()));
          json.writeNumberField("rate", each.getValue());
          json.writeNumberField("share", each.getValue() / all);
        });
  }

  private void node(NodeRecord node) throws IOException {
    List<ReplicaStatus> own =
        replicas.stream().filter(replica -> replica.getNode() == node.getId()).toList();
    json.writeStartObject();
    json.writeNumberField("id", node.getId());
    json.writeStringField("state", name(node));
    json.writeStringField("address", node.getRpcAddress());
    if (!cluster.getSilentNodesList().contains(node.getId())) {
      json.writeNumberField("bytes", own.stream().mapToLong(ReplicaStatus::getStoreBytes).sum());
    }
    json.writeObjectFieldStart("labels");
    for (Map.Entry<String, String> label : node.getLabelsMap().entrySet()) {
      json.writeStringField(label.getKey(), label.getValue());
    }
    json.writeEndObject();
    json.writeArrayFieldStart("replicas");
    for (ReplicaStatus replica : own) {
      json.writeStartObject();
      json.writeNumberField("shard", replica.getShard());
      json.writeStringField("role", replica.getRole());
      json.writeBooleanField("leads", leads(replica));
      json.writeStringField("problem", replica.getProblem());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static boolean leads(ReplicaStatus replica) {
    return replica.getLeaderNode() == replica.getNode();
  }

  private String name(NodeRecord node) {
    if (ClusterSummary.isSilent(cluster, node)) {
      return "no answer";
    }
    if (node.getLiveness() == NodeRecord.Liveness.ACTIVE && node.getDecommissioning()) {
      return "decommissioning";
    }
    return node.getLiveness() == NodeRecord.Liveness.ACTIVE && node.getDraining()
        ? "drained"
        : node.getLiveness().name().toLowerCase(Locale.ROOT);
  }

  private void shard(ShardRecord shard) throws IOException {
    List<ReplicaStatus> own = byShard.apply(shard.getId());
    ReplicaStatus leader = leader(shard.getId());
    long behind =
        leader == null
            ? 0
            : own.stream()
                .filter(replica -> replica.getProblem().isEmpty())
                .mapToLong(replica -> leader.getCommitIndex() - replica.getAppliedIndex())
                .max()
                .orElse(0);
    json.writeStartObject();
    json.writeNumberField("id", shard.getId());
    json.writeNumberField("group", shard.getGroup());
    json.writeNumberField("leader", leader == null ? 0 : leader.getNode());
    json.writeNumberField("behind", Math.max(0, behind));
    json.writeNumberField(
        "bytes", own.stream().mapToLong(ReplicaStatus::getStoreBytes).max().orElse(0));
    json.writeNumberField("share", shares.getOrDefault(shard.getId(), 0.0));
    json.writeBooleanField("purging", own.stream().anyMatch(ReplicaStatus::getPurging));
    json.writeEndObject();
  }

  private void ring() throws IOException {
    RingRecord ring = state.getRing();
    RingChange change = state.getRingChange();
    json.writeArrayFieldStart("ring");
    for (int i = 0; i < ring.getTokensCount(); i++) {
      if (PlacementGroups.ofToken(ring.getTokens(i)) != PlacementGroups.UNPINNED) {
        break; // pinned tokens are too few to draw
      }
      double from = ClusterSummary.fractionBelow(ring.getTokens(i));
      json.writeStartArray();
      json.writeNumber(from);
      json.writeNumber(from + ClusterSummary.width(ring, i));
      json.writeNumber(ring.getShards(i));
      json.writeNumber(state.hasRingChange() ? change.getGoal().getShards(i) : ring.getShards(i));
      json.writeEndArray();
    }
    json.writeEndArray();
  }

  private void change() throws IOException {
    boolean paused =
        ClusterSettings.PAUSED.equals(state.getSettingsOrDefault(ClusterSettings.REBALANCE, ""));
    json.writeBooleanField("rebalancingPaused", paused);
    if (!state.hasRingChange()) {
      return;
    }
    RingChange change = state.getRingChange();
    int left = RingChanges.vnodesLeft(state);
    json.writeObjectFieldStart("change");
    json.writeStringField("what", RingChanges.describe(change));
    json.writeBooleanField("undoing", RingChanges.isUndo(change));
    json.writeNumberField("vnodes", Math.max(left, change.getVnodes()));
    json.writeNumberField("vnodesLeft", left);
    json.writeNumberField("bytes", change.getBytes() + state.getTokenMove().getBytes());
    json.writeNumberField("startedMillis", change.getStartedMillis());
    json.writeNumberField("elapsedMillis", cluster.getNowMillis() - change.getStartedMillis());
    json.writeBooleanField("paused", paused && !change.getDespitePause());
    json.writeEndObject();
  }
}
