package io.halcyon.simulation;

import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.record.Key;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs transactions on a small cluster under faults in virtual time. The seed determines the whole
/// run.
///
/// There are five nodes, a system shard, two data shards, three routers that crash, and clients
/// that retry their requests at other routers. The rules C1 to C3, the participant and the
/// coordinator in `txn` are production code. Raft, the network, disks and clocks are modelled.
/// {@link TxnOracle} and {@link TxnHistory} check the invariants. Once the faults have ended, all
/// work in progress must finish ({@link LivenessCheck}), and new requests must succeed ({@link
/// TxnProbes}).
public final class TxnSimulation {
  // The bound's lead is short, so that deposed leaders outlive it.
  private static final Settings SETTINGS = new Settings(250, 40, 50, 100, 3_500, 5_000, 1);

  // Slow links need timeouts and clock settings like those of production.
  private static final Settings LONG_TIMEOUTS = new Settings(250, 40, 1_000, 500, 3_500, 5_000, 10);
  private static final int CLIENTS_MAX = 6;
  private static final int ROUTERS = 3;
  // Some runs have frequent faults, and others mostly contention.
  private static final double[] RARITIES = {1, 3, 10};

  private final SimulatedCluster cluster;
  private final TxnSimulationContext context;
  private final List<TxnClient> clients = new ArrayList<>();
  private final SimulatedProcess process = new SimulatedProcess();
  private double routerFaults;
  private double electionChance;
  private final List<TxnMover> movers = new ArrayList<>();

  private TxnSimulation(SimulatedCluster cluster, TxnSimulationContext context) {
    this.cluster = cluster;
    this.context = context;
  }

  /// The result of a run.
  ///
  /// @param violation the first broken invariant, if any
  /// @param commits how many transactions committed and were acknowledged by their own attempt
  /// @param events how many steps were taken
  /// @param coverage how often the run reached each coverage point
  /// @param trace the event trace, if tracing was enabled
  public record Result(
      long seed,
      Optional<String> violation,
      int commits,
      long events,
      Map<TxnCoveragePoint, Integer> coverage,
      String trace) {
    public Result {
      coverage = Map.copyOf(coverage);
    }
  }

  /// Runs one seed of a scenario.
  static Result run(TxnScenario scenario, long seed, Set<TxnMutation> mutations, boolean tracing) {
    Settings settings = scenario == TxnScenario.SLOW_LINKS ? LONG_TIMEOUTS : SETTINGS;
    Trace trace = new Trace(tracing);
    Set<ProtocolMutation> protocolMutations = EnumSet.noneOf(ProtocolMutation.class);
    if (mutations.contains(TxnMutation.EFFECT_OF_OTHER_TERM)) {
      protocolMutations.add(ProtocolMutation.EFFECT_OF_OTHER_TERM);
    }
    SimulatedCluster cluster = new SimulatedCluster(seed, settings, protocolMutations, trace);
    TxnSimulationContext context = cluster.transactions(mutations);
    // The mutants of other clauses run without batches, so that their known seeds stay valid.
    if (mutations.isEmpty() && Long.bitCount(seed) % 2 == 1) {
      context.batch();
    }
    scenario.configure(context, seed);
    Optional<String> violation = Optional.empty();
    try {
      new TxnSimulation(cluster, context).play();
    } catch (InvariantViolation broken) {
      String what = String.valueOf(broken.getMessage());
      violation = Optional.of(what);
      trace.add(cluster.scheduler().now(), "VIOLATION", what);
    }
    return new Result(
        seed,
        violation,
        context.oracle().history().count(),
        cluster.scheduler().executed(),
        context.coverage(),
        trace.text());
  }

  private void play() {
    Settings settings = cluster.settings();
    Scheduler scheduler = cluster.scheduler();
    Faults faults = new Faults(cluster, RARITIES[scheduler.random().nextInt(RARITIES.length)]);
    TxnStalls stalls = context.stalls();
    if (stalls == null) {
      startWithFaults(faults);
    } else {
      faults.heal();
      new LivenessCheck(cluster).awaitStability();
      context.route(ROUTERS);
      stalls.watch(process);
    }
    if (context.moving()) {
      moveKeys();
    }
    if (context.erasing()) {
      new TxnErasure(cluster, context, process).start();
    }
    int count = scheduler.random().nextInt(2, CLIENTS_MAX + 1);
    for (int i = 1; i <= count; i++) {
      clients.add(new TxnClient(cluster, context, i));
    }
    TxnSequence sequence = new TxnSequence(cluster, context, process);
    if (context.servesSequence()) {
      sequence.start(count);
    } else {
      clients.forEach(TxnClient::start);
    }
    cluster.runUntil(scheduler.now() + scheduler.nanos(settings.faultMillis()));
    recover(faults, sequence);
  }

  private void startWithFaults(Faults faults) {
    Scheduler scheduler = cluster.scheduler();
    faults.start();
    context.route(ROUTERS);
    routerFaults = scheduler.chance(0.3) ? 0 : scheduler.random().nextDouble();
    breakRouters();
    electionChance = scheduler.chance(0.3) ? 0 : scheduler.random().nextDouble();
    triggerElections();
  }

