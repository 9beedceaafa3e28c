package io.halcyon.node.sharding;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.placement.Disks;
import io.halcyon.node.rebalance.TokenMover;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ShardingDecision;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Polls the nodes for sizes and load, and starts the split or merge that {@link ShardingPolicy}
/// picks. It also records the nodes' replica limits, and keeps their disks for placement. Runs at
/// the system shard's leader; a new leader measures all durations from the start.
///
/// {@link #round} is called by one thread at a time, the other methods by any.
public final class AutoSharder {
  private static final Logger log = LoggerFactory.getLogger(AutoSharder.class);

  /// Half the window of a replica's load sample, so that no burst goes unseen.
  private static final Duration POLL_MAX = Duration.ofSeconds(15);

  private static final int POLLS_PER_DECISION = 4;

  /// Stands for the ring's epoch during a split, when the sizes of its halves are not known.
  private static final long SPLITTING = -1;

  /// The node's operations that the sharder uses. Calls throw `HalcyonException`.
  public interface Host extends TokenMover.Records {
    /// Returns the term in which this node leads the system shard; 0 if it does not.
    long term();

    GetClusterResponse report(NodeRecord node);
  }

  /// @param responded the incarnation of each node that responded
  private record Poll(
      long term,
      long atNanos,
      long ringEpoch,
      Map<Long, Long> responded,
      Disks disks,
      List<ShardingDecision> heldBack) {}

  private final Host host;
  private final PhysicalClock clock;
  private final ShardingMetrics metrics;
  private final ShardingPolicy policy;
  private final long pollNanos;
  private volatile Poll last = new Poll(0, 0, 0, Map.of(), Disks.UNLIMITED, List.of());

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

  /// Returns the disks in the last poll; empty until this node has polled as the leader.
  public Optional<Disks> disks() {
    Poll poll = last;
    return poll.term() != 0 && poll.term() == host.term()
        ? Optional.of(poll.disks())
        : Optional.empty();
  }

  /// Polls if that is due, and starts at most one split or merge.
  public void round() {
    ClusterState state = host.current();
    long term = host.term();
    if (term != last.term()) {
      policy.reset();
    } else if (!isPollDue(state)) {
      return;
    }
    long now = clock.monotonicNanos();
    Map<Long, GetClusterResponse> reports = reports(host, state);
    Map<Long, Long> responded = incarnations(state, node -> reports.containsKey(node.getId()));
    Disks disks = Disks.of(state, reports);
    long epoch = settledEpoch(state);
    state = changed(state, before -> ShardingRecords.withLimits(before, reports));
    ShardingPolicy.Plan plan = new ShardingPolicy.Plan(null, List.of());
    if (epoch != SPLITTING) {
      state = changed(state, before -> ShardingRecords.maintained(before, disks));
      if (settledEpoch(state) == epoch) {
        plan = policy.step(state, ClusterUsage.of(state, reports), now);
      }
    }
    last = new Poll(term, now, epoch, responded, disks, plan.heldBack());
    ShardingDecision next = plan.next();
    if (next != null) {
      begin(state, next);
    }
  }

  /// A node gets replicas only once it has responded, so a new or silent one is polled at once.
  private boolean isPollDue(ClusterState state) {
    return settledEpoch(state) != last.ringEpoch()
        || clock.monotonicNanos() - last.atNanos() >= pollNanos
        || !incarnations(state, AutoSharder::isActive).equals(last.responded());
  }

  private static long settledEpoch(ClusterState state) {
    return state.hasSplit() ? SPLITTING : state.getRing().getEpoch();
  }

  /// Applies a change unless it has no effect, because it would still cost a log entry.
  private ClusterState changed(ClusterState state, UnaryOperator<ClusterState> change) {
    return change.apply(state).equals(state) ? state : host.change(change);
  }

  private static Map<Long, Long> incarnations(ClusterState state, Predicate<NodeRecord> which) {
    return state.getNodesList().stream()
        .filter(which)
        .collect(Collectors.toMap(NodeRecord::getId, NodeRecord::getIncarnation));
  }

  private static boolean isActive(NodeRecord node) {
    return node.getLiveness() == NodeRecord.Liveness.ACTIVE;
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
        if (isActive(node)) {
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
