package io.halcyon.simulation;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// Injects seeded faults: crashes and restarts of one or all nodes, pauses, partitions, message
/// loss and delay, clock skew and jumps, and spurious elections. At the end it heals all faults, or
/// only those of a quorum.
final class Faults {
  private enum Fault {
    CRASH,
    CRASH_ALL,
    TROUBLED_JOIN,
    PAUSE,
    CUT_ONE,
    ISOLATE,
    SPLIT,
    ISOLATE_SYSTEM_LEADER,
    WEATHER,
    SKEW,
    JUMP,
    CAMPAIGN
  }

  /// The fault that a node outside the healed quorum keeps.
  private enum Remaining {
    DOWN,
    ISOLATED,
    /// The node receives messages, but those that it sends are lost.
    SEND_BLOCKED,
    /// The node reaches only some of the others.
    PARTLY_CONNECTED
  }

  private final SimulatedCluster cluster;
  private final Scheduler scheduler;
  private final SimulatedProcess process = new SimulatedProcess();
  private final double intensity;
  private final double rarity;
  // Each run has its own mix of faults, many of them absent: Groce et al., "Swarm Testing" (2012).
  private final Map<Fault, Double> weights = new EnumMap<>(Fault.class);

  Faults(SimulatedCluster cluster) {
    this(cluster, 1);
  }

  /// @param rarity the factor by which faults are less frequent than usual
  Faults(SimulatedCluster cluster, double rarity) {
    this.rarity = rarity;
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.intensity = scheduler.random().nextDouble();
    for (Fault fault : Fault.values()) {
      weights.put(fault, scheduler.chance(0.45) ? 0.01 : scheduler.random().nextDouble());
    }
  }

  void start() {
    List<Machine> machines = new ArrayList<>(cluster.machines());
    Machine newcomer = machines.removeLast();
    machines.forEach(Machine::start);
    after(scheduler.between(300, 2_000), newcomer::start);
    cluster.network().weather(0.01, 0.02);
    after(scheduler.between(200, 600), this::strike);
  }

  /// Ends all faults and restarts the machines that are down.
  void heal() {
    healExcept(Set.of());
  }

  private void healExcept(Set<NodeId> faulty) {
    process.kill();
    cluster.stopFaults(faulty);
    cluster.network().heal();
    for (Machine machine : cluster.machines()) {
      machine.clock().setOffset(cluster.skew());
      if (!faulty.contains(machine.id())) {
        machine.start();
      }
    }
  }

  /// In half of the runs, heals only a majority of each shard and of the grantors. The other nodes
  /// stay faulty until [#heal], so that their return cannot end a livelock by chance.
  void healAtLeastAQuorum() {
    Set<NodeId> faulty = new TreeSet<>();
    for (int tries = cluster.checksLiveness() && scheduler.chance(0.5) ? 4 : 0;
        tries > 0;
        tries--) {
      NodeId candidate = machine().id();
      if (isQuorum(node -> !node.equals(candidate) && !faulty.contains(node))) {
        faulty.add(candidate);
      }
    }
    healExcept(faulty);
    faulty.forEach(this::keepFaulty);
  }

  private boolean isQuorum(Predicate<NodeId> nodes) {
    return cluster.floorOracle().areQuorum(nodes)
        && SimulatedCluster.SHARDS.stream()
            .map(cluster::voters)
            .allMatch(voters -> voters.stream().filter(nodes).count() > voters.size() / 2);
  }

  private void keepFaulty(NodeId node) {
    List<Remaining> faults = List.of(Remaining.values());
    Remaining fault = faults.get(scheduler.random().nextInt(faults.size()));
    cluster.trace(node, "stays " + fault);
    if (fault == Remaining.DOWN) {
      cluster.machine(node).crash();
      return;
    }
    for (NodeId other : others(List.of(node))) {
      if (fault != Remaining.PARTLY_CONNECTED || scheduler.chance(0.4)) {
        cluster.network().cut(node, other, Long.MAX_VALUE);
        if (fault != Remaining.SEND_BLOCKED) {
          cluster.network().cut(other, node, Long.MAX_VALUE);
        }
      }
    }
  }

