package io.halcyon.router.erasure;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.internal.v1.EraseRecordsRequest;
import io.halcyon.proto.internal.v1.EraseRecordsResponse;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.internal.v1.PurgeFilesRequest;
import io.halcyon.proto.internal.v1.PurgeFilesResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.HistoryState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.router.admin.ClusterAdmin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// The steps of one erasure on all shards and nodes. Each attempt returns its obstacles, and none
/// once the step is complete everywhere. Owned by one thread; calls block.
final class ClusterSteps {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int CONCURRENT_SHARDS = 8;
  private static final int CONCURRENT_NODES = 64;

  private final ClusterAdmin admin;
  private final AtomicLong newestMillis = new AtomicLong();
  private Map<Long, PurgeFilesResponse> reports = Map.of();
  private List<Long> removedNodes = List.of();

  ClusterSteps(ClusterAdmin admin) {
    this.admin = admin;
  }

  /// Returns the state from the system shard's leader; the router's cached copy may lag.
  ClusterState state() {
    return admin.changeHistory(HistoryChange.getDefaultInstance(), TIMEOUT);
  }

  HistoryState change(HistoryChange.Builder change) {
    return admin.changeHistory(change.build(), TIMEOUT).getHistory();
  }

  List<String> nodesDown() {
    return nodesDown(state());
  }

  static List<String> nodesDown(ClusterState state) {
    return nodesWithData(state)
        .filter(node -> node.getLiveness() == NodeRecord.Liveness.DOWN && !isRemoved(node, state))
        .map(node ->
            "n%d is down (start it, or decommission it if it is lost)".formatted(node.getId()))
        .toList();
  }

  /// Leaves out a node that was killed while it joined. Only active nodes receive replicas.
  private static Stream<NodeRecord> nodesWithData(ClusterState state) {
    return state.getNodesList().stream().filter(node -> !node.getNeverActive());
  }

  private static boolean isRemoved(NodeRecord node, ClusterState state) {
    return node.getDecommissioning()
        && node.getLiveness() == NodeRecord.Liveness.DOWN
        && dataShards(state)
            .flatMap(shard -> shard.getReplicasList().stream())
            .noneMatch(replica -> replica.getNode() == node.getId());
  }

  private static Stream<ShardRecord> dataShards(ClusterState state) {
    return state.getShardsList().stream().filter(shard -> shard.getId() != ShardId.SYSTEM.value());
  }

  /// Runs a step on all shards. The step counts only if no tokens changed shards meanwhile, because
  /// records could have moved from an unvisited shard to a visited one.
  List<String> onShards(EraseRecordsRequest step) {
    List<String> moving = List.of("a split or token move is in progress");
    ClusterState before = state();
    if (before.hasSplit() || before.hasTokenMove()) {
      return moving;
    }
    List<String> obstacles =
        dataShards(before)
            .gather(
                Gatherers.mapConcurrent(
                    CONCURRENT_SHARDS,
                    shard ->
                        onShard(step, shard.getId()).map(why -> "s" + shard.getId() + ": " + why)))
            .flatMap(Optional::stream)
            .toList();
    ClusterState after = state();
    return after.getLastShard() == before.getLastShard()
            && after.getLastTokenMove() == before.getLastTokenMove()
        ? obstacles
        : moving;
  }

  private Optional<String> onShard(EraseRecordsRequest step, int shard) {
    EraseRecordsRequest.Builder request = step.toBuilder().setShard(shard);
    try {
      do {
        EraseRecordsResponse page = admin.eraseRecords(request.build(), TIMEOUT);
        if (!page.getObstacle().isEmpty()) {
          return Optional.of(page.getObstacle());
        }
        newestMillis.accumulateAndGet(page.getNewestMillis(), Math::max);
        request.setCursor(page.getCursor());
      } while (!request.getCursor().isEmpty());
      return Optional.empty();
    } catch (HalcyonException e) {
      return Optional.of(e.failure().message());
    }
  }

  /// Returns the time of the newest request or version that a shard has reported.
  long newestMillis() {
    return newestMillis.get();
  }

  /// Makes all nodes purge their files. Two consecutive rounds must agree: nodes respond at
  /// different times, and an unpurged checkpoint could have moved between them meanwhile.
  ///
  /// @param working called if a store is being rewritten
  List<String> purgeFiles(long generation, Runnable working) {
    ClusterState state = state();
    Map<Long, PurgeFilesResponse> previous = reports;
    removedNodes =
        nodesWithData(state).filter(node -> isRemoved(node, state)).map(NodeRecord::getId).toList();
    reports =
        nodesWithData(state)
            .map(NodeRecord::getId)
            .filter(node -> !removedNodes.contains(node))
            .gather(
                Gatherers.mapConcurrent(
                    CONCURRENT_NODES, node -> Map.entry(node, purgeFiles(node, generation))))
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    if (Lists.any(reports.values(), PurgeFilesResponse::getWorking)) {
      working.run();
    }
    List<String> obstacles = new ArrayList<>();
    reports.forEach((node, report) ->
        report.getObstaclesList().forEach(why -> obstacles.add("n" + node + ": " + why)));
    if (obstacles.isEmpty()) {
      dataShards(state).flatMap(this::missingReplicas).forEach(obstacles::add);
    }
    return obstacles.isEmpty() && !reports.equals(previous)
        ? List.of("all nodes are checked once more")
        : obstacles;
  }

  private PurgeFilesResponse purgeFiles(long node, long generation) {
    try {
      return admin.purgeFiles(
          PurgeFilesRequest.newBuilder().setNode(node).setGeneration(generation).build(), TIMEOUT);
    } catch (HalcyonException e) {
      return PurgeFilesResponse.newBuilder()
          .addObstacles("the node does not answer: " + e.failure().message())
          .build();
    }
  }

  private Stream<String> missingReplicas(ShardRecord shard) {
    return shard.getReplicasList().stream()
        .map(ReplicaRecord::getNode)
        .filter(node ->
            !reports
                .getOrDefault(node, PurgeFilesResponse.getDefaultInstance())
                .containsStores(shard.getId()))
        .map(node -> "n%d: s%d: the replica is not open".formatted(node, shard.getId()));
  }

  int purgedReplicas() {
    return reports.values().stream().mapToInt(PurgeFilesResponse::getStoresCount).sum();
  }

  /// Returns the decommissioned nodes that were left out.
  List<Long> removedNodes() {
    return removedNodes;
  }
}
