package io.halcyon.router.admin;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.GuardedClock;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.proto.internal.v1.EraseRecordsRequest;
import io.halcyon.proto.internal.v1.EraseRecordsResponse;
import io.halcyon.proto.internal.v1.HistoryChange;
import io.halcyon.proto.internal.v1.PurgeFilesRequest;
import io.halcyon.proto.internal.v1.PurgeFilesResponse;
import io.halcyon.proto.v1.ChangePlacementRequest;
import io.halcyon.proto.v1.ChangePlacementResponse;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ChangeRingResponse;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.CompareReplicasRequest;
import io.halcyon.proto.v1.CompareReplicasResponse;
import io.halcyon.proto.v1.DecommissionNodeRequest;
import io.halcyon.proto.v1.DecommissionNodeResponse;
import io.halcyon.proto.v1.DrainNodeRequest;
import io.halcyon.proto.v1.DrainNodeResponse;
import io.halcyon.proto.v1.FinalizeUpgradeRequest;
import io.halcyon.proto.v1.FinalizeUpgradeResponse;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.HoldHistoryRequest;
import io.halcyon.proto.v1.MachineLoad;
import io.halcyon.proto.v1.RecommissionNodeRequest;
import io.halcyon.proto.v1.RecommissionNodeResponse;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.RouterList;
import io.halcyon.proto.v1.SetRebalanceRequest;
import io.halcyon.proto.v1.SetRebalanceResponse;
import io.halcyon.proto.v1.SetSystemSettingRequest;
import io.halcyon.proto.v1.SetSystemSettingResponse;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.proto.v1.TableMove;
import io.halcyon.proto.v1.TransferLeaderRequest;
import io.halcyon.proto.v1.TransferLeaderResponse;
import io.halcyon.proto.v1.UndrainNodeRequest;
import io.halcyon.proto.v1.UndrainNodeResponse;
import io.halcyon.router.shardmap.ClusterView;
import io.halcyon.router.shardmap.ShardMap;
import io.halcyon.router.shardmap.ShardRoute;
import io.halcyon.rpc.clock.ClockWatch;
import io.halcyon.sql.engine.spread.GroupLoad;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves administrative requests. Reports are collected from all nodes in parallel. Commands about
/// nodes go to the system shard's leader, and a leadership transfer goes to the leader of its
/// shard.
///
/// Thread-safe. Blocks; call it from virtual threads.
public final class ClusterAdmin {
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(1);
  private static final long PAUSE_NANOS = Duration.ofMillis(250).toNanos();

  /// Ten seconds of pauses.
  private static final int ELECTION_PAUSES_MAX = 40;

  /// Ten long keys for each of 5,000 shards would not fit into a message.
  private static final int HOT_KEYS_MAX = 10_000;

  private final ClusterView view;
  private final NodeAdmin.Directory nodes;
  private final GuardedClock clock;
  private final Supplier<RouterList> routers;
  private volatile Supplier<List<TableMove>> tableMoves = List::of;

  /// @param routers finds the routers of the cluster; may block for a few seconds
  public ClusterAdmin(
      ClusterView view,
      NodeAdmin.Directory nodes,
      GuardedClock clock,
      Supplier<RouterList> routers) {
    this.routers = routers;
    this.view = view;
    this.nodes = nodes;
    this.clock = clock;
  }

  /// Returns the cluster state and every node's report of its replicas. If a node does not respond
  /// in time, its replicas are listed with that as their problem.
  public GetClusterResponse cluster() {
    return cluster(new HashMap<>());
  }

  /// Returns the load of the colocation groups whose leaders respond.
  public List<GroupLoad> colocationLoads() {
    Map<Long, MachineLoad> machines = new HashMap<>();
    return new ColocationLoads(cluster(machines), machines).all();
  }

  /// Sets the source of the tables' moves, which needs the SQL engine. Called once, at startup.
  public void reportTableMoves(Supplier<List<TableMove>> source) {
    tableMoves = source;
  }

  /// @param machines collects the load of each responding node's machine
  private GetClusterResponse cluster(Map<Long, MachineLoad> machines) {
    ShardMap map = view.current();
    GetClusterResponse.Builder response = GetClusterResponse.newBuilder().setState(map.state());
    Map<Long, Future<GetClusterResponse>> reports = new TreeMap<>();
    try (ExecutorService tasks = Executors.newVirtualThreadPerTaskExecutor()) {
      for (long node : map.addresses().keySet()) {
        String address = map.address(node);
        if (address != null) {
          reports.put(node, tasks.submit(() -> nodes.at(address).cluster(REPORT_TIMEOUT)));
        }
      }
    }
    map.addresses()
        .keySet()
        .forEach(node -> response.addAllReplicas(statusOf(node, reports.get(node), map)));
    limitHotKeys(response);
    reports.values().stream()
        .filter(report -> report.state() == Future.State.SUCCESS)
        .map(Future::resultNow)
        .forEach(report ->
            response
                .addAllClocks(report.getClocksList())
                .addAllHeldBack(report.getHeldBackList())
                .addAllCapacities(report.getCapacitiesList()));
    reports.forEach((node, report) -> {
      if (report.state() == Future.State.SUCCESS) {
        machines.put(node, report.resultNow().getMachine());
      } else {
        response.addSilentNodes(node);
      }
    });
    clock.problem().ifPresent(problem -> response.addClocks(ClockWatch.status(0, problem)));
    return response.setNowMillis(clock.millis()).build();
  }

