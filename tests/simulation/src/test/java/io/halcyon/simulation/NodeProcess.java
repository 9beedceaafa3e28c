package io.halcyon.simulation;

import io.halcyon.core.hlc.ClockConfig;
import io.halcyon.core.hlc.HlcBound;
import io.halcyon.core.hlc.HlcClock;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.txn.liveness.LeaseHolder;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A node's process, with its HLC, membership and replicas. A crash discards it.
final class NodeProcess {
  /// How far ahead of physical time the HLC's durable bound is set when it must advance.
  private static final long HLC_BOUND_LEAD_MILLIS = 100;

  /// The maximum time that a response waits for the floor.
  private static final long HELD_BACK_MAX_MILLIS = 3_000;

  private final SimulatedCluster cluster;
  private final Machine machine;
  private final SimulatedProcess process = new SimulatedProcess();
  private final HlcClock hlc;
  private final LeaseHolder liveness = new LeaseHolder();
  private final SimulatedLeases lease;
  private final SimulatedAggregation aggregation;
  private final Membership membership;
  private final Map<ShardId, DataReplica> replicas = new TreeMap<>();
  private final Map<ShardId, TxnReplica> txnReplicas = new TreeMap<>();
  private @Nullable SystemReplica system;

  NodeProcess(SimulatedCluster cluster, Machine machine) {
    this.cluster = cluster;
    this.machine = machine;
    Settings settings = cluster.settings();
    ClockConfig config =
        new ClockConfig(
            Duration.ofMillis(settings.clockOffsetMillis()),
            Duration.ofMillis(settings.boundLeadMillis()));
    this.hlc = new HlcClock(machine.clock(), config, new DiskBound());
    this.lease = new SimulatedLeases(cluster, this);
    this.aggregation = new SimulatedAggregation(cluster, this);
    this.membership = new Membership(cluster, this);
  }

  void start() {
    for (RaftMember raft : machine.rafts().values()) {
      if (raft.shard().equals(ShardId.SYSTEM)) {
        SystemReplica replica = new SystemReplica(cluster, this, raft);
        system = replica;
        raft.start(process, replica);
      } else {
        startData(raft);
      }
    }
    membership.start();
    if (cluster.hasMutation(ProtocolMutation.START_BEFORE_REGISTRATION)) {
      lease.start(cluster.firstGrantors());
    }
  }

  void startData(RaftMember raft) {
    TxnSimulationContext context = cluster.transactions();
    if (context == null) {
      DataReplica replica = new DataReplica(cluster, this, raft);
      replicas.put(raft.shard(), replica);
      raft.start(process, replica);
    } else {
      TxnReplica replica = new TxnReplica(cluster, context, this, raft);
      txnReplicas.put(raft.shard(), replica);
      raft.start(process, replica);
    }
  }

  /// Returns whether this node may start operations now.
  boolean serving() {
    if (cluster.hasMutation(ProtocolMutation.SERVE_WITHOUT_TIMESTAMP_LEASE)) {
      return member();
    }
    return lease.valid();
  }

  /// Returns whether the node is active and holds its liveness lease.
  boolean member() {
    return membership.active() && liveness.valid(machine.clock().monotonicNanos());
  }

  /// Applies rule C2 to a response: waits for the floor, then responds.
  ///
  /// @param shown the timestamp of the version that the response depends on
  void show(long shown, Runnable answer) {
    long since = cluster.scheduler().now();
    later(() -> awaitFloor(shown, since, answer));
  }

  private void awaitFloor(long shown, long sinceNanos, Runnable answer) {
    if (hlc.peek() < shown) {
      hlc.merge(shown);
    }
    if (lease.floor().passed(shown, hlc.peek())
        || cluster.hasMutation(ProtocolMutation.FORGET_FLOOR)) {
      later(() -> {
        cluster.oracle().shown(this, shown);
        answer.run();
      });
    } else if (cluster.scheduler().now() - sinceNanos
        < cluster.scheduler().nanos(HELD_BACK_MAX_MILLIS)) {
      ping(shown);
      if (cluster.scheduler().chance(0.2)) {
        lagging(shown).forEach(this::askThroughRelay);
      }
      soon(() -> awaitFloor(shown, sinceNanos, answer));
    }
  }

