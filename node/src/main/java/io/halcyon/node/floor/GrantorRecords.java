package io.halcyon.node.floor;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.GrantorsRecord;
import io.halcyon.proto.v1.ReplicaMove;
import io.halcyon.proto.v1.ReplicaRecord;
import io.halcyon.proto.v1.ShardRecord;
import io.halcyon.txn.floor.GrantorChange;
import io.halcyon.txn.floor.Grantors;
import java.util.List;
import java.util.function.LongSupplier;

/// Reads and writes the {@link Grantors} in the cluster state. They follow the system shard's
/// replicas, so both survive the same failures.
public final class GrantorRecords {
  private GrantorRecords() {}

  public static Grantors parse(GrantorsRecord record) {
    return new Grantors(
        record.getEpoch(),
        nodes(record.getCurrentList()),
        nodes(record.getNextList()),
        record.getMinHlc());
  }

  static GrantorsRecord record(Grantors grantors) {
    return GrantorsRecord.newBuilder()
        .setEpoch(grantors.epoch())
        .addAllCurrent(ids(grantors.current()))
        .addAllNext(ids(grantors.next()))
        .setMinHlc(grantors.minHlc())
        .build();
  }

  /// Sets the grantors without a joint configuration, which is safe only while no node runs. The
  /// state's version becomes the epoch, since no epoch exceeds it.
  public static ClusterState reset(ClusterState state) {
    return with(
        state,
        new Grantors(
            state.getVersion(), target(state), List.of(), state.getGrantors().getMinHlc()));
  }

  /// Returns the next state, in which no lease is valid on a node whose clock is below `minHlc`. A
  /// cluster without grantors gets its first ones, which is safe only while no node serves.
  public static ClusterState startingAt(ClusterState state, long minHlc) {
    Grantors known = parse(state.getGrantors());
    boolean first = known.current().isEmpty();
    return with(
        state,
        new Grantors(
            state.getVersion() + 1,
            first ? target(state) : known.current(),
            first ? List.of() : known.next(),
            Math.max(known.minHlc(), minHlc)));
  }

  /// Returns whether the grantors need no change.
  public static boolean settled(ClusterState state) {
    Grantors grantors = parse(state.getGrantors());
    return !grantors.joint() && grantors.current().equals(target(state));
  }

  /// Returns the state after the next step of a change, or `state` if none is possible.
  ///
  /// @param members the nodes that are joining or active
  public static ClusterState advance(
      ClusterState state, List<NodeId> members, GrantorChange change, LongSupplier hlc) {
    if (settled(state)) {
      return state;
    }
    Grantors grantors = parse(state.getGrantors());
    if (grantors.joint()) {
      return change.mayComplete(grantors)
          ? with(state, grantors.completed(hlc.getAsLong()))
          : state;
    }
    List<NodeId> target = target(state);
    boolean available = target.stream().filter(members::contains).count() > target.size() / 2;
    return available ? with(state, grantors.changingTo(target)) : state;
  }

  /// Returns the system shard's replicas, without one that is about to be removed.
  private static List<NodeId> target(ClusterState state) {
    ShardRecord system =
        state.getShardsList().stream()
            .filter(shard -> shard.getId() == ShardId.SYSTEM.value())
            .findFirst()
            .orElseThrow();
    List<Long> hosts = system.getReplicasList().stream().map(ReplicaRecord::getNode).toList();
    ReplicaMove move = system.getMove();
    long leaving = move.getTo() == 0 || hosts.contains(move.getTo()) ? move.getFrom() : 0;
    return nodes(hosts.stream().filter(host -> host != leaving).sorted().toList());
  }

  private static ClusterState with(ClusterState state, Grantors grantors) {
    return state.toBuilder().setGrantors(record(grantors)).build();
  }

  static List<NodeId> nodes(List<Long> ids) {
    return ids.stream().map(NodeId::new).toList();
  }

  static List<Long> ids(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).toList();
  }
}
