package io.halcyon.testkit.simulation;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.txn.coordinator.Answer;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.Effect;
import io.halcyon.txn.coordinator.Input;
import io.halcyon.txn.coordinator.Statement;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A simulated router that drives production coordinators. A crash loses all of them.
final class TxnRouter {
  /// The probability that a router uses a stale leader.
  private static final double STALE_ROUTE = 0.25;

  private final World world;
  private final TxnScene scene;
  private final int number;
  private Strand process = new Strand();
  private final Map<Long, TxnDriver> drivers = new LinkedHashMap<>();
  private final Map<Long, Consumer<Answer>> clients = new HashMap<>();
  private final Map<ShardId, NodeId> leader = new HashMap<>();
  private final Map<ShardId, NodeId> leaderBefore = new HashMap<>();
  private long created;
  private long hlcSeen;
  private double crashChance;
  private TxnRing.@Nullable Version known;

  TxnRouter(World world, TxnScene scene, int number) {
    this.world = world;
    this.scene = scene;
    this.number = number;
  }

  Strand process() {
    return process;
  }

  void start() {
    tick();
  }

  /// Sets the probability that the router crashes before sending a message.
  void fragile(double chance) {
    crashChance = chance;
  }

  void crash() {
    world.trace(new NodeId(1), "router " + number + " crashes");
    scene.count(TxnTurn.ROUTER_CRASHED);
    process.kill();
    process = new Strand();
    drivers.clear();
    clients.clear();
    hlcSeen = 0;
    tick();
  }

  void pause(long nanos) {
    process.pauseUntil(world.scheduler().now() + nanos);
  }

  /// Runs a client's program.
  void run(TxnProgram program, Consumer<Answer> client) {
    if (scene.oneRoundReads()) {
      new TxnSnapshotQuery(this, world.oracle().shownMax())
          .run(TxnIndexReads.lookup(world.scheduler().random()));
    }
    created++;
    long id = created;
    long name = world.scheduler().random().nextLong(1L << 40);
    Key single = program.single();
    if (single != null) {
      new TxnSingle(this, program, single, name, client).start();
      return;
    }
    TxnRouting routing = new TxnRouting(scene, this::ring, scene.writesWithDecision());
    Coordinator coordinator =
        new Coordinator(
            scene.coordinators(),
            routing,
            new Coordinator.Start(
                program.request(), name, program.anchor(), program.isolation(), 0),
            millis());
    TxnDriver driver = new TxnDriver(scene, program, coordinator, routing, world.scheduler().now());
    drivers.put(id, driver);
    clients.put(id, client);
    say(id, driver, driver.next(null));
  }

  TxnScene scene() {
    return scene;
  }

  /// Returns this router's view of the ring, which is sometimes stale.
  private TxnRing.Version ring() {
    if (!scene.moving()) {
      return scene.ring().current();
    }
    if (known == null || world.scheduler().chance(0.7)) {
      known = scene.ring().current();
    }
    return known;
  }

  private long millis() {
    return world.scheduler().now() / Scheduler.MILLI;
  }

  private void tick() {
    world
        .scheduler()
        .after(
            world.scheduler().between(4, 10),
            process,
            () -> {
              for (Map.Entry<Long, TxnDriver> entry : List.copyOf(drivers.entrySet())) {
                input(entry.getKey(), entry.getValue(), new Input.Tick());
                giveUpAtTimes(entry.getKey(), entry.getValue());
              }
              drivers.values().removeIf(each -> each.coordinator().finished());
              tick();
            });
  }

  /// Randomly abandons a transaction, as a router does when its client disconnects.
  private void giveUpAtTimes(long id, TxnDriver driver) {
    if (driver.equals(drivers.get(id)) && driver.waits() && scene.givesUp(0.1)) {
      boolean deserts = driver.coordinator().decisionOpen() || world.scheduler().chance(0.5);
      input(id, driver, deserts ? new Input.Deserted() : new Input.Said(new Statement.Rollback()));
    }
  }

