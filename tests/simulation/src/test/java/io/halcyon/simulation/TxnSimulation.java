package io.halcyon.simulation;

import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.id.ShardId;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnCommand;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Runs transactions on a small cluster under faults in virtual time. The seed determines the whole
/// run.
///
/// There are five nodes, a system shard, two data shards, three routers that crash, and clients
/// that retry their requests at other routers. The rules C1 to C3, the participant and the
/// coordinator in `txn` are production code. Raft, the network, disks and clocks are modelled.
/// {@link TxnOracle} and {@link TxnHistory} check the invariants. In addition, all work in progress
/// must finish once the faults have ended, and crashed coordinators must leave nothing locked.
public final class TxnSimulation {
  // The bound's lead is short, so that deposed leaders outlive it.
  private static final Settings SETTINGS = new Settings(250, 40, 50, 100, 3_500, 5_000);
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

  /// Runs one seed. Keys move between the shards if one of the mutations concerns moves.
  public static Result run(long seed, Set<TxnMutation> mutations, boolean tracing) {
    return run(seed, mutations, mutations.stream().anyMatch(TxnMutation::ofMovement), tracing);
  }

  /// Runs one seed.
  ///
  /// @param moving whether keys move between the shards throughout the run
  public static Result run(long seed, Set<TxnMutation> mutations, boolean moving, boolean tracing) {
    return run(seed, mutations, moving, _ -> {}, tracing);
  }

