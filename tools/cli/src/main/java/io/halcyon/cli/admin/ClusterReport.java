package io.halcyon.cli.admin;

import io.halcyon.cli.output.ByteCount;
import io.halcyon.cli.output.OutputFormat;
import io.halcyon.cli.output.Printer;
import io.halcyon.cli.output.Row;
import io.halcyon.cli.output.Terminal;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.router.admin.ClusterSummary;
import io.halcyon.rpc.state.Placements;
import io.halcyon.rpc.version.Build;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Prints a cluster's nodes and shards with their status.
public final class ClusterReport {
  private final ClusterState state;
  private final List<ReplicaStatus> replicas;
  private final IntFunction<List<ReplicaStatus>> byShard;
  private final Map<Integer, Double> shares;
  private final Predicate<NodeRecord> silent;

  public ClusterReport(GetClusterResponse cluster) {
    this.state = cluster.getState();
    this.replicas = cluster.getReplicasList();
    this.silent = node -> ClusterSummary.isSilent(cluster, node);
    this.byShard = ClusterSummary.byShard(replicas);
    this.shares = ClusterSummary.tokenFractions(state.getRing());
  }

  public void print(Terminal terminal, OutputFormat format) {
    switch (format) {
      case JSON -> terminal.data().println(Printer.json(json()));
      case TABLE -> {
        terminal
            .out()
            .printf(
                "cluster %s, version %d, ring epoch %d%n%n",
                state.getClusterId(), state.getVersion(), state.getRing().getEpoch());
        Printer printer = new Printer(terminal, format);
        printer.rows(state.getNodesList().stream().map(this::briefly).toList());
        terminal.out().println();
        printer.rows(state.getShardsList().stream().map(this::shard).toList());
        problems().forEach((problem, where) -> terminal.out().printf("%n%s: %s%n", where, problem));
      }
    }
    terminal.flush();
  }

  /// Maps each distinct problem to the replicas that report it.
  private Map<String, String> problems() {
    Map<String, String> problems = new LinkedHashMap<>();
    for (ReplicaStatus replica : replicas) {
      if (!replica.getProblem().isEmpty()) {
        problems.merge(
            replica.getProblem(),
            "n" + replica.getNode() + " s" + replica.getShard(),
            (where, more) -> where + ", " + more);
      }
    }
    return problems;
  }

  private Row json() {
    return Row.of("clusterId", state.getClusterId())
        .with("version", state.getVersion())
        .with("ringEpoch", state.getRing().getEpoch())
        .with("nodes", state.getNodesList().stream().map(this::node).toList())
        .with("shards", state.getShardsList().stream().map(this::shard).toList());
  }

  /// Returns a node's row with the host name shown only once, because a pod's name can be as wide
  /// as the terminal.
  private Row briefly(NodeRecord node) {
    String host = node.getRpcAddress().replaceFirst(":\\d+$", ":");
    return node(
        node.toBuilder()
            .setRaftAddress(node.getRaftAddress().replace(host, ":"))
            .setHttpAddress(node.getHttpAddress().replace(host, ":"))
            .build());
  }

  private Row node(NodeRecord node) {
    long leads =
        replicas.stream()
            .filter(r -> r.getNode() == node.getId() && r.getLeaderNode() == r.getNode())
            .count();
    Row row =
        Row.of("node", "n" + node.getId())
            .with(
                "state",
                node.getLiveness().name().toLowerCase(Locale.ROOT)
                    + (silent.test(node) ? ", no answer" : "")
                    + (node.getDraining() ? ", draining" : "")
                    + decommissioning(node))
            .with("leads", leads)
            .with("replicas", replicas(node.getId()))
            .with("rpc", node.getRpcAddress())
            .with("peer", node.getRaftAddress())
            .with("http", node.getHttpAddress().isEmpty() ? null : node.getHttpAddress())
            .with("starts", node.getIncarnation())
            .with("release", node.getRelease().isEmpty() ? null : Build.of(node).release());
    return state.getNodesList().stream().anyMatch(each -> each.getLabelsCount() > 0)
        ? row.with("labels", Placements.text(node.getLabelsMap()))
        : row;
  }

  private String decommissioning(NodeRecord node) {
    return !node.getDecommissioning()
        ? ""
        : replicas(node.getId()) == 0 ? ", decommissioned" : ", decommissioning";
  }

  private long replicas(long node) {
    return state.getShardsList().stream()
        .flatMap(shard -> shard.getReplicasList().stream())
        .filter(replica -> replica.getNode() == node)
        .count();
  }

  private static @Nullable String move(ShardRecord shard) {
    if (!shard.hasMove()) {
      return null;
    }
    long from = shard.getMove().getFrom();
    long to = shard.getMove().getTo();
    return (from == 0 ? "" : "n" + from + " ") + "->" + (to == 0 ? "" : " n" + to);
  }

  private Row shard(ShardRecord shard) {
    ReplicaStatus leader = ClusterSummary.leader(byShard.apply(shard.getId()), shard.getId());
    long largest =
        byShard.apply(shard.getId()).stream()
            .mapToLong(ReplicaStatus::getStoreBytes)
            .max()
            .orElse(0);
    Row row =
        Row.of("shard", "s" + shard.getId())
            .with("share", shard.getId() == 0 ? "system" : share(shard.getId()))
            .with("leader", leader == null ? null : "n" + leader.getNode())
            .with(
                "replicas",
                shard.getReplicasList().stream()
                    .map(ReplicaRecord::getNode)
                    .sorted()
                    .map(id -> "n" + id)
                    .toList())
            .with("moves", move(shard))
            .with("term", leader == null ? null : leader.getTerm())
            .with("commit", leader == null ? null : leader.getCommitIndex())
            .with("lag", leader == null ? null : lag(shard.getId(), leader))
            .with("store", ByteCount.show(largest));
    return PlacementCommand.withRule(row, state, shard);
  }

  /// Returns the lag, in log entries, of the slowest replica that reports no problem.
  private long lag(int shard, ReplicaStatus leader) {
    return byShard.apply(shard).stream()
        .filter(r -> r.getProblem().isEmpty())
        .mapToLong(r -> Math.max(0, leader.getCommitIndex() - r.getAppliedIndex()))
        .max()
        .orElse(0);
  }

  private String share(int shard) {
    return "%.1f %%".formatted(100 * shares.getOrDefault(shard, 0.0));
  }
}