  private void say(long id, TxnDriver driver, @Nullable Statement statement) {
    if (statement != null) {
      driver.routing().statement();
      driver.asks();
      if (scene.spilling() && world.scheduler().chance(0.6)) {
        var _ = driver.coordinator().spill(new TxnSpill(), TxnSpill.CONFIG);
      }
      input(id, driver, new Input.Said(statement));
    }
  }

  private void input(long id, TxnDriver driver, Input input) {
    Strand alive = process;
    if (input instanceof Input.Answered(long call, Response.NotDecided _)
        && driver.coordinator().awaits(call)) {
      scene.oracle().undecided(driver.coordinator().id());
    }
    driver.routing().step();
    for (Effect effect : driver.coordinator().step(input, millis())) {
      if (process != alive) {
        return;
      }
      switch (effect) {
        case Effect.Send send -> send(id, driver, send);
        case Effect.Tell tell -> tell(id, driver, tell.answer());
      }
    }
  }

  private void count(@Nullable TxnTurn turn) {
    if (turn != null) {
      scene.count(turn);
    }
  }

  private void tell(long id, TxnDriver driver, Answer answer) {
    count(TxnTurn.of(answer));
    Statement next = driver.next(answer);
    if (next != null) {
      later(() -> say(id, driver, next));
      return;
    }
    boolean outlived =
        answer instanceof Answer.Failed failed && failed.reason() == Answer.Reason.TIMEOUT;
    TxnOracle.check(
        !outlived || !scene.calmBefore(driver.bornNanos()),
        "a transaction outlived its limit although nothing was broken",
        driver);
    scene.oracle().concluded(driver, answer);
    Consumer<Answer> client = clients.remove(id);
    if (client != null) {
      client.accept(answer);
    }
  }

  private void later(Runnable step) {
    world.scheduler().after(world.pause(), process, step);
  }

  private void send(long id, TxnDriver driver, Effect.Send send) {
    if (world.scheduler().chance(crashChance)) {
      crash();
      return;
    }
    TxnMutants mutants = new TxnMutants(scene, driver);
    Request request = mutants.rewritten(TxnHeldRows.rewritten(scene, driver, send.request()));
    if (scene.holding() && request instanceof Request.Refresh refresh) {
      scene.oracle().validates(driver, refresh);
    }
    Response made = mutants.answeredWithoutAsking(request);
    if (made != null) {
      later(() -> input(id, driver, new Input.Answered(send.call(), made)));
      return;
    }
    mutants
        .sentBefore(request)
        .forEach((shard, early) ->
            deliver(shard, early, scene.ring().current().ownedEpoch(shard), _ -> {}));
    if (scene.split() != null
        && world.stormy()
        && maySeparate(request)
        && world.scheduler().chance(0.6)) {
      if (world.scheduler().chance(0.5)) {
        deliver(send.shard(), request, driver.routing().epoch(request, send.shard()), _ -> {});
      }
      afterRingChange(
          scene.ring().current().epoch(),
          () -> input(id, driver, new Input.Undelivered(send.call())));
      return;
    }
    boolean ends = request instanceof Request.Commit || request instanceof Request.Resolve;
    long dawdle = ends ? scene.dawdle() : 0;
    if (dawdle == 0) {
      ask(id, driver, send, request, mutants);
    } else {
      world.scheduler().after(dawdle, process, () -> ask(id, driver, send, request, mutants));
    }
  }

  /// Returns whether a request is a decision with writes that a ring change can separate from it.
  /// Runs with splits often lose these requests or their responses.
  private static boolean maySeparate(Request request) {
    return (request instanceof Request.CommitOnePhase whole && whole.writes().size() > 1)
        || (request instanceof Request.Commit commit && !commit.writes().isEmpty());
  }