  private void recover(Faults faults, TxnSequence sequence) {
    if (context.splitUnfinished()) {
      // The model lets any replica of the child start without data, so it needs all of them.
      faults.heal();
    } else {
      faults.healAtLeastAQuorum();
    }
    process.kill();
    context.calm();
    movers.forEach(TxnMover::rest);
    if (cluster.settings().timeScale() > 1) {
      // Over slow links two movers would preempt each other for long. A deposed leader stops its
      // own.
      movers.stream().skip(1).forEach(TxnMover::stop);
    }
    context.routers().forEach(router -> router.fragile(0));
    clients.forEach(TxnClient::stop);
    LivenessCheck liveness = new LivenessCheck(cluster);
    long healMillis = cluster.settings().healMillis();
    liveness.await(2 * healMillis, "work in progress has not finished", this::unfinished);
    if (cluster.checksLiveness()) {
      verifyHistory();
      liveness.awaitStability();
      liveness.await(healMillis, "a coordinator has not finished", this::busyRouter);
      context.beginProbing();
      if (context.servesSequence()) {
        sequence.probe(liveness);
      } else {
        new TxnProbes(cluster, context, liveness).run();
      }
      liveness.await(LivenessCheck.PROBE_MILLIS, "a probe has not cleaned up", this::busyRouter);
      context.endProbing();
      liveness.awaitFullRecovery(faults);
    }
    sweep(liveness);
    verifyHistory();
  }

  private void verifyHistory() {
    context.oracle().history().verify();
    context.oracle().locks().verify();
  }

  /// Starts the movers. Sometimes two run at once, as after a failover that the old leader has not
  /// noticed.
  private void moveKeys() {
    movers.add(new TxnMover(cluster, context));
    if (cluster.scheduler().chance(0.3)) {
      movers.add(new TxnMover(cluster, context));
    }
    movers.forEach(TxnMover::start);
    breakMovers(cluster.scheduler().random().nextDouble());
  }

  private void breakMovers(double chance) {
    cluster
        .scheduler()
        .after(
            cluster.scheduler().between(20, 500),
            process,
            () -> {
              if (cluster.scheduler().chance(chance)) {
                movers.get(cluster.scheduler().random().nextInt(movers.size())).crash();
              }
              breakMovers(chance);
            });
  }

  private void breakRouters() {
    context
        .routers()
        .forEach(
            router -> router.fragile(cluster.scheduler().chance(0.5) ? 0 : routerFaults * 0.02));
    cluster
        .scheduler()
        .after(
            cluster.scheduler().between(50, 600),
            process,
            () -> {
              TxnRouter victim =
                  context.routers().get(cluster.scheduler().random().nextInt(ROUTERS));
              if (cluster.scheduler().chance(routerFaults)) {
                if (cluster.scheduler().chance(0.5)) {
                  victim.crash();
                } else {
                  victim.pause(cluster.scheduler().between(50, 900));
                }
              }
              breakRouters();
            });
  }

  /// Triggers random elections in data shards. Reads that the old leaders served must remain valid.
  private void triggerElections() {
    Scheduler scheduler = cluster.scheduler();
    scheduler.after(
        scheduler.between(30, 300),
        process,
        () -> {
          if (scheduler.chance(electionChance)) {
            ShardId shard =
                scheduler.chance(0.5) ? SimulatedCluster.FIRST : SimulatedCluster.SECOND;
            List<NodeId> voters = cluster.voters(shard);
            NodeId voter = voters.get(scheduler.random().nextInt(voters.size()));
            RaftMember raft = cluster.machine(voter).rafts().get(shard);
            if (raft != null) {
              raft.campaign();
            }
          }
          triggerElections();
        });
  }

  /// Returns work that began during the faults and is still in progress; null if there is none.
  private @Nullable Object unfinished() {
    if (context.splitUnfinished()) {
      return "the split";
    }
    if (context.ring().move() != null) {
      return context.ring().move();
    }
    return clients.stream()
        .map(TxnClient::waitingFor)
        .filter(Objects::nonNull)
        .findFirst()
        .map(program -> List.of(program, context.routers()))
        .orElse(null);
  }

  private @Nullable Object busyRouter() {
    return context.routers().stream().filter(router -> !router.idle()).findFirst().orElse(null);
  }

  /// Scans all keys until no intents are left, as any later reader would, and compares the replicas
  /// with the history.
  private void sweep(LivenessCheck liveness) {
    TxnClient sweeper = new TxnClient(cluster, context, 99);
    sweeper.stop();
    clients.add(sweeper);
    for (int round = 0; round < 10; round++) {
      TxnCommand scan = new TxnCommand.Scan(TxnSimulationContext.ALL, 100, false);
      sweeper.run(
          new TxnProgram(
              sweeper.nextRequest(),
              TxnSimulationContext.KEYS.getFirst(),
              Isolation.SERIALIZABLE,
              List.of(new TxnProgram.Step.Say(scan))));
      liveness.await(cluster.settings().healMillis(), "a scan has not finished", this::unfinished);
      liveness.awaitCatchUp();
      if (liveness.runUntil(
          600, () -> context.oracle().leftovers() == null && liveness.dataReplicasAgree())) {
        match();
        return;
      }
    }
    throw LivenessCheck.violation("never resolved: " + context.oracle().leftovers());
  }

  private void match() {
    for (ShardId shard : List.of(SimulatedCluster.FIRST, SimulatedCluster.SECOND)) {
      Set<Key> keys = context.ring().current().keysOf(shard);
      for (NodeId voter : cluster.voters(shard)) {
        NodeProcess node = Objects.requireNonNull(cluster.machine(voter).running());
        context
            .oracle()
            .history()
            .matches(Objects.requireNonNull(node.txnReplica(shard)).state(), keys);
      }
    }
  }
}
