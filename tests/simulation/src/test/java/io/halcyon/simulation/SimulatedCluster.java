package io.halcyon.simulation;

import io.halcyon.core.id.Incarnation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.txn.floor.Grantors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The simulated cluster of one run: five machines that host the system shard and two data shards.
///
/// The fifth machine is new, and first joins in the middle of the run.
final class SimulatedCluster {
  static final ShardId FIRST = new ShardId(1);
  static final ShardId SECOND = new ShardId(2);
  static final List<ShardId> SHARDS = List.of(ShardId.SYSTEM, FIRST, SECOND);
  static final List<String> KEYS = List.of("a", "b", "c", "d");

  static final int MACHINES = 5;

  private final Settings settings;
  private final Set<ProtocolMutation> mutations = EnumSet.noneOf(ProtocolMutation.class);
  private final Trace trace;
  private final Scheduler scheduler;
  private final Network network;
  private final Oracle oracle;
  private final List<Machine> machines = new ArrayList<>();
  private final Map<ShardId, List<NodeId>> voters = new LinkedHashMap<>();
  private final double lateNotices;
  private final double longPauses;
  private final FloorOracle floorOracle = new FloorOracle(this);
  private FloorMode floorMode;
  private boolean faultsActive = true;
  private Set<NodeId> faulty = Set.of();
  private @Nullable TxnSimulationContext transactions;

  SimulatedCluster(long seed, Settings settings, Set<ProtocolMutation> mutations, Trace trace) {
    this.settings = settings;
    this.mutations.addAll(mutations);
    this.trace = trace;
    this.floorMode =
        mutations.stream()
            .sorted()
            .map(mutation -> mutation.floorMode)
            .findFirst()
            .orElse(FloorMode.DIRECT);
    this.scheduler = new Scheduler(Randomness.seeded(seed), settings.timeScale());
    this.network = new Network(scheduler);
    this.oracle = new Oracle(this);
    this.longPauses = scheduler.chance(0.5) ? 0.002 : scheduler.random().nextDouble() * 0.04;
    this.lateNotices = scheduler.chance(0.5) ? 0 : scheduler.random().nextDouble();
    for (int i = 1; i <= MACHINES; i++) {
      double rate = 1 + (scheduler.random().nextDouble() - 0.5) * 0.06;
      VirtualClock clock = new VirtualClock(scheduler, rate, skew());
      machines.add(new Machine(this, new NodeId(i), clock));
    }
    group(ShardId.SYSTEM, 1, 2, 3);
    group(FIRST, 1, 2, 4);
    group(SECOND, 3, 4, 5);
  }

  private void group(ShardId shard, int... members) {
    List<NodeId> ids = Arrays.stream(members).mapToObj(NodeId::new).toList();
    voters.put(shard, ids);
    for (NodeId id : ids) {
      machine(id).rafts().put(shard, new RaftMember(this, shard, id, ids));
    }
  }

  /// Removes the second shard, so that it can be split off the first. Call before anything starts.
  void withoutSecondShard() {
    machines().forEach(machine -> machine.rafts().remove(SECOND));
    voters.put(SECOND, voters(FIRST));
  }

  /// Runs all events up to a time, and checks the invariants after each.
  void runUntil(long nanos) {
    while (scheduler.step(nanos)) {
      oracle.afterEvent();
    }
  }

  /// Returns a random clock offset within the skew that nodes tolerate.
  long skew() {
    return scheduler.random().nextLong(-45, 46);
  }

  /// Returns the shard that holds a key.
  static ShardId shardOf(String key) {
    return KEYS.indexOf(key) % 2 == 0 ? FIRST : SECOND;
  }

  static List<Incarnation> sorted(Collection<Incarnation> members) {
    return members.stream()
        .sorted(Comparator.comparing(Incarnation::node).thenComparingLong(Incarnation::number))
        .toList();
  }

  /// Returns a process's delay between two steps.
  long pause() {
    double dice = scheduler.random().nextDouble();
    if (faultsActive && dice < longPauses) {
      return scheduler.between(100, 900);
    }
    if (dice < 0.85 || !faultsActive) {
      return scheduler.random().nextLong(0, 100_000);
    }
    return dice < 0.98 ? scheduler.between(0, 6) : scheduler.between(0, 80);
  }