  /// Exchanges clock readings with the nodes whose clocks are not known to have reached
  /// `timestamp`.
  void ping(long timestamp) {
    if (!aggregation.delegate(timestamp)) {
      askClocks(lagging(timestamp));
    }
  }

  void askClocks(Set<NodeId> nodes) {
    for (NodeId member : nodes) {
      send(cluster.machine(member), other -> other.send(machine, _ -> {}));
    }
  }

  private Set<NodeId> lagging(long timestamp) {
    return lease.floor().lagging(timestamp, hlc.peek());
  }

  /// Requests a node's clock through a third node, as `node.floor.ClockRelay` does.
  private void askThroughRelay(NodeId member) {
    Machine via =
        cluster.machine(
            new NodeId(1 + cluster.scheduler().random().nextInt(cluster.machines().size())));
    send(
        via,
        relay -> {
          if (cluster.hasMutation(ProtocolMutation.RELAY_OF_OWN_CLOCK)) {
            relay.passOn(machine, member, relay.hlc.tick());
            return;
          }
          relay.send(
              cluster.machine(member),
              asked -> {
                long reading = asked.hlc.tick();
                asked.send(via, back -> back.passOn(machine, member, reading));
              });
        });
  }

  private void passOn(Machine to, NodeId member, long reading) {
    send(to, asker -> asker.lease.floor().recordClock(member, reading));
  }

  /// Sends a message that carries this node's HLC. The receiver merges the HLC first, and drops the
  /// message if it is too far ahead.
  void send(Machine to, Consumer<NodeProcess> message) {
    long sent = hlc.tick();
    SimulatedLeases.Report report = lease.report();
    cluster
        .network()
        .send(
            machine.id(),
            to,
            receiver -> {
              if (receiver.hlc.merge(sent)) {
                receiver.lease.heard(id(), sent, report);
                receiver.aggregation.floorChanged();
                message.accept(receiver);
              }
            });
  }

  /// Runs a step after a random, usually short, delay.
  void later(Runnable step) {
    cluster.scheduler().after(cluster.pause() + machine.stepNanos(), process, step);
  }

  /// Retries a waiting step after a short delay.
  void soon(Runnable step) {
    cluster.scheduler().after(cluster.scheduler().between(2, 12), process, step);
  }

  /// Runs an action periodically, with jitter.
  void every(long millis, Runnable action) {
    cluster
        .scheduler()
        .after(
            cluster.scheduler().between(millis / 2, millis + millis / 2),
            process,
            () -> {
              action.run();
              every(millis, action);
            });
  }

  NodeId id() {
    return machine.id();
  }

  Machine machine() {
    return machine;
  }

  SimulatedProcess process() {
    return process;
  }

  HlcClock hlc() {
    return hlc;
  }

  LeaseHolder liveness() {
    return liveness;
  }

  SimulatedAggregation aggregation() {
    return aggregation;
  }

  SimulatedLeases lease() {
    return lease;
  }

  Membership membership() {
    return membership;
  }

  @Nullable SystemReplica system() {
    return system;
  }

  @Nullable DataReplica replica(ShardId shard) {
    return replicas.get(shard);
  }

  @Nullable TxnReplica txnReplica(ShardId shard) {
    return txnReplicas.get(shard);
  }

  /// Stores the HLC's upper bound on the machine's disk.
  ///
  /// The bound runs ahead of *physical* time. If it ran ahead of the HLC itself, every restart
  /// would ratchet it up.
  private final class DiskBound implements HlcBound {
    @Override
    public long current() {
      return cluster.hasMutation(ProtocolMutation.CLOCK_FORGETS_BOUND) ? 0 : machine.durableHlc();
    }

    @Override
    public void ensureAbove(long packed) {
      if (packed > machine.durableHlc()) {
        long ahead = HlcTimestamp.packMillis(machine.clock().millis() + HLC_BOUND_LEAD_MILLIS);
        machine.persistHlc(Math.max(packed, ahead));
      }
    }
  }
}
