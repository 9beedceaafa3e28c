package io.halcyon.node.sharding;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.version.FirstVersion;
import io.halcyon.node.rebalance.TokenMover;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ShardingDecision;
import io.halcyon.rpc.version.ClusterVersions;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Polls the nodes for sizes and load, and starts the split or merge that {@link ShardingPolicy}
/// picks. Runs at the system shard's leader; a new leader measures all durations from the start.
///
/// {@link #round} is called by one thread at a time, {@link #heldBack} by any.
public final class AutoSharder {
  private static final Logger log = LoggerFactory.getLogger(AutoSharder.class);

  /// Half the window of a replica's load sample, so that no burst goes unseen.
  private static final Duration POLL_MAX = Duration.ofSeconds(15);

  private static final int POLLS_PER_DECISION = 4;

  /// The node's operations that the sharder uses. Calls throw `HalcyonException`.
  public interface Host extends TokenMover.Records {
    /// Returns the term in which this node leads the system shard; 0 if it does not.
    long term();

    GetClusterResponse report(NodeRecord node);
  }

  private record Poll(long term, long atNanos, long ringEpoch, List<ShardingDecision> heldBack) {}

  private final Host host;
  private final PhysicalClock clock;
  private final ShardingMetrics metrics;
  private final ShardingPolicy policy;
  private final long pollNanos;
  private volatile Poll last = new Poll(0, 0, 0, List.of());

  /// @param balancing whether replicas and leaders move for balance
  public AutoSharder(
      Host host,
      ShardingConfig config,
      boolean balancing,
      PhysicalClock clock,
      ShardingMetrics metrics) {
    this.host = host;
    this.clock = clock;
    this.metrics = metrics;
    this.policy = new ShardingPolicy(config, balancing);
    this.pollNanos =
        Stream.of(config.splitAfter(), config.mergeAfter())
            .filter(Duration::isPositive)
            .map(after -> after.dividedBy(POLLS_PER_DECISION))
            .reduce(POLL_MAX, BinaryOperator.minBy(Comparator.naturalOrder()))
            .toNanos();
    metrics.watch(this::heldBack);
  }

  /// Returns the splits and merges that the last poll held back; none unless this node leads.
  public List<ShardingDecision> heldBack() {
    Poll poll = last;
    return poll.term() == host.term() ? poll.heldBack() : List.of();
  }

  /// Polls if that is due, and starts at most one split or merge.
  public void round() {
    ClusterState state = host.current();
    if (ClusterVersions.of(state) < FirstVersion.SPLITS || state.hasSplit()) {
      return;
    }
    if (!ShardingRecords.maintained(state).equals(state)) {
      state = host.change(ShardingRecords::maintained);
    }
    long term = host.term();
    long now = clock.monotonicNanos();
    long epoch = state.getRing().getEpoch();
    if (term != last.term()) {
      policy.reset();
    } else if (epoch == last.ringEpoch() && now - last.atNanos() < pollNanos) {
      return;
    }
    ShardingPolicy.Plan plan =
        policy.step(state, ClusterUsage.of(state, reports(host, state)), now);
    last = new Poll(term, now, epoch, plan.heldBack());
    ShardingDecision next = plan.next();
    if (next != null) {
      begin(state, next);
    }
  }

  private void begin(ClusterState seen, ShardingDecision decision) {
    long millis = clock.millis();
    ClusterState after =
        host.change(state -> {
          if (ShardingRecords.obstacle(state).isPresent()
              || !state.getRing().equals(seen.getRing())
              || !state.getSharding().equals(seen.getSharding())) {
            throw new HalcyonException(new Failure.Unavailable("the ring changed during the poll"));
          }
          return ShardingRecords.begun(state, decision, millis);
        });
    metrics.begun(decision.getCause());
    log.atInfo()
        .addKeyValue("shard", new ShardId(decision.getShard()))
        .addKeyValue("other", new ShardId(after.getSharding().getDecisions(0).getOtherShard()))
        .addKeyValue("reason", decision.getReason())
        .log(after.hasSplit() ? "automatic split begun" : "automatic merge begun");
  }

  /// Returns the reports of the active nodes that respond, by node id.
  static Map<Long, GetClusterResponse> reports(Host host, ClusterState state) {
    Map<Long, GetClusterResponse> reports = new ConcurrentHashMap<>();
    try (ExecutorService calls = Executors.newVirtualThreadPerTaskExecutor()) {
      for (NodeRecord node : state.getNodesList()) {
        if (node.getLiveness() == NodeRecord.Liveness.ACTIVE) {
          calls.execute(
              () -> report(host, node).ifPresent(report -> reports.put(node.getId(), report)));
        }
      }
    }
    return reports;
  }

  private static Optional<GetClusterResponse> report(Host host, NodeRecord node) {
    try {
      return Optional.of(host.report(node));
    } catch (HalcyonException e) {
      log.atDebug()
          .addKeyValue("node", node.getId())
          .addKeyValue("failure", e.failure().message())
          .log("no report: the shards that the node leads keep their tokens");
      return Optional.empty();
    }
  }
}