  private static Result run(
      long seed,
      Set<TxnMutation> mutations,
      boolean moving,
      Consumer<TxnSimulationContext> configure,
      boolean tracing) {
    Trace trace = new Trace(tracing);
    Set<ProtocolMutation> protocolMutations = EnumSet.noneOf(ProtocolMutation.class);
    if (mutations.contains(TxnMutation.EFFECT_OF_OTHER_TERM)) {
      protocolMutations.add(ProtocolMutation.EFFECT_OF_OTHER_TERM);
    }
    SimulatedCluster cluster = new SimulatedCluster(seed, SETTINGS, protocolMutations, trace);
    TxnSimulationContext context = cluster.transactions(mutations);
    if (moving) {
      context.move();
    }
    configure.accept(context);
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

  /// Runs one seed without mutations.
  public static Result run(long seed) {
    return run(seed, EnumSet.noneOf(TxnMutation.class), false);
  }

  /// Runs one seed in which sessions give up at random moments. Every third seed also moves keys.
  public static Result runAbandoning(long seed, Set<TxnMutation> mutations, boolean tracing) {
    return run(seed, mutations, seed % 3 == 0, TxnSimulationContext::abandonAtRandom, tracing);
  }

  /// Runs one seed in which writes are spilled, and committed in batches of one. Some seeds add
  /// lock modes and savepoints, moving keys, sessions that give up, or blind writes.
  public static Result runSpilling(long seed, Set<TxnMutation> mutations, boolean tracing) {
    Consumer<TxnSimulationContext> configure =
        context -> {
          context.spill();
          if (seed % 2 == 0) {
            context.lock();
          }
          if (seed % 5 == 0) {
            context.abandonAtRandom();
          }
          if (seed % 7 == 0) {
            context.insert();
          }
        };
    return run(seed, mutations, seed % 3 == 0, configure, tracing);
  }

  /// Runs one seed in which keys are inserted, patched and deleted. Every third seed adds moving
  /// keys, and every fourth sessions that give up.
  public static Result runInserting(long seed, Set<TxnMutation> mutations, boolean tracing) {
    Consumer<TxnSimulationContext> configure = TxnSimulationContext::insert;
    return run(
        seed,
        mutations,
        seed % 3 == 0,
        seed % 4 == 0 ? configure.andThen(TxnSimulationContext::abandonAtRandom) : configure,
        tracing);
  }

  /// Runs one seed in which transactions cache and prefetch rows. Some seeds add moving keys,
  /// sessions that give up, a split, lock handovers or asynchronous reads.
  public static Result runHolding(long seed, Set<TxnMutation> mutations, boolean tracing) {
    Consumer<TxnSimulationContext> configure =
        context -> {
          context.holdRows();
          if (seed % 5 == 0) {
            context.abandonAtRandom();
          } else if (seed % 6 == 0) {
            context.handOver();
            context.beginUnsplit();
          } else if (seed % 7 == 0) {
            context.handOver();
          } else if (seed % 4 == 0) {
            context.slowDownDisks();
          }
        };
    return run(seed, mutations, seed % 3 == 0, configure, tracing);
  }

  /// Runs one seed in which clients share a sequence. Every fourth seed splits its shard, every
  /// second moves its key, and every third adds asynchronous reads.
  public static Result runSequence(long seed, Set<TxnMutation> mutations, boolean tracing) {
    Consumer<TxnSimulationContext> configure = TxnSimulationContext::serveSequence;
    if (seed % 4 == 0) {
      configure =
          configure
              .andThen(TxnSimulationContext::handOver)
              .andThen(TxnSimulationContext::beginUnsplit);
    }
    return run(
        seed,
        mutations,
        seed % 2 == 0,
        seed % 3 == 0 ? configure.andThen(TxnSimulationContext::slowDownDisks) : configure,
        tracing);
  }

  /// Runs one seed with all four lock modes, upgrades and savepoints. Every third seed adds moving
  /// keys, every fourth sessions that give up, and every fifth blind writes.
  public static Result runLocking(long seed, Set<TxnMutation> mutations, boolean tracing) {
    Consumer<TxnSimulationContext> configure =
        context -> {
          context.lock();
          if (seed % 4 == 0) {
            context.abandonAtRandom();
          }
          if (seed % 5 == 0) {
            context.insert();
          }
        };
    return run(seed, mutations, seed % 3 == 0, configure, tracing);
  }

  /// Runs one seed in which locks are handed over at planned leader changes. Every second seed also
  /// moves keys with their locks.
  public static Result runHandingOver(long seed, Set<TxnMutation> mutations, boolean tracing) {
    Consumer<TxnSimulationContext> configure = TxnSimulationContext::lock;
    return run(
        seed, mutations, seed % 2 == 0, configure.andThen(TxnSimulationContext::handOver), tracing);
  }

  /// Runs one seed with provisional reads, index joins and queries without a coordinator. Some
  /// seeds add slow disks, moving keys, lock modes, deletions or sessions that give up.
  public static Result runReadingInOneRound(
      long seed, Set<TxnMutation> mutations, boolean tracing) {
    Consumer<TxnSimulationContext> configure =
        context -> {
          context.readInOneRound();
          if (seed % 2 == 0) {
            context.slowDownDisks();
          }
          if (seed % 5 < 2) {
            context.insert();
          }
          if (seed % 7 == 0) {
            context.lock();
          }
          if (seed % 11 == 0) {
            context.abandonAtRandom();
          }
        };
    return run(seed, mutations, seed % 3 == 0, configure, tracing);
  }

  /// Runs one seed in which shards read asynchronously and in pages. Some seeds add lock modes,
  /// moving keys, sessions that give up, blind writes or spilled writes.
  public static Result runWithSlowDisks(long seed, Set<TxnMutation> mutations, boolean tracing) {
    Consumer<TxnSimulationContext> configure =
        context -> {
          context.slowDownDisks();
          if (seed % 4 == 0) {
            context.lock();
          }
          if (seed % 5 == 0) {
            context.insert();
          }
          if (seed % 7 == 0) {
            context.abandonAtRandom();
          }
          if (seed % 11 < 2) {
            context.spill();
          }
        };
    return run(seed, mutations, seed % 3 == 0, configure, tracing);
  }

  /// Runs one seed in which one shard splits, and keys then move between the halves while these
  /// purge. Some seeds add lock modes, blind writes, spilled writes or slow disks.
  public static Result runSplitting(long seed, Set<TxnMutation> mutations, boolean tracing) {
    Consumer<TxnSimulationContext> configure =
        context -> {
          context.handOver();
          context.beginUnsplit();
          if (seed % 2 == 0) {
            context.lock();
          }
          if (seed % 3 == 0) {
            context.insert();
          }
          if (seed % 5 == 0) {
            context.spill();
          }
          if (seed % 7 == 0) {
            context.slowDownDisks();
          }
        };
    return run(seed, mutations, true, configure, tracing);
  }

  /// Runs one seed with erasures. Every third seed adds moving keys, and every fourth sessions that
  /// give up.
  public static Result runErasing(long seed, Set<TxnMutation> mutations, boolean tracing) {
    Consumer<TxnSimulationContext> configure = TxnSimulationContext::erase;
    return run(
        seed,
        mutations,
        seed % 3 == 0,
        seed % 4 == 0 ? configure.andThen(TxnSimulationContext::abandonAtRandom) : configure,
        tracing);
  }

  /// Runs one seed in which all replicas are read at closed timestamps. Some seeds add moving keys,
  /// a split, slow disks, deletions or spilled writes.
  public static Result runReadingAtFollowers(
      long seed, Set<TxnMutation> mutations, boolean tracing) {
    Consumer<TxnSimulationContext> configure =
        context -> {
          context.readAtFollowers();
          if (seed % 4 == 0) {
            context.handOver();
            context.beginUnsplit();
          }
          if (seed % 3 == 0) {
            context.slowDownDisks();
          }
          if (seed % 5 == 0) {
            context.insert();
          }
          if (seed % 7 == 0) {
            context.spill();
          }
        };
    return run(seed, mutations, seed % 2 == 0, configure, tracing);
  }

  private void play() {
    Settings settings = cluster.settings();
    Scheduler scheduler = cluster.scheduler();
    Faults faults = new Faults(cluster, RARITIES[scheduler.random().nextInt(RARITIES.length)]);
    faults.start();
    context.route(ROUTERS);
    routerFaults = scheduler.chance(0.3) ? 0 : scheduler.random().nextDouble();
    breakRouters();
    electionChance = scheduler.chance(0.3) ? 0 : scheduler.random().nextDouble();
    triggerElections();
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
    if (context.servesSequence()) {
      new TxnSequence(cluster, context, process).start(count);
    } else {
      clients.forEach(TxnClient::start);
    }
    long faultsEnd = settings.faultMillis() * Scheduler.MILLI;
    while (scheduler.step(faultsEnd)) {
      cluster.oracle().afterEvent();
    }
    faults.heal();
    process.kill();
    context.calm();
    movers.forEach(TxnMover::rest);
    context.routers().forEach(router -> router.fragile(0));
    clients.forEach(TxnClient::stop);
    finish(faultsEnd + 2 * settings.healMillis() * Scheduler.MILLI);
    sweep();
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

  /// Runs until all work in progress has finished.
  private void finish(long end) {
    while (!settled() && cluster.scheduler().step(end)) {
      cluster.oracle().afterEvent();
    }
    if (context.splitUnfinished()) {
      throw new InvariantViolation("never split after healing");
    }
    if (context.ring().move() != null) {
      throw new InvariantViolation("never moved after healing: " + context.ring().move());
    }
    for (TxnClient client : clients) {
      if (client.waitingFor() != null) {
        StringBuilder state = new StringBuilder();
        cluster.machines().forEach(machine -> state.append(machine.describe()));
        state.append(context.routers());
        throw new InvariantViolation("not finished after healing: " + client.waitingFor() + state);
      }
    }
  }

  private boolean settled() {
    return context.ring().move() == null
        && !context.splitUnfinished()
        && clients.stream().allMatch(TxnClient::idle);
  }

  /// Scans all keys until no intents or records are left to clean up, as any later reader would.
  private void sweep() {
    Scheduler scheduler = cluster.scheduler();
    TxnClient sweeper = new TxnClient(cluster, context, 99);
    sweeper.stop();
    clients.add(sweeper);
    for (int round = 0; round < 10; round++) {
      RequestId request = sweeper.nextRequest();
      TxnCommand scan = new TxnCommand.Scan(TxnSimulationContext.ALL, 100, false);
      sweeper.run(
          new TxnProgram(
              request,
              TxnSimulationContext.KEYS.getFirst(),
              Isolation.SERIALIZABLE,
              List.of(new TxnProgram.Step.Say(scan))));
      finish(scheduler.now() + cluster.settings().healMillis() * Scheduler.MILLI);
      long settled = scheduler.now() + 600 * Scheduler.MILLI;
      while (scheduler.step(settled)) {
        cluster.oracle().afterEvent();
      }
      if (context.oracle().leftovers() == null) {
        match();
        return;
      }
    }
    throw new InvariantViolation("never resolved: " + context.oracle().leftovers());
  }

  private void match() {
    for (ShardId shard : List.of(SimulatedCluster.FIRST, SimulatedCluster.SECOND)) {
      for (NodeId voter : cluster.voters(shard)) {
        NodeProcess node = cluster.machine(voter).running();
        TxnReplica replica = node == null ? null : node.txnReplica(shard);
        if (replica != null && cluster.believesToLead(voter, shard)) {
          context
              .oracle()
              .history()
              .matches(
                  replica.state(),
                  TxnSimulationContext.KEYS.stream()
                      .filter(key -> context.shardOf(key).equals(shard))
                      .collect(Collectors.toSet()));
        }
      }
    }
  }
}
