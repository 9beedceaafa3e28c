package io.halcyon.simulation;

import io.halcyon.core.failure.InvariantViolation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Runs a small cluster under faults in virtual time. The seed determines the whole run.
///
/// There are five nodes, a system shard, two data shards, and a few clients with single-key
/// operations. The rules in `txn` and the hybrid clock are production code. Raft ({@link
/// RaftMember}), the network, disks and clocks are modelled. {@link Oracle} and {@link History}
/// check the invariants, and {@link LivenessCheck} the progress once the faults have ended.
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
    cluster.runUntil(scheduler.nanos(settings.faultMillis()));
    faults.healAtLeastAQuorum();
    clients.forEach(SimulatedClient::stop);
    LivenessCheck liveness = new LivenessCheck(cluster);
    liveness.await(
        settings.healMillis(), "an operation has not finished", () -> unfinished(clients));
    cluster.oracle().history().verify();
    if (cluster.checksLiveness()) {
      liveness.awaitStability();
      probe(cluster, liveness);
      liveness.awaitFullRecovery(faults);
      cluster.oracle().history().verify();
    }
  }

  /// Sends each kind of operation for each key once. All must be answered.
  private static void probe(SimulatedCluster cluster, LivenessCheck liveness) {
    Map<String, SimulatedClient> probers = new TreeMap<>();
    for (String key : SimulatedCluster.KEYS) {
      probers.put(key, new SimulatedClient(cluster, CLIENTS_MAX + 1 + probers.size()));
    }
    for (ClientRequest.Kind kind : ClientRequest.Kind.values()) {
      probers.forEach((key, client) -> client.probe(kind, key));
      liveness.await(
          LivenessCheck.PROBE_MILLIS,
          "a probe has not finished",
          () -> unfinished(probers.values()));
    }
  }

  private static @Nullable Object unfinished(Collection<SimulatedClient> clients) {
    return clients.stream()
        .map(SimulatedClient::waitingFor)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }
}
