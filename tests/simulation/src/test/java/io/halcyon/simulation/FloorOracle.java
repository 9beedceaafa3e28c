package io.halcyon.simulation;

import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.NodeId;
import io.halcyon.txn.floor.Grantors;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Checks the steps of the floor's proof. A broken step is detectable in far more runs than the
/// stale read that it permits.
final class FloorOracle {
  private final SimulatedCluster cluster;
  private Grantors committed = Grantors.NONE;
  private final List<Grantors> proposed = new ArrayList<>();
  private long floorMax;

  FloorOracle(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /// Checks a quorum floor that a node has computed. The node may now show any version up to that
  /// floor.
  void computed(long floor) {
    if (floor <= floorMax) {
      return;
    }
    floorMax = floor;
    if (committed.enabled() && floor > committed.minHlc()) {
      check(
          majority(
              committed.current(),
              id -> {
                NodeProcess node = cluster.machine(id).running();
                return node == null || node.hlc().peek() >= floor;
              }),
          "floor above the clocks of most grantors",
          floor);
    }
  }

  void proposed(Grantors grantors) {
    proposed.add(grantors);
  }

  /// Returns whether the given nodes are a majority of the grantors, now and after any change that
  /// may still commit.
  boolean areQuorum(Predicate<NodeId> nodes) {
    return Stream.concat(
            Stream.of(committed.enabled() ? committed : cluster.firstGrantors()),
            proposed.stream().filter(next -> next.epoch() > committed.epoch()))
        .allMatch(
            grantors -> majority(grantors.current(), nodes) && majority(grantors.next(), nodes));
  }

  /// Records a grantor configuration that the system shard has committed.
  void committed(Grantors grantors) {
    if (grantors.epoch() > committed.epoch()) {
      committed = grantors;
    }
  }

  /// Checks a node that may assign timestamps now.
  void serving(NodeProcess node) {
    check(node.hlc().peek() >= floorMax, "serves below a floor", node.id());
    Grantors own = node.lease().grantors();
    check(
        own.epoch() >= committed.epoch() - (committed.joint() ? 2 : 1),
        "serves under replaced grantors",
        node.id());
    check(
        node.hlc().peek() >= own.minHlc(), "serves below the clock of former grantors", node.id());
    Predicate<NodeId> lists =
        id -> {
          NodeProcess grantor = cluster.machine(id).running();
          return grantor == null || !grantor.lease().omits(node.id());
        };
    check(
        majority(own.current(), lists) && majority(own.next(), lists),
        "serves although most grantors omit it",
        node.id());
  }

  private static boolean majority(List<NodeId> nodes, Predicate<NodeId> test) {
    int count = 0;
    for (NodeId node : nodes) {
      count += test.test(node) ? 1 : 0;
    }
    return nodes.isEmpty() || count > nodes.size() / 2;
  }

  private static void check(boolean holds, String broken, Object where) {
    if (!holds) {
      throw new InvariantViolation(broken + ": " + where);
    }
  }
}