  private void afterRingChange(long epoch, Runnable step) {
    soon(() -> {
      if (world.stormy() && scene.ring().current().epoch() == epoch) {
        afterRingChange(epoch, step);
      } else {
        step.run();
      }
    });
  }

  private void ask(
      long id, TxnDriver driver, Effect.Send send, Request request, TxnMutants mutants) {
    boolean[] answered = {false};
    deliver(
        send.shard(),
        request,
        driver.routing().epoch(request, send.shard()),
        response -> {
          if (!answered[0]) {
            answered[0] = true;
            count(response == null ? null : TxnTurn.of(request, response));
            if (response == null) {
              driver.routing().refused(request);
            }
            input(
                id,
                driver,
                response == null
                    ? new Input.Undelivered(send.call())
                    : new Input.Answered(send.call(), mutants.rewritten(response)));
          }
        });
    world
        .scheduler()
        .after(
            world.scheduler().between(60, 200),
            process,
            () -> {
              if (!answered[0]) {
                answered[0] = true;
                input(id, driver, new Input.Undelivered(send.call()));
              }
            });
  }

  /// Sends a request. `reply` gets the response, or null on a refusal or timeout.
  void ask(ShardId shard, Request request, Consumer<@Nullable Response> reply) {
    boolean[] answered = {false};
    Consumer<@Nullable Response> once =
        response -> {
          if (!answered[0]) {
            answered[0] = true;
            reply.accept(response);
          }
        };
    deliver(shard, request, scene.ring().current().ownedEpoch(shard), once);
    world.scheduler().after(world.scheduler().between(60, 200), process, () -> once.accept(null));
  }

  /// Runs a step after a short delay.
  void soon(Runnable step) {
    world.scheduler().after(world.scheduler().between(3, 15), process, step);
  }

  /// Queries the outcome of a request.
  void status(TxnProgram program, Consumer<@Nullable Response> client) {
    TxnRef txn = new TxnRef(new TxnId(program.request(), 0, 0), program.anchor());
    ShardId shard = scene.shardOf(program.anchor());
    deliver(shard, new Request.Status(txn), scene.ring().current().ownedEpoch(shard), client);
  }

  /// Sends a request to a node that leads the shard or believes that it does, or to a random voter.
  private void deliver(
      ShardId shard, Request request, long epoch, Consumer<@Nullable Response> reply) {
    long carried = Math.max(hlcSeen, request.latest());
    Strand sender = process;
    world
        .network()
        .send(
            world.machine(choose(shard)),
            node -> {
              if (!node.hlc().merge(carried)) {
                return;
              }
              TxnReplica replica = node.txnReplica(shard);
              if (replica == null) {
                return;
              }
              replica.handle(
                  request,
                  epoch,
                  response -> {
                    long sent = node.hlc().tick();
                    world
                        .network()
                        .send(
                            sender,
                            () -> {
                              hlcSeen = Math.max(hlcSeen, sent);
                              reply.accept(response);
                            });
                  });
            });
  }

  /// Returns the leader or, like a router with a stale route, the previous leader.
  private NodeId choose(ShardId shard) {
    List<NodeId> voters = world.voters(shard);
    List<NodeId> leaders =
        voters.stream().filter(voter -> world.believesToLead(voter, shard)).toList();
    NodeId known = leader.get(shard);
    if (!leaders.isEmpty() && (known == null || !leaders.contains(known))) {
      leader.put(shard, leaders.getFirst());
      leaderBefore.put(shard, known == null ? leaders.getFirst() : known);
    }
    NodeId before = leaderBefore.get(shard);
    if (before != null && world.scheduler().chance(STALE_ROUTE)) {
      return before;
    }
    List<NodeId> from = leaders.isEmpty() || world.scheduler().chance(0.1) ? voters : leaders;
    return from.get(world.scheduler().random().nextInt(from.size()));
  }

  @Override
  public String toString() {
    return "router " + number + " " + drivers.values();
  }
}
