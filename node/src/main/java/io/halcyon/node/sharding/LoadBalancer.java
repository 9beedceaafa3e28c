package io.halcyon.node.sharding;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.ring.PlacementGroups;
import io.halcyon.node.placement.Disks;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.ReplicaStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts the move that {@link BalancePlan} picks, once load or size has long been uneven. Runs at
/// the system shard's leader. Like an operator's ring change, the move can be monitored, throttled,
/// paused and undone.
///
/// {@link #round} is called by one thread at a time.
public final class LoadBalancer {
  private static final Logger log = LoggerFactory.getLogger(LoadBalancer.class);

  private final AutoSharder.Host host;
  private final long splitBytes;
  private final Duration after;
  private final PhysicalClock clock;
  private final ShardingMetrics metrics;
  private @Nullable Long unevenSince;

  /// @param after how long load or size must have been uneven
  public LoadBalancer(
      AutoSharder.Host host,
      ShardingConfig config,
      Duration after,
      PhysicalClock clock,
      ShardingMetrics metrics) {
    this.host = host;
    this.splitBytes = config.splitBytes();
    this.after = after;
    this.clock = clock;
    this.metrics = metrics;
  }

  /// Polls the nodes, and starts a move if one has been called for long enough.
  public void round() {
    ClusterState state = host.current();
    Optional<BalancePlan.Move> move = quiet(state) ? plan(state) : Optional.empty();
    long now = clock.monotonicNanos();
    if (move.isEmpty()) {
      unevenSince = null;
    } else if (unevenSince == null) {
      unevenSince = now;
    } else if (now - unevenSince >= after.toNanos()) {
      unevenSince = null;
      begin(state, move.get());
    }
  }

  private static boolean quiet(ClusterState state) {
    return state.hasRing()
        && ShardingRecords.obstacle(state).isEmpty()
        && !state.getSharding().getTargetPending();
  }

  private Optional<BalancePlan.Move> plan(ClusterState state) {
    Map<Long, GetClusterResponse> reports = AutoSharder.reports(host, state);
    List<ReplicaStatus> replicas =
        reports.values().stream().flatMap(report -> report.getReplicasList().stream()).toList();
    ClusterUsage usage = ClusterUsage.of(state, reports);
    return BalancePlan.next(
        usage,
        TokenRange.of(usage.ring(), replicas),
        SplitSize.of(state, usage, PlacementGroups.UNPINNED, splitBytes),
        Disks.of(state, reports));
  }

  private void begin(ClusterState seen, BalancePlan.Move move) {
    long millis = clock.millis();
    var _ =
        host.change(state -> {
          if (!quiet(state) || !state.getRing().equals(seen.getRing())) {
            throw new HalcyonException(new Failure.Unavailable("the ring changed during the poll"));
          }
          return ShardingRecords.begun(state, move, millis);
        });
    metrics.begun(move.decision().getCause());
    log.atInfo()
        .addKeyValue("shard", new ShardId(move.decision().getShard()))
        .addKeyValue("other", new ShardId(move.decision().getOtherShard()))
        .addKeyValue("reason", move.decision().getReason())
        .log("automatic move of virtual nodes begun");
  }
}