  /// Returns the same as [#cluster()], the routers and the moves of tables.
  public GetClusterResponse clusterWithRouters() {
    try (ExecutorService tasks = Executors.newVirtualThreadPerTaskExecutor()) {
      CompletableFuture<RouterList> found = CompletableFuture.supplyAsync(routers, tasks);
      var moves = CompletableFuture.supplyAsync(tableMoves, tasks);
      return cluster().toBuilder().setRouters(found.join()).addAllTableMoves(moves.join()).build();
    }
  }

  /// Keeps the hottest keys of each replica, at least one.
  private static void limitHotKeys(GetClusterResponse.Builder response) {
    int each = Math.max(1, HOT_KEYS_MAX / Math.max(1, response.getState().getShardsCount()));
    for (int i = 0; i < response.getReplicasCount(); i++) {
      var keys = response.getReplicas(i).getLoad().getHotKeysList();
      if (keys.size() > each) {
        response
            .getReplicasBuilder(i)
            .getLoadBuilder()
            .clearHotKeys()
            .addAllHotKeys(keys.subList(0, each));
      }
    }
  }

  private static List<ReplicaStatus> statusOf(
      long node, @Nullable Future<GetClusterResponse> report, ShardMap map) {
    if (report == null) {
      return unreachable(node, "address not known", map);
    }
    try {
      return report.get().getReplicasList().stream()
          .filter(replica -> replica.getNode() == node)
          .toList();
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      return unreachable(node, String.valueOf((cause == null ? e : cause).getMessage()), map);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return unreachable(node, "interrupted", map);
    }
  }

  private static List<ReplicaStatus> unreachable(long node, String why, ShardMap map) {
    return map.state().getShardsList().stream()
        .filter(shard -> isOn(shard, node))
        .map(shard ->
            ReplicaStatus.newBuilder()
                .setShard(shard.getId())
                .setNode(node)
                .setRole("UNKNOWN")
                .setProblem("node does not answer: " + why)
                .build())
        .toList();
  }

  private static boolean isOn(ShardRecord shard, long node) {
    return shard.getReplicasList().stream().map(ReplicaRecord::getNode).anyMatch(n -> n == node);
  }

  public DrainNodeResponse drain(DrainNodeRequest request, Duration timeout) {
    return atSystemLeader(timeout, (node, left) -> node.drain(request, left));
  }

  public UndrainNodeResponse undrain(UndrainNodeRequest request, Duration timeout) {
    return atSystemLeader(timeout, (node, left) -> node.undrain(request, left));
  }

  public DecommissionNodeResponse decommission(DecommissionNodeRequest request, Duration timeout) {
    return atSystemLeader(timeout, (node, left) -> node.decommission(request, left));
  }

  public RecommissionNodeResponse recommission(RecommissionNodeRequest request, Duration timeout) {
    return atSystemLeader(timeout, (node, left) -> node.recommission(request, left));
  }

  public SetRebalanceResponse rebalance(SetRebalanceRequest request, Duration timeout) {
    return atSystemLeader(timeout, (node, left) -> node.rebalance(request, left));
  }

  public ChangeRingResponse changeRing(ChangeRingRequest request, Duration timeout) {
    ChangeRingRequest once =
        request.getId() == 0 ? request.toBuilder().setId(Randomness.identity()).build() : request;
    return atSystemLeader(timeout, (node, left) -> node.changeRing(once, left));
  }

  public ChangePlacementResponse changePlacement(ChangePlacementRequest request, Duration timeout) {
    return atSystemLeader(timeout, (node, left) -> node.changePlacement(request, left));
  }

  public FinalizeUpgradeResponse finalizeUpgrade(FinalizeUpgradeRequest request, Duration timeout) {
    return atSystemLeader(timeout, (node, left) -> node.finalizeUpgrade(request, left));
  }

  public SetSystemSettingResponse setSystemSetting(
      SetSystemSettingRequest request, Duration timeout) {
    return atSystemLeader(timeout, (node, left) -> node.setSystemSetting(request, left));
  }

  public void holdHistory(HoldHistoryRequest request, Duration timeout) {
    Duration stretched = Duration.ofNanos(clock.stretch(timeout.toNanos()));
    var _ = atSystemLeader(stretched, (node, left) -> node.holdHistory(request, left));
  }

  public TransferLeaderResponse transfer(TransferLeaderRequest request, Duration timeout) {
    return atLeader(request.getShard(), timeout, (node, left) -> node.transfer(request, left));
  }

