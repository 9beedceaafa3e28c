package io.halcyon.testkit.simulation;

import io.halcyon.core.failure.InvariantViolation;
import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.id.ShardId;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.Statement;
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

  private final World world;
  private final TxnScene scene;
  private final List<TxnClient> clients = new ArrayList<>();
  private final Strand process = new Strand();
  private double routerFaults;
  private double unrest;
  private final List<TxnMover> movers = new ArrayList<>();

  private TxnSimulation(World world, TxnScene scene) {
    this.world = world;
    this.scene = scene;
  }

  /// The result of a run.
  ///
  /// @param violation the first broken invariant, if any
  /// @param commits how many transactions committed and were acknowledged by their own attempt
  /// @param events how many steps were taken
  /// @param turns how often the run reached each coverage point
  /// @param trace the event trace, if tracing was enabled
  public record Result(
      long seed,
      Optional<String> violation,
      int commits,
      long events,
      Map<TxnTurn, Integer> turns,
      String trace) {
    public Result {
      turns = Map.copyOf(turns);
    }
  }

  /// Runs one seed. Keys move between the shards if one of the mutations concerns moves.
  public static Result run(long seed, Set<TxnWeakening> weakenings, boolean tracing) {
    return run(seed, weakenings, weakenings.stream().anyMatch(TxnWeakening::ofMovement), tracing);
  }

  /// Runs one seed.
  ///
  /// @param moving whether keys move between the shards throughout the run
  public static Result run(
      long seed, Set<TxnWeakening> weakenings, boolean moving, boolean tracing) {
    return run(seed, weakenings, moving, _ -> {}, tracing);
  }

  private static Result run(
      long seed,
      Set<TxnWeakening> weakenings,
      boolean moving,
      Consumer<TxnScene> manner,
      boolean tracing) {
    Trace trace = new Trace(tracing);
    Set<Weakening> below = EnumSet.noneOf(Weakening.class);
    if (weakenings.contains(TxnWeakening.EFFECT_OF_OTHER_TERM)) {
      below.add(Weakening.EFFECT_OF_OTHER_TERM);
    }
    World world = new World(seed, SETTINGS, below, trace);
    TxnScene scene = world.transactions(weakenings);
    if (moving) {
      scene.move();
    }
    manner.accept(scene);
    Optional<String> violation = Optional.empty();
    try {
      new TxnSimulation(world, scene).play();
    } catch (InvariantViolation broken) {
      String what = String.valueOf(broken.getMessage());
      violation = Optional.of(what);
      trace.add(world.scheduler().now(), "VIOLATION", what);
    }
    return new Result(
        seed,
        violation,
        scene.oracle().history().count(),
        world.scheduler().executed(),
        scene.turns(),
        trace.text());
  }

  /// Runs one seed without mutations.
  public static Result run(long seed) {
    return run(seed, EnumSet.noneOf(TxnWeakening.class), false);
  }

  /// Runs one seed in which sessions give up at random moments. Every third seed also moves keys.
  public static Result runImpatient(long seed, Set<TxnWeakening> weakenings, boolean tracing) {
    return run(seed, weakenings, seed % 3 == 0, TxnScene::losePatience, tracing);
  }

  /// Runs one seed in which writes are spilled, and committed in batches of one. Some seeds add
  /// lock modes and savepoints, moving keys, sessions that give up, or blind writes.
  public static Result runSpilling(long seed, Set<TxnWeakening> weakenings, boolean tracing) {
    Consumer<TxnScene> manner =
        scene -> {
          scene.spill();
          if (seed % 2 == 0) {
            scene.lock();
          }
          if (seed % 5 == 0) {
            scene.losePatience();
          }
          if (seed % 7 == 0) {
            scene.insert();
          }
        };
    return run(seed, weakenings, seed % 3 == 0, manner, tracing);
  }

  /// Runs one seed in which keys are inserted, patched and deleted. Every third seed adds moving
  /// keys, and every fourth sessions that give up.
  public static Result runInserting(long seed, Set<TxnWeakening> weakenings, boolean tracing) {
    Consumer<TxnScene> manner = TxnScene::insert;
    return run(
        seed,
        weakenings,
        seed % 3 == 0,
        seed % 4 == 0 ? manner.andThen(TxnScene::losePatience) : manner,
        tracing);
  }

  /// Runs one seed in which transactions cache and prefetch rows. Some seeds add moving keys,
  /// sessions that give up, a split, lock handovers or asynchronous reads.
  public static Result runHolding(long seed, Set<TxnWeakening> weakenings, boolean tracing) {
    Consumer<TxnScene> manner =
        scene -> {
          scene.holdRows();
          if (seed % 5 == 0) {
            scene.losePatience();
          } else if (seed % 6 == 0) {
            scene.handOver();
            scene.beginUnsplit();
          } else if (seed % 7 == 0) {
            scene.handOver();
          } else if (seed % 4 == 0) {
            scene.slowDownDisks();
          }
        };
    return run(seed, weakenings, seed % 3 == 0, manner, tracing);
  }

  /// Runs one seed in which clients share a sequence. Every fourth seed splits its shard, every
  /// second moves its key, and every third adds asynchronous reads.
  public static Result runSequence(long seed, Set<TxnWeakening> weakenings, boolean tracing) {
    Consumer<TxnScene> manner = TxnScene::serveSequence;
    if (seed % 4 == 0) {
      manner = manner.andThen(TxnScene::handOver).andThen(TxnScene::beginUnsplit);
    }
    return run(
        seed,
        weakenings,
        seed % 2 == 0,
        seed % 3 == 0 ? manner.andThen(TxnScene::slowDownDisks) : manner,
        tracing);
  }

  /// Runs one seed with all four lock modes, upgrades and savepoints. Every third seed adds moving
  /// keys, every fourth sessions that give up, and every fifth blind writes.
  public static Result runLocking(long seed, Set<TxnWeakening> weakenings, boolean tracing) {
    Consumer<TxnScene> manner =
        scene -> {
          scene.lock();
          if (seed % 4 == 0) {
            scene.losePatience();
          }
          if (seed % 5 == 0) {
            scene.insert();
          }
        };
    return run(seed, weakenings, seed % 3 == 0, manner, tracing);
  }

  /// Runs one seed in which locks are handed over at planned leader changes. Every second seed also
  /// moves keys with their locks.
  public static Result runHandingOver(long seed, Set<TxnWeakening> weakenings, boolean tracing) {
    Consumer<TxnScene> manner = TxnScene::lock;
    return run(seed, weakenings, seed % 2 == 0, manner.andThen(TxnScene::handOver), tracing);
  }

  /// Runs one seed with provisional reads, index joins and queries without a coordinator. Some
  /// seeds add slow disks, moving keys, lock modes, deletions or sessions that give up.
  public static Result runReadingInOneRound(
      long seed, Set<TxnWeakening> weakenings, boolean tracing) {
    Consumer<TxnScene> manner =
        scene -> {
          scene.readInOneRound();
          if (seed % 2 == 0) {
            scene.slowDownDisks();
          }
          if (seed % 5 < 2) {
            scene.insert();
          }
          if (seed % 7 == 0) {
            scene.lock();
          }
          if (seed % 11 == 0) {
            scene.losePatience();
          }
        };
    return run(seed, weakenings, seed % 3 == 0, manner, tracing);
  }

  /// Runs one seed in which shards read asynchronously and in pages. Some seeds add lock modes,
  /// moving keys, sessions that give up, blind writes or spilled writes.
  public static Result runWithSlowDisks(long seed, Set<TxnWeakening> weakenings, boolean tracing) {
    Consumer<TxnScene> manner =
        scene -> {
          scene.slowDownDisks();
          if (seed % 4 == 0) {
            scene.lock();
          }
          if (seed % 5 == 0) {
            scene.insert();
          }
          if (seed % 7 == 0) {
            scene.losePatience();
          }
          if (seed % 11 < 2) {
            scene.spill();
          }
        };
    return run(seed, weakenings, seed % 3 == 0, manner, tracing);
  }

  /// Runs one seed in which one shard splits, and keys then move between the halves while these
  /// purge. Some seeds add lock modes, blind writes, spilled writes or slow disks.
  public static Result runSplitting(long seed, Set<TxnWeakening> weakenings, boolean tracing) {
    Consumer<TxnScene> manner =
        scene -> {
          scene.handOver();
          scene.beginUnsplit();
          if (seed % 2 == 0) {
            scene.lock();
          }
          if (seed % 3 == 0) {
            scene.insert();
          }
          if (seed % 5 == 0) {
            scene.spill();
          }
          if (seed % 7 == 0) {
            scene.slowDownDisks();
          }
        };
    return run(seed, weakenings, true, manner, tracing);
  }

  /// Runs one seed with erasures. Every third seed adds moving keys, and every fourth sessions that
  /// give up.
  public static Result runErasing(long seed, Set<TxnWeakening> weakenings, boolean tracing) {
    Consumer<TxnScene> manner = TxnScene::erase;
    return run(
        seed,
        weakenings,
        seed % 3 == 0,
        seed % 4 == 0 ? manner.andThen(TxnScene::losePatience) : manner,
        tracing);
  }

  /// Runs one seed in which all replicas are read at closed timestamps. Some seeds add moving keys,
  /// a split, slow disks, deletions or spilled writes.
  public static Result runReadingAtFollowers(
      long seed, Set<TxnWeakening> weakenings, boolean tracing) {
    Consumer<TxnScene> manner =
        scene -> {
          scene.readAtFollowers();
          if (seed % 4 == 0) {
            scene.handOver();
            scene.beginUnsplit();
          }
          if (seed % 3 == 0) {
            scene.slowDownDisks();
          }
          if (seed % 5 == 0) {
            scene.insert();
          }
          if (seed % 7 == 0) {
            scene.spill();
          }
        };
    return run(seed, weakenings, seed % 2 == 0, manner, tracing);
  }

  private void play() {
    Settings settings = world.settings();
    Scheduler scheduler = world.scheduler();
    Faults faults = new Faults(world, RARITIES[scheduler.random().nextInt(RARITIES.length)]);
    faults.start();
    scene.route(ROUTERS);
    routerFaults = scheduler.chance(0.3) ? 0 : scheduler.random().nextDouble();
    breakRouters();
    unrest = scheduler.chance(0.3) ? 0 : scheduler.random().nextDouble();
    unsettle();
    if (scene.moving()) {
      moveKeys();
    }
    if (scene.erasing()) {
      new TxnErasure(world, scene, process).start();
    }
    int count = scheduler.random().nextInt(2, CLIENTS_MAX + 1);
    for (int i = 1; i <= count; i++) {
      clients.add(new TxnClient(world, scene, i));
    }
    if (scene.servesSequence()) {
      new TxnSequence(world, scene, process).start(count);
    } else {
      clients.forEach(TxnClient::start);
    }
    long faultsEnd = settings.faultMillis() * Scheduler.MILLI;
    while (scheduler.step(faultsEnd)) {
      world.oracle().afterEvent();
    }
    faults.heal();
    process.kill();
    scene.calm();
    movers.forEach(TxnMover::rest);
    scene.routers().forEach(router -> router.fragile(0));
    clients.forEach(TxnClient::stop);
    finish(faultsEnd + 2 * settings.healMillis() * Scheduler.MILLI);
    sweep();
    scene.oracle().history().verify();
    scene.oracle().locks().verify();
  }

  /// Starts the movers. Sometimes two run at once, as after a failover that the old leader has not
  /// noticed.
  private void moveKeys() {
    movers.add(new TxnMover(world, scene));
    if (world.scheduler().chance(0.3)) {
      movers.add(new TxnMover(world, scene));
    }
    movers.forEach(TxnMover::start);
    breakMovers(world.scheduler().random().nextDouble());
  }

  private void breakMovers(double chance) {
    world
        .scheduler()
        .after(
            world.scheduler().between(20, 500),
            process,
            () -> {
              if (world.scheduler().chance(chance)) {
                movers.get(world.scheduler().random().nextInt(movers.size())).crash();
              }
              breakMovers(chance);
            });
  }

  private void breakRouters() {
    scene
        .routers()
        .forEach(router -> router.fragile(world.scheduler().chance(0.5) ? 0 : routerFaults * 0.02));
    world
        .scheduler()
        .after(
            world.scheduler().between(50, 600),
            process,
            () -> {
              TxnRouter victim = scene.routers().get(world.scheduler().random().nextInt(ROUTERS));
              if (world.scheduler().chance(routerFaults)) {
                if (world.scheduler().chance(0.5)) {
                  victim.crash();
                } else {
                  victim.pause(world.scheduler().between(50, 900));
                }
              }
              breakRouters();
            });
  }

  /// Triggers random elections in data shards. Reads that the old leaders served must remain valid.
  private void unsettle() {
    Scheduler scheduler = world.scheduler();
    scheduler.after(
        scheduler.between(30, 300),
        process,
        () -> {
          if (scheduler.chance(unrest)) {
            ShardId shard = scheduler.chance(0.5) ? World.FIRST : World.SECOND;
            List<NodeId> voters = world.voters(shard);
            NodeId voter = voters.get(scheduler.random().nextInt(voters.size()));
            RaftMember raft = world.machine(voter).rafts().get(shard);
            if (raft != null) {
              raft.campaign();
            }
          }
          unsettle();
        });
  }

  /// Runs until all work in progress has finished.
  private void finish(long end) {
    while (!settled() && world.scheduler().step(end)) {
      world.oracle().afterEvent();
    }
    if (scene.splitUnfinished()) {
      throw new InvariantViolation("never split after healing");
    }
    if (scene.ring().move() != null) {
      throw new InvariantViolation("never moved after healing: " + scene.ring().move());
    }
    for (TxnClient client : clients) {
      if (client.waitingFor() != null) {
        StringBuilder state = new StringBuilder();
        world.machines().forEach(machine -> state.append(machine.describe()));
        state.append(scene.routers());
        throw new InvariantViolation("not finished after healing: " + client.waitingFor() + state);
      }
    }
  }

  private boolean settled() {
    return scene.ring().move() == null
        && !scene.splitUnfinished()
        && clients.stream().allMatch(TxnClient::idle);
  }

  /// Scans all keys until no intents or records are left to clean up, as any later reader would.
  private void sweep() {
    Scheduler scheduler = world.scheduler();
    TxnClient sweeper = new TxnClient(world, scene, 99);
    sweeper.stop();
    clients.add(sweeper);
    for (int round = 0; round < 10; round++) {
      RequestId request = sweeper.nextRequest();
      Statement scan = new Statement.Scan(TxnScene.ALL, 100, false);
      sweeper.run(
          new TxnProgram(
              request,
              TxnScene.KEYS.getFirst(),
              Isolation.SERIALIZABLE,
              List.of(new TxnProgram.Step.Say(scan))));
      finish(scheduler.now() + world.settings().healMillis() * Scheduler.MILLI);
      long settled = scheduler.now() + 600 * Scheduler.MILLI;
      while (scheduler.step(settled)) {
        world.oracle().afterEvent();
      }
      if (scene.oracle().leftovers() == null) {
        match();
        return;
      }
    }
    throw new InvariantViolation("never resolved: " + scene.oracle().leftovers());
  }

  private void match() {
    for (ShardId shard : List.of(World.FIRST, World.SECOND)) {
      for (NodeId voter : world.voters(shard)) {
        NodeProcess node = world.machine(voter).running();
        TxnReplica replica = node == null ? null : node.txnReplica(shard);
        if (replica != null && world.believesToLead(voter, shard)) {
          scene
              .oracle()
              .history()
              .matches(
                  replica.state(),
                  TxnScene.KEYS.stream()
                      .filter(key -> scene.shardOf(key).equals(shard))
                      .collect(Collectors.toSet()));
        }
      }
    }
  }
}