  /// Returns the delay before a replica is notified that it has gained or lost the leadership.
  long noticePause() {
    int latest = transactions == null ? 300 : 1_000;
    return faultsActive && scheduler.chance(lateNotices) ? scheduler.between(0, latest) : pause();
  }

  /// Returns how long a replica waits before it applies the next entry.
  long applyPause() {
    double dice = scheduler.random().nextDouble();
    if (dice < 0.9 || !faultsActive) {
      return 1;
    }
    return dice < 0.995 ? scheduler.between(0, 5) : scheduler.between(0, 150);
  }

  /// Enables transactions in this cluster. Call before anything starts.
  TxnSimulationContext transactions(Set<TxnMutation> txnMutations) {
    TxnSimulationContext context = new TxnSimulationContext(this, txnMutations);
    transactions = context;
    return context;
  }

  /// Returns the transaction context, or null in a run of single-key operations.
  @Nullable TxnSimulationContext transactions() {
    return transactions;
  }

  FloorMode floorMode() {
    return floorMode;
  }

  /// Overrides the default mode. Call before anything starts.
  void floorMode(FloorMode mode) {
    floorMode = mode;
  }

  Grantors firstGrantors() {
    return new Grantors(1, voters(ShardId.SYSTEM), List.of(), 0);
  }

  FloorOracle floorOracle() {
    return floorOracle;
  }

  boolean faultsActive() {
    return faultsActive;
  }

  /// Stops new faults.
  ///
  /// @param remaining the nodes whose faults stay
  void stopFaults(Set<NodeId> remaining) {
    faultsActive = false;
    faulty = remaining;
  }

  /// Returns whether a node has kept a fault when the others were healed.
  boolean isFaulty(NodeId node) {
    return faulty.contains(node);
  }

  /// Returns a shard's voters, without those that have kept a fault.
  List<NodeId> healthyVoters(ShardId shard) {
    return faulty.isEmpty()
        ? voters(shard)
        : Lists.filter(voters(shard), voter -> !isFaulty(voter));
  }

  /// Returns a node that believes that it leads a shard, or any voter. During faults, requests also
  /// go to a wrong node at random.
  NodeId route(ShardId shard) {
    List<NodeId> all = healthyVoters(shard);
    List<NodeId> leaders = Lists.filter(all, voter -> believesToLead(voter, shard));
    List<NodeId> from =
        leaders.isEmpty() || (faultsActive && scheduler.chance(0.1)) ? all : leaders;
    return from.get(scheduler.random().nextInt(from.size()));
  }

  /// Returns false if a mutation breaks safety. An invariant must detect it, not a failed probe.
  boolean checksLiveness() {
    return mutations.stream().allMatch(ProtocolMutation::ofLiveness)
        && (transactions == null || transactions.checksLiveness());
  }

  boolean believesToLead(NodeId node, ShardId shard) {
    RaftMember raft = machine(node).rafts().get(shard);
    return raft != null && raft.leads();
  }

  Machine machine(NodeId id) {
    return machines.get(indexOf(id));
  }

  static int indexOf(NodeId id) {
    return Math.toIntExact(id.value() - 1);
  }

  Collection<Machine> machines() {
    return machines;
  }

  List<NodeId> voters(ShardId shard) {
    return voters.getOrDefault(shard, List.of());
  }

  boolean hasMutation(ProtocolMutation mutation) {
    return mutations.contains(mutation);
  }

  Settings settings() {
    return settings;
  }

  Scheduler scheduler() {
    return scheduler;
  }

  Network network() {
    return network;
  }

  Oracle oracle() {
    return oracle;
  }

  void trace(NodeId node, String event) {
    trace.add(scheduler.now(), node, event);
  }

  void trace(NodeId node, ShardId shard, String event, long number) {
    if (trace.on()) {
      trace.add(scheduler.now(), node, shard + " " + event + " " + number);
    }
  }

  /// Describes every machine, for a run that makes no progress.
  String describe() {
    StringBuilder state = new StringBuilder();
    for (Machine machine : machines) {
      state.append(machine.describe()).append(isFaulty(machine.id()) ? " faulty" : "");
    }
    return state.toString();
  }

  boolean tracing() {
    return trace.on();
  }
}