  private void strike() {
    double dice =
        scheduler.random().nextDouble()
            * weights.values().stream().mapToDouble(Double::doubleValue).sum();
    for (Map.Entry<Fault, Double> fault : weights.entrySet()) {
      dice -= fault.getValue();
      if (dice < 0) {
        inflict(fault.getKey());
        break;
      }
    }
    after((long) (scheduler.between(20, 350) * (0.2 + intensity) * rarity), this::strike);
  }

  private void inflict(Fault fault) {
    RandomGenerator random = scheduler.random();
    Machine victim = machine();
    switch (fault) {
      case CRASH -> crash(victim, scheduler.between(1, 700));
      case CRASH_ALL ->
          cluster.machines().forEach(machine -> crash(machine, scheduler.between(1, 200)));
      case TROUBLED_JOIN -> troubleJoin(victim, machine());
      case PAUSE -> victim.pause(scheduler.between(20, 1_000));
      case CUT_ONE -> cut(List.of(victim.id()), List.of(machine().id()));
      case ISOLATE -> isolate(victim);
      case SPLIT -> {
        List<NodeId> side = List.of(victim.id(), machine().id());
        cut(side, others(side));
      }
      case ISOLATE_SYSTEM_LEADER ->
          cluster.voters(ShardId.SYSTEM).stream()
              .filter(voter -> cluster.believesToLead(voter, ShardId.SYSTEM))
              .findFirst()
              .ifPresent(leader -> cut(List.of(leader), others(List.of(leader))));
      case WEATHER ->
          cluster.network().weather(random.nextDouble() * 0.15, random.nextDouble() * 0.4);
      case SKEW -> victim.clock().setOffset(cluster.skew());
      case JUMP -> victim.clock().setOffset(random.nextLong(-400, 401));
      case CAMPAIGN -> campaign();
    }
  }

  /// Restarts a node, and injects a fault into that node or into a member to which it must
  /// introduce itself.
  private void troubleJoin(Machine newcomer, Machine member) {
    long down = scheduler.between(1, 100);
    long joining = down + scheduler.between(1, 60);
    crash(newcomer, down);
    switch (scheduler.random().nextInt(3)) {
      case 0 -> after(joining, () -> newcomer.pause(scheduler.between(250, 900)));
      case 1 -> after(joining, () -> isolate(newcomer));
      default -> {
        after(down, () -> cut(List.of(newcomer.id()), List.of(member.id())));
        long lost = scheduler.between(50, 500);
        after(down + lost, () -> crash(member, scheduler.between(1, 900)));
      }
    }
  }

  private void isolate(Machine victim) {
    cut(List.of(victim.id()), others(List.of(victim.id())));
  }

  private void crash(Machine victim, long downNanos) {
    if (victim.running() != null) {
      victim.crash();
      after(downNanos, victim::start);
    }
  }

  private void cut(List<NodeId> side, List<NodeId> others) {
    long until = scheduler.now() + scheduler.between(50, scheduler.chance(0.3) ? 1_800 : 500);
    boolean oneWay = scheduler.chance(0.4);
    if (cluster.tracing()) {
      cluster.trace(side.getFirst(), side + (oneWay ? " -x> " : " <x> ") + others);
    }
    for (NodeId one : side) {
      for (NodeId other : others) {
        cluster.network().cut(one, other, until);
        if (!oneWay) {
          cluster.network().cut(other, one, until);
        }
      }
    }
  }

  private List<NodeId> others(List<NodeId> side) {
    return cluster.machines().stream().map(Machine::id).filter(id -> !side.contains(id)).toList();
  }

  private void campaign() {
    int shard = scheduler.random().nextInt(3);
    ShardId id = new ShardId(shard);
    List<NodeId> voters = cluster.voters(id);
    RaftMember raft =
        cluster.machine(voters.get(scheduler.random().nextInt(voters.size()))).rafts().get(id);
    if (raft != null) {
      raft.campaign();
    }
  }

  private Machine machine() {
    List<Machine> machines = List.copyOf(cluster.machines());
    return machines.get(scheduler.random().nextInt(machines.size()));
  }

  private void after(long nanos, Runnable action) {
    scheduler.after(nanos, process, action);
  }
}
