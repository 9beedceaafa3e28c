package io.halcyon.simulation;

import io.halcyon.core.failure.InvariantViolation;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Runs a small cluster under faults in virtual time. The seed determines the whole run.
///
/// There are five nodes, a system shard, two data shards, and a few clients with single-key
/// operations. The rules in `txn` and the hybrid clock are production code. Raft ({@link
/// RaftMember}), the network, disks and clocks are modelled. {@link Oracle} and {@link History}
/// check the invariants, and every operation in progress must finish once the faults have ended.
public final class Simulation {
  private static final int CLIENTS_MAX = 7;

  private Simulation() {}

  /// The result of a run.
  ///
  /// @param violation the first broken invariant, if any
  /// @param operations how many operations clients finished
  /// @param events how many steps were taken
  /// @param trace the event trace, if tracing was enabled
  public record Result(
      long seed, Optional<String> violation, int operations, long events, String trace) {}

  /// Runs one seed.
  public static Result run(long seed, Set<ProtocolMutation> mutations, boolean tracing) {
    Trace trace = new Trace(tracing);
    return run(seed, new SimulatedCluster(seed, Settings.DEFAULT, mutations, trace), trace);
  }

  /// Runs one seed without mutations, in a given floor mode.
  static Result run(long seed, FloorMode mode) {
    Trace trace = new Trace(false);
    SimulatedCluster cluster = new SimulatedCluster(seed, Settings.DEFAULT, Set.of(), trace);
    cluster.floorMode(mode);
    return run(seed, cluster, trace);
  }

  private static Result run(long seed, SimulatedCluster cluster, Trace trace) {
    Optional<String> violation = Optional.empty();
    try {
      play(cluster);
    } catch (InvariantViolation broken) {
      String what = String.valueOf(broken.getMessage());
      violation = Optional.of(what);
      trace.add(cluster.scheduler().now(), "VIOLATION", what);
    }
    return new Result(
        seed,
        violation,
        cluster.oracle().history().completedCount(),
        cluster.scheduler().executed(),
        trace.text());
  }

  /// Runs one seed without mutations.
  public static Result run(long seed) {
    return run(seed, EnumSet.noneOf(ProtocolMutation.class), false);
  }

  private static void play(SimulatedCluster cluster) {
    Settings settings = cluster.settings();
    Scheduler scheduler = cluster.scheduler();
    Faults faults = new Faults(cluster);
    faults.start();
    List<SimulatedClient> clients = new ArrayList<>();
    int count = scheduler.random().nextInt(2, CLIENTS_MAX + 1);
    for (int i = 1; i <= count; i++) {
      clients.add(new SimulatedClient(cluster, i));
    }
    clients.forEach(SimulatedClient::start);
    long faultsEnd = settings.faultMillis() * Scheduler.MILLI;
    while (scheduler.step(faultsEnd)) {
      cluster.oracle().afterEvent();
    }
    faults.heal();
    clients.forEach(SimulatedClient::stop);
    long end = faultsEnd + settings.healMillis() * Scheduler.MILLI;
    while (!clients.stream().allMatch(SimulatedClient::idle) && scheduler.step(end)) {
      cluster.oracle().afterEvent();
    }
    for (SimulatedClient client : clients) {
      if (client.waitingFor() != null) {
        StringBuilder state = new StringBuilder();
        cluster.machines().forEach(machine -> state.append(machine.describe()));
        throw new InvariantViolation("not finished after healing: " + client.waitingFor() + state);
      }
    }
    cluster.oracle().history().verify();
  }
}
