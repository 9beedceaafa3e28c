package io.halcyon.testkit.simulation;

import io.halcyon.core.id.NodeId;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Splits the first shard: the driver, whose requests are lost, late and doubled, and what each
/// node does between the split entry and its replica of the child.
final class TxnSplit {
  private final World world;
  private final TxnScene scene;
  private final TxnRing.Version ring;
  private final Strand driver = new Strand();
  private final double crashes;
  private final double snapshots;
  private final Set<NodeId> applied = new HashSet<>();
  private @Nullable LogEntry first;
  private boolean finished;

  /// @param ring after the split
  TxnSplit(World world, TxnScene scene, TxnRing.Version ring) {
    this.world = world;
    this.scene = scene;
    this.ring = ring;
    this.crashes = world.scheduler().chance(0.6) ? 0 : 0.7;
    this.snapshots = world.scheduler().chance(0.6) ? 0 : 0.9;
  }

  void start() {
    world.scheduler().after(world.scheduler().between(400, 2_000), driver, this::round);
  }

  boolean finished() {
    return finished;
  }

  /// Keeps nothing between rounds, so each may be another driver's.
  private void round() {
    if (finished) {
      return;
    }
    scene.stalled();
    for (NodeId voter : world.voters(World.FIRST)) {
      world.network().send(world.machine(voter), published() ? this::confirm : this::commit);
    }
    world.scheduler().after(world.scheduler().between(5, 60), driver, this::round);
  }

  private boolean published() {
    return scene.ring().current().epoch() >= ring.epoch();
  }

  private void commit(NodeProcess node) {
    TxnReplica parent = Objects.requireNonNull(node.txnReplica(World.FIRST));
    if (parent.tenancy().epoch() < ring.epoch()) {
      parent.handover().split(ring);
    } else if (parent.leads()) {
      world
          .network()
          .send(
              driver,
              () -> {
                if (!published()) {
                  scene.ring().publish(ring);
                }
              });
    }
  }

  private void confirm(NodeProcess node) {
    TxnReplica child = node.txnReplica(World.SECOND);
    if (child != null && child.leads()) {
      TxnOracle.check(
          child.tenancy().epoch() >= ring.epoch(),
          "R3: the child's leader lacks the parent's data",
          node.id());
      world.network().send(driver, () -> finished = true);
    }
  }

  /// A replica of the parent has applied the split entry, perhaps again after a restart.
  void applied(NodeProcess node, TxnReplica parent) {
    Machine machine = node.machine();
    if (machine.rafts().containsKey(World.SECOND)) {
      return;
    }
    boolean again = !applied.add(node.id());
    if (!again && world.stormy() && world.scheduler().chance(crashes)) {
      world.scheduler().after(0, node.process(), machine::crash);
      world.scheduler().after(world.scheduler().between(1, 200), driver, machine::start);
      return;
    }
    // Only a replica that has written its checkpoint can have a later snapshot to give.
    boolean bySnapshot = first != null && world.scheduler().chance(snapshots);
    if (bySnapshot || (again && scene.weak(TxnWeakening.SPLIT_NOT_REDONE))) {
      open(node, null);
    } else if (scene.weak(TxnWeakening.SPLIT_CHECKPOINT_LATE)) {
      node.soon(() -> open(node, checkpoint(parent)));
    } else {
      open(node, checkpoint(parent));
    }
  }

  private LogEntry checkpoint(TxnReplica parent) {
    long bound =
        scene.weak(TxnWeakening.SPLIT_WITHOUT_BOUND) ? 0 : parent.tenancy().terms().bound();
    var state =
        new LogEntry.Effect.Checkpoint(
            ring,
            parent.state().part(new TreeSet<>(TxnScene.KEYS)),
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
    var member = new RaftMember(world, World.SECOND, node.id(), world.voters(World.SECOND));
    if (checkpoint != null) {
      member.seed(checkpoint);
    } else if (!scene.weak(TxnWeakening.EMPTY_CHILD_STANDS)) {
      member.awaitCheckpoint();
    }
    node.machine().rafts().put(World.SECOND, member);
    node.later(() -> {
      node.startData(member);
      if (world.believesToLead(node.id(), World.FIRST)
          ? world.scheduler().chance(0.7)
          : checkpoint == null) {
        node.soon(member::campaign);
      }
    });
  }
}
