package io.halcyon.chaos.nemesis;

import io.halcyon.chaos.cluster.ClusterDriver;
import io.halcyon.chaos.cluster.ServerId;
import io.halcyon.chaos.cluster.Topology;
import io.halcyon.chaos.cluster.rpc.NodeViews;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GetClusterResponse;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.ShardRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// Watches for splits, kills nodes during them, and counts the kills that occurred before the split
/// finished. Driven by one thread.
public final class SplitKills {
  private static final long POLL_NANOS = Duration.ofMillis(25).toNanos();

  /// Longer than a round of the cluster's balancing.
  private static final long QUIET_NANOS = Duration.ofSeconds(2).toNanos();

  /// @param during the kills after which a surviving node still saw the split unfinished
  public record Count(int attempted, int during) {}

  private final ClusterDriver cluster;
  private Count count = new Count(0, 0);

  /// Each split gets one kill, so that it can finish.
  private int lastChild;

  /// The last victims, as they were registered before the kill.
  private List<NodeRecord> killed = List.of();

  SplitKills(ClusterDriver cluster) {
    this.cluster = cluster;
  }

  public Count count() {
    return count;
  }

  /// Waits until no replica has moved for a while: a shard does not split during a move.
  void awaitNoMoves(NodeViews views, Duration timeout) {
    long start = SystemClock.INSTANCE.monotonicNanos();
    long lastMove = start;
    while (SystemClock.INSTANCE.monotonicNanos() - lastMove < QUIET_NANOS) {
      if (views
          .first(nodes())
          .filter(view -> view.getState().getShardsList().stream().noneMatch(ShardRecord::hasMove))
          .isEmpty()) {
        lastMove = SystemClock.INSTANCE.monotonicNanos();
      }
      if (lastMove - start > timeout.toNanos()) {
        throw new IllegalStateException("replicas still move after " + timeout.toSeconds() + " s");
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  /// Returns the cluster state as soon as a new split is in progress and the last victims have
  /// rejoined; empty once `over` holds.
  public Optional<ClusterState> awaitSplit(NodeViews views, BooleanSupplier over) {
    List<ServerId> asked = nodes();
    while (!over.getAsBoolean()) {
      Optional<ClusterState> state = views.first(asked).map(GetClusterResponse::getState);
      if (state
          .filter(each -> each.getSplit().getChild() > lastChild && victimsAreBack(each))
          .isPresent()) {
        return state;
      }
      asked = state.map(this::bestInformed).orElse(asked);
      LockSupport.parkNanos(POLL_NANOS);
    }
    return Optional.empty();
  }

  /// Kills the victims of a fault and restarts them.
  ///
  /// @param state as {@link #awaitSplit} has just returned it
  /// @return a description of the kill
  public String kill(NodeViews views, ClusterState state, Fault.Split fault)
      throws InterruptedException {
    int parent = state.getSplit().getParent();
    lastChild = state.getSplit().getChild();
    List<ServerId> victims =
        switch (fault.victim()) {
          case LEADER -> leaderFirst(views, state, parent).subList(0, 1);
          case FOLLOWER -> leaderFirst(views, state, parent).subList(1, 2);
          case QUORUM -> leaderFirst(views, state, parent).subList(0, 2);
          case SYSTEM_LEADER -> leaderFirst(views, state, Topology.SYSTEM_SHARD).subList(0, 1);
        };
    killed =
        state.getNodesList().stream()
            .filter(node ->
                node.getLiveness() == NodeRecord.Liveness.ACTIVE
                    && server(state, node.getId()).anyMatch(victims::contains))
            .toList();
    Nemesis.elapse(fault.after());
    victims.forEach(cluster::kill);
    boolean during =
        views
            .first(bestInformed(state))
            .filter(view -> view.getState().getSplit().getChild() == lastChild)
            .isPresent();
    count = new Count(count.attempted() + 1, count.during() + (during ? 1 : 0));
    Nemesis.elapse(fault.down());
    victims.forEach(cluster::start);
    return "killed %s %s the split of s%d that creates s%d"
        .formatted(victims, during ? "during" : "just after", parent, lastChild);
  }

  private boolean victimsAreBack(ClusterState state) {
    return killed.stream()
        .allMatch(before ->
            state.getNodesList().stream()
                .anyMatch(now ->
                    now.getId() == before.getId()
                        && (now.getDecommissioning()
                            || now.getIncarnation() > before.getIncarnation())));
  }

  private List<ServerId> nodes() {
    return cluster.servers().stream().filter(ServerId::isNode).toList();
  }

  /// The system shard's replicas learn of a change first.
  private List<ServerId> bestInformed(ClusterState state) {
    return Stream.concat(replicas(state, Topology.SYSTEM_SHARD).stream(), nodes().stream())
        .distinct()
        .toList();
  }

  private List<ServerId> leaderFirst(NodeViews views, ClusterState state, int shard) {
    List<ServerId> replicas = replicas(state, shard);
    Stream<ServerId> leader =
        views.first(replicas).stream()
            .flatMap(view -> view.getReplicasList().stream())
            .filter(replica -> replica.getShard() == shard)
            .flatMap(replica -> server(state, replica.getLeaderNode()));
    return Stream.concat(leader, replicas.stream()).distinct().toList();
  }

  private List<ServerId> replicas(ClusterState state, int shard) {
    return state.getShardsList().stream()
        .filter(record -> record.getId() == shard)
        .flatMap(record -> record.getReplicasList().stream())
        .flatMap(replica -> server(state, replica.getNode()))
        .toList();
  }

  private Stream<ServerId> server(ClusterState state, long nodeId) {
    return state.getNodesList().stream()
        .filter(node -> node.getId() == nodeId)
        .flatMap(node ->
            nodes().stream().filter(id -> cluster.address(id).equals(node.getRpcAddress())));
  }
}
