package io.halcyon.node.rebalance;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.ring.Ring;
import io.halcyon.node.cluster.Peers;
import io.halcyon.node.cluster.RingCodec;
import io.halcyon.proto.v1.ChangeRingRequest;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.proto.v1.VnodeLoad;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves virtual nodes away from a shard that has long been much busier than the others. Runs at
/// the system shard's leader. Like an operator's ring change, the move can be monitored, throttled,
/// paused and undone.
///
/// {@link #round} is called by one thread at a time.
public final class LoadBalancer {
  private static final Logger log = LoggerFactory.getLogger(LoadBalancer.class);

  /// No operator requested the copy, so it must not disturb clients.
  private static final long BYTES_PER_SECOND = 16 << 20;

  private final TokenMover.Records records;
  private final Peers peers;
  private final PhysicalClock clock;
  private final Duration after;
  private @Nullable Long unevenSince;

  /// @param after how long the load must have been uneven
  public LoadBalancer(
      TokenMover.Records records, Peers peers, PhysicalClock clock, Duration after) {
    this.records = records;
    this.peers = peers;
    this.clock = clock;
    this.after = after;
  }

  /// Checks the load, and starts a move if it has been uneven for long enough.
  public void round() {
    ClusterState state = records.current();
    Optional<Ring> better =
        quiet(state)
            ? LoadPlan.better(RingCodec.parse(state.getRing()), rates(state))
            : Optional.empty();
    long now = clock.monotonicNanos();
    if (better.isEmpty()) {
      unevenSince = null;
    } else if (unevenSince == null) {
      unevenSince = now;
    } else if (now - unevenSince >= after.toNanos()) {
      unevenSince = null;
      begin(state, better.get());
    }
  }

  private static boolean quiet(ClusterState state) {
    return state.hasRing() && !RingPlans.isChanging(state) && !TokenMoves.paused(state);
  }

  private void begin(ClusterState seen, Ring goal) {
    RingPlans plans =
        new RingPlans(
            ChangeRingRequest.newBuilder().setBytesPerSecond(BYTES_PER_SECOND).build(),
            clock.millis());
    records.change(state ->
        quiet(state) && state.getRing().equals(seen.getRing())
            ? plans.towards(state, goal)
            : state);
    if (plans.response().getVnodes() > 0) {
      log.atInfo()
          .addKeyValue("vnodes", plans.response().getVnodes())
          .log("a shard is much busier than the others: some of its virtual nodes move");
    }
  }

  /// Returns the requests per second of each virtual node, omitting nodes that do not respond.
  private Map<Long, Double> rates(ClusterState state) {
    Map<Long, Double> rates = new HashMap<>();
    for (NodeRecord node : state.getNodesList()) {
      if (node.getLiveness() == NodeRecord.Liveness.ACTIVE) {
        try {
          for (ReplicaStatus replica : peers.cluster(node.getRpcAddress()).getReplicasList()) {
            for (VnodeLoad vnode : replica.getLoad().getVnodesList()) {
              rates.merge(vnode.getToken(), vnode.getRate(), Double::sum);
            }
          }
        } catch (HalcyonException e) {
          log.atDebug()
              .addKeyValue("node", node.getId())
              .addKeyValue("failure", e.failure().message())
              .log("a node's load is not known");
        }
      }
    }
    return rates;
  }
}
