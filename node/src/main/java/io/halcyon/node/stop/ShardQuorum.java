package io.halcyon.node.stop;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.node.replica.host.Replica;
import io.halcyon.proto.internal.v1.HelloResponse.StopPhase;
import io.halcyon.proto.v1.ReplicaStatus;
import io.halcyon.raftstorage.log.LogStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A shard in which this node votes, as its replica here sees it.
///
/// @param others the other voters
public record ShardQuorum(ShardId shard, List<NodeId> others, boolean hasLeader, long commitIndex) {
  /// A replica that has had no message from its leader yet does not know that it is behind.
  private static final long LAG_ENTRIES_MAX = 10_000;

  public ShardQuorum {
    others = List.copyOf(others);
  }

  /// Returns the shards of the healthy, voting replicas, in order.
  public static List<ShardQuorum> of(NodeId self, Collection<Replica> replicas) {
    List<ShardQuorum> shards = new ArrayList<>();
    for (Replica replica : replicas) {
      if (replica.problem() == null) {
        LogStatus status = replica.status();
        List<NodeId> others = new ArrayList<>(status.membership().members());
        if (others.remove(self)) {
          others.sort(Comparator.naturalOrder());
          boolean hasLeader = status.leader() != null;
          shards.add(new ShardQuorum(replica.shard(), others, hasLeader, status.commitIndex()));
        }
      }
    }
    shards.sort(Comparator.comparing(ShardQuorum::shard));
    return shards;
  }

  private int majority() {
    return (others.size() + 1) / 2 + 1;
  }

  /// Returns why the shard would have no quorum without this node. Empty also for a shard of one or
  /// two replicas, because no amount of waiting gives it one.
  ///
  /// @param peers the nodes that have responded
  Optional<String> risk(Map<NodeId, PeerReport> peers) {
    List<String> problems =
        others.stream()
            .flatMap(node -> problem(peers.get(node)).map(why -> node + " " + why).stream())
            .toList();
    if (others.size() < majority() || others.size() - problems.size() >= majority()) {
      return Optional.empty();
    }
    return Optional.of(String.join(", ", problems));
  }

  /// Returns whether the shard keeps a quorum if this node stays. If not, waiting protects nothing:
  /// the quorum is lost already, or the other nodes are being stopped too.
  boolean survivesWithThisNode(Map<NodeId, PeerReport> peers) {
    long staying =
        others.stream()
            .map(peers::get)
            .filter(Objects::nonNull)
            .filter(peer -> peer.phase() == StopPhase.STOP_PHASE_UNSPECIFIED)
            .count();
    return hasLeader && staying + 1 >= majority();
  }

  private Optional<String> problem(@Nullable PeerReport peer) {
    if (peer == null) {
      return Optional.of("does not answer");
    }
    if (peer.phase() == StopPhase.STOPPING) {
      return Optional.of("is stopping");
    }
    if (!peer.active()) {
      return Optional.of("is not active");
    }
    ReplicaStatus replica = peer.replicas().get(shard.value());
    if (replica == null) {
      return Optional.of("has not opened its replica");
    }
    if (!replica.getProblem().isEmpty()) {
      return Optional.of("has a failed replica");
    }
    if (replica.getLeaderNode() == 0) {
      return Optional.of("knows no leader");
    }
    boolean withoutLog = replica.getCommitIndex() == 0 && commitIndex > 0;
    boolean lagging = commitIndex - replica.getAppliedIndex() > LAG_ENTRIES_MAX;
    return replica.getBehind() || withoutLog || lagging
        ? Optional.of("is catching up")
        : Optional.empty();
  }
}