  /// Compares a shard's replicas. Waits out an election, but not a shard that has no quorum.
  public CompareReplicasResponse compareReplicas(CompareReplicasRequest request, Duration timeout) {
    return retryingAtLeader(
        request.getShard(),
        timeout,
        ELECTION_PAUSES_MAX,
        (node, left) -> node.compareReplicas(request, left));
  }

  /// Changes protections or the records of backups and erasures.
  ///
  /// @return the new state's history; for an empty change, the whole current state
  public ClusterState changeHistory(HistoryChange change, Duration timeout) {
    ClusterState known = view.current().state();
    if (known.getVersion() == 0) {
      throw new HalcyonException(new Failure.Unavailable("the router has reached no node"));
    }
    return atSystemLeader(timeout, (node, left) -> node.changeHistory(change, left));
  }

  /// Runs one page of an erasure at a shard's leader.
  public EraseRecordsResponse eraseRecords(EraseRecordsRequest request, Duration timeout) {
    return retryingAtLeader(
        request.getShard(),
        timeout,
        ELECTION_PAUSES_MAX,
        (node, left) -> node.eraseRecords(request, left));
  }

  public PurgeFilesResponse purgeFiles(PurgeFilesRequest request, Duration timeout) {
    String address = view.current().address(request.getNode());
    if (address == null) {
      throw new HalcyonException(new Failure.Unavailable("its address is not known"));
    }
    return nodes.at(address).purgeFiles(request, timeout);
  }

  private interface NodeCommand<R> {
    R execute(NodeAdmin node, Duration timeout);
  }

  /// Sends a command to the system shard's leader and retries through elections; all such commands
  /// are idempotent. Gives up early enough for the caller to receive the cause.
  private <R> R atSystemLeader(Duration timeout, NodeCommand<R> command) {
    return retryingAtLeader(ShardId.SYSTEM.value(), timeout, Integer.MAX_VALUE, command);
  }

  private <R> R retryingAtLeader(
      int shard, Duration timeout, int pausesMax, NodeCommand<R> command) {
    long deadline = clock.monotonicNanos() + timeout.toNanos();
    HalcyonException uncertain = null;
    for (int pauses = 0; ; pauses++) {
      try {
        return atLeader(shard, Duration.ofNanos(deadline - clock.monotonicNanos()), command);
      } catch (HalcyonException e) {
        if (e.failure() instanceof Failure.Ambiguous) {
          uncertain = e;
        } else if (!e.failure().safeToRetry()) {
          throw e;
        }
        if (pauses == pausesMax
            || deadline - clock.monotonicNanos() < 2 * PAUSE_NANOS
            || Thread.currentThread().isInterrupted()) {
          throw uncertain == null ? e : uncertain;
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }

  /// Tries the cached leader, follows leader hints, then tries the other replicas. Each node is
  /// tried once.
  private <R> R atLeader(int shard, Duration timeout, NodeCommand<R> command) {
    ShardMap map = view.current();
    ShardRoute route = map.route(shard);
    if (route == null) {
      throw new HalcyonException(
          new Failure.Invalid("there is no shard " + shard + " (or no state of the cluster yet)"));
    }
    long deadline = clock.monotonicNanos() + timeout.toNanos();
    Set<Long> tried = new LinkedHashSet<>();
    Failure last = new Failure.Unavailable("no node of shard " + shard + " has a known address");
    long next = route.candidate(0);
    while (next != 0 && tried.add(next) && clock.monotonicNanos() < deadline) {
      String address = map.address(next);
      if (address != null) {
        try {
          Duration left = Duration.ofNanos(Math.max(1, deadline - clock.monotonicNanos()));
          R result = command.execute(nodes.at(address), left);
          route.confirmLeader(next);
          return result;
        } catch (HalcyonException e) {
          // An overloaded node is no reason to look for another leader.
          if (!e.failure().safeToRetry() || e.failure() instanceof Failure.Overloaded) {
            throw e;
          }
          // The leader's failure is more informative than another replica's `NotLeader`.
          last = tried.size() > 1 && e.failure() instanceof Failure.NotLeader ? last : e.failure();
          learn(route, next, e.failure());
        }
      }
      next = nextUntried(route, tried);
    }
    throw new HalcyonException(last);
  }

  private static void learn(ShardRoute route, long node, Failure failure) {
    if (failure instanceof Failure.NotLeader notLeader) {
      route.onNotLeader(node, notLeader.leaderHint() == null ? 0 : notLeader.leaderHint().value());
    } else {
      route.invalidateLeader(node);
    }
  }

  private static long nextUntried(ShardRoute route, Set<Long> tried) {
    if (route.leader() != 0 && !tried.contains(route.leader())) {
      return route.leader();
    }
    for (int turn = 0; turn < route.replicaCount(); turn++) {
      if (!tried.contains(route.replica(turn))) {
        return route.replica(turn);
      }
    }
    return 0;
  }
}
