package io.halcyon.simulation;

import io.halcyon.core.id.NodeId;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Splits the first shard. It models the driver, whose requests can be lost, delayed or duplicated,
/// and each node's steps from applying the split entry to opening its replica of the child.
final class TxnSplit {
  private final SimulatedCluster cluster;
  private final TxnSimulationContext context;
  private final TxnRing.Version ring;
  private final SimulatedProcess driver = new SimulatedProcess();
  private final double crashes;
  private final double snapshots;
  private final Set<NodeId> applied = new HashSet<>();
  private @Nullable LogEntry first;
  // Whether the split waits until a coordinator is about to resolve a commit's batches.
  private boolean awaitsResolution;
  private long publishFromNanos;
  private boolean finished;

  /// @param ring the ring after the split
  TxnSplit(SimulatedCluster cluster, TxnSimulationContext context, TxnRing.Version ring) {
    this.cluster = cluster;
    this.context = context;
    this.ring = ring;
    this.crashes = cluster.scheduler().chance(0.6) ? 0 : 0.7;
    this.snapshots = cluster.scheduler().chance(0.6) ? 0 : 0.9;
    this.awaitsResolution = context.writingMany() && cluster.scheduler().chance(0.5);
  }

  void start() {
    cluster.scheduler().after(cluster.scheduler().between(400, 2_000), driver, this::round);
  }

  boolean finished() {
    return finished;
  }

  /// Begins the split if it has waited for a resolution, and returns whether it did.
  boolean beginBeforeResolution() {
    boolean begins = awaitsResolution;
    awaitsResolution = false;
    if (begins) {
      // The routers keep the old ring for long enough that the parent can answer them.
      publishFromNanos = cluster.scheduler().now() + cluster.scheduler().between(1, 600);
      round();
    }
    return begins;
  }

  /// Returns whether any replica has applied the split entry.
  boolean isApplied() {
    return !applied.isEmpty();
  }

  /// Keeps no state between rounds, so each round could be run by a different driver.
  private void round() {
    if (finished) {
      return;
    }
    context.stalled();
    for (NodeId voter : cluster.voters(SimulatedCluster.FIRST)) {
      cluster.network().send(cluster.machine(voter), published() ? this::confirm : this::commit);
    }
    cluster.scheduler().after(cluster.scheduler().between(5, 60), driver, this::round);
  }

  private boolean published() {
    return context.ring().current().epoch() >= ring.epoch();
  }

  private void commit(NodeProcess node) {
    TxnReplica parent = Objects.requireNonNull(node.txnReplica(SimulatedCluster.FIRST));
    if (parent.ownership().epoch() < ring.epoch()) {
      if (!(awaitsResolution && cluster.faultsActive()) && !awaitsBatch(parent)) {
        parent.handover().split(ring);
      }
    } else if (parent.leads() && cluster.scheduler().now() >= publishFromNanos) {
      cluster
          .network()
          .send(
              driver,
              () -> {
                if (!published()) {
                  context.ring().publish(ring);
                }
              });
    }
  }

  /// In runs with large transactions, the split waits for a batch that has keys of both halves.
  private boolean awaitsBatch(TxnReplica parent) {
    return context.writingMany()
        && cluster.faultsActive()
        && parent.state().storedBatches().all().stream()
            .noneMatch(batch ->
                batch.writes().stream().map(write -> ring.shardOf(write.key())).distinct().count()
                    > 1);
  }

  private void confirm(NodeProcess node) {
    TxnReplica child = node.txnReplica(SimulatedCluster.SECOND);
    if (child != null && child.leads()) {
      TxnOracle.check(
          child.ownership().epoch() >= ring.epoch(),
          "R3: the child's leader lacks the parent's data",
          node.id());
      cluster.network().send(driver, () -> finished = true);
    }
  }

  /// Called when a replica of the parent has applied the split entry, possibly again after a
  /// restart.
  void applied(NodeProcess node, TxnReplica parent) {
    Machine machine = node.machine();
    if (machine.rafts().containsKey(SimulatedCluster.SECOND)) {
      return;
    }
    boolean again = !applied.add(node.id());
    if (!again && cluster.faultsActive() && cluster.scheduler().chance(crashes)) {
      cluster.scheduler().after(0, node.process(), machine::crash);
      cluster.scheduler().after(cluster.scheduler().between(1, 200), driver, machine::start);
      return;
    }
    // A snapshot is available only after some replica has written its checkpoint.
    boolean bySnapshot = first != null && cluster.scheduler().chance(snapshots);
    if (bySnapshot || (again && context.hasMutation(TxnMutation.SPLIT_NOT_REDONE))) {
      open(node, null);
    } else if (context.hasMutation(TxnMutation.SPLIT_CHECKPOINT_LATE)) {
      node.soon(() -> open(node, checkpoint(parent)));
    } else {
      open(node, checkpoint(parent));
    }
  }

  private LogEntry checkpoint(TxnReplica parent) {
    long bound =
        context.hasMutation(TxnMutation.SPLIT_WITHOUT_BOUND)
            ? 0
            : parent.ownership().sourceState().bound();
    var state =
        new LogEntry.Effect.Checkpoint(
            ring,
            context.hasMutation(TxnMutation.SPLIT_WITHOUT_BATCHES)
                ? parent.state().withoutBatches()
                : parent.state().whole(),
            parent.state().mark(),
            parent.handover().pages());
    var entry =
        new LogEntry(
            parent.appliedTerm(), new LogEntry.Payload(parent.appliedTerm(), bound, state));
    TxnOracle.check(
        first == null || first.equals(entry),
        "R2: the child's replicas begin with different states",
        entry);
    first = entry;
    return entry;
  }

  private void open(NodeProcess node, @Nullable LogEntry checkpoint) {
    var member =
        new RaftMember(
            cluster, SimulatedCluster.SECOND, node.id(), cluster.voters(SimulatedCluster.SECOND));
    if (checkpoint != null) {
      member.seed(checkpoint);
    } else if (!context.hasMutation(TxnMutation.EMPTY_CHILD_STANDS)) {
      member.awaitCheckpoint();
    }
    node.machine().rafts().put(SimulatedCluster.SECOND, member);
    node.later(() -> {
      node.startData(member);
      if (cluster.believesToLead(node.id(), SimulatedCluster.FIRST)
          ? cluster.scheduler().chance(0.7)
          : checkpoint == null) {
        node.soon(member::campaign);
      }
    });
  }
}
