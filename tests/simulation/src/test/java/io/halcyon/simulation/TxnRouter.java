package io.halcyon.simulation;

import io.halcyon.core.id.NodeId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.Effect;
import io.halcyon.txn.coordinator.Input;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A simulated router that drives production coordinators. A crash loses all of them.
final class TxnRouter {
  /// The probability that a router uses a stale leader.
  private static final double STALE_ROUTE = 0.25;

  private final SimulatedCluster cluster;
  private final TxnSimulationContext context;
  private final int number;
  private SimulatedProcess process = new SimulatedProcess();
  private final Map<Coordinator, TxnDriver> drivers = new LinkedHashMap<>();
  private final Map<TxnDriver, Consumer<TxnResult>> clients = new HashMap<>();
  private final Map<ShardId, NodeId> leader = new HashMap<>();
  private final Map<ShardId, NodeId> leaderBefore = new HashMap<>();
  // The shards to which a request has been misrouted since the probes began.
  private final Set<ShardId> misrouted = new HashSet<>();
  private final List<TxnProgram> singles = new ArrayList<>();

  private long hlcSeen;
  private double crashChance;
  private TxnRing.@Nullable Version known;

  TxnRouter(SimulatedCluster cluster, TxnSimulationContext context, int number) {
    this.cluster = cluster;
    this.context = context;
    this.number = number;
  }

  SimulatedProcess process() {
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
    cluster.trace(new NodeId(1), "router " + number + " crashes");
    context.count(TxnCoveragePoint.ROUTER_CRASHED);
    process.kill();
    process = new SimulatedProcess();
    drivers.clear();
    clients.clear();
    singles.clear();
    hlcSeen = 0;
    tick();
  }

  void pause(long nanos) {
    process.pauseUntil(cluster.scheduler().now() + nanos);
  }

  /// Runs a client's program.
  void run(TxnProgram program, Consumer<TxnResult> client) {
    if (context.oneRoundReads()) {
      new TxnSnapshotQuery(this, cluster.oracle().shownMax())
          .run(TxnIndexReads.lookup(cluster.scheduler().random()));
    }

    long name = cluster.scheduler().random().nextLong(1L << 40);
    Key single = program.single();
    if (single != null) {
      singles.add(program);
      new TxnSingle(this, program, single, name, client.andThen(_ -> singles.remove(program)))
          .start();
      return;
    }
    TxnRouting routing = new TxnRouting(context, this::ring);
    var start =
        new Coordinator.Start(program.request(), name, program.anchor(), program.isolation(), 0);
    Coordinator coordinator = new Coordinator(context.coordinators(), routing, start, millis());
    TxnDriver driver =
        new TxnDriver(
            context, program, coordinator, routing, cluster.scheduler().now(), () -> hlcSeen);
    drivers.put(coordinator, driver);
    clients.put(driver, client);
    issue(coordinator, driver, driver.next(null));
  }

  /// Returns whether every request and its cleanup have finished.
  boolean idle() {
    return drivers.isEmpty() && singles.isEmpty();
  }

  Set<Coordinator> coordinators() {
    return drivers.keySet();
  }

  TxnSimulationContext context() {
    return context;
  }

  /// Returns this router's view of the ring, which is sometimes stale.
  private TxnRing.Version ring() {
    if (!context.moving() || context.probing()) {
      return context.ring().current();
    }
    if (known == null || cluster.scheduler().chance(0.7)) {
      known = context.ring().current();
    }
    return known;
  }

  private long millis() {
    return cluster.scheduler().now() / Scheduler.MILLI;
  }

  private void tick() {
    cluster
        .scheduler()
        .after(
            cluster.scheduler().between(4, 10),
            process,
            () -> {
              for (Map.Entry<Coordinator, TxnDriver> entry : List.copyOf(drivers.entrySet())) {
                input(entry.getKey(), entry.getValue(), new Input.Tick());
                giveUpAtTimes(entry.getKey(), entry.getValue());
              }
              drivers.keySet().removeIf(Coordinator::isFinished);
              tick();
            });
  }

  /// Randomly abandons a transaction, as a router does when its client disconnects.
  private void giveUpAtTimes(Coordinator coordinator, TxnDriver driver) {
    if (drivers.containsKey(coordinator) && driver.inProgress() && context.givesUp(0.1)) {
      boolean deserts = coordinator.mayStillCommit() || cluster.scheduler().chance(0.5);
      input(
          coordinator,
          driver,
          deserts
              ? new Input.ClientAbandoned()
              : new Input.CommandReceived(new TxnCommand.Rollback()));
    }
  }

  private void issue(Coordinator coordinator, TxnDriver driver, @Nullable TxnCommand command) {
    if (command != null) {
      driver.routing().statement();
      driver.commandIssued();
      if (context.spilling() && cluster.scheduler().chance(0.6)) {
        var _ =
            coordinator.spill(
                new TxnSpill(), context.writingMany() ? TxnSpill.SEVERAL_WRITES : TxnSpill.CONFIG);
      }
      input(coordinator, driver, new Input.CommandReceived(command));
    }
  }

  private void input(Coordinator coordinator, TxnDriver driver, Input input) {
    SimulatedProcess alive = process;
    if (input instanceof Input.ResponseReceived(long call, Response.NotDecided _)
        && coordinator.isPending(call)) {
      context.oracle().undecided(coordinator.id());
    }
    driver.routing().step();
    for (Effect effect : coordinator.step(input, millis())) {
      if (process != alive) {
        return;
      }
      switch (effect) {
        case Effect.Send send -> send(coordinator, driver, send);
        case Effect.ReturnResult returned -> onResult(coordinator, driver, returned.result());
      }
    }
  }

  private void count(@Nullable TxnCoveragePoint coveragePoint) {
    if (coveragePoint != null) {
      context.count(coveragePoint);
    }
  }

  private void onResult(Coordinator coordinator, TxnDriver driver, TxnResult result) {
    count(TxnCoveragePoint.of(result));
    TxnStalls stalls = context.stalls();
    if (stalls != null) {
      stalls.onResult(coordinator, driver, result);
    }
    TxnCommand next = driver.next(result);
    if (next != null) {
      issueLater(coordinator, driver, next);
      return;
    }
    boolean outlived =
        result instanceof TxnResult.Failed failed && failed.reason() == TxnResult.Reason.TIMEOUT;
    if (outlived && context.calmBefore(driver.bornNanos())) {
      throw LivenessCheck.violation(
          "a transaction outlived its limit although nothing was broken: "
              + driver
              + cluster.describe());
    }
    context.oracle().concluded(driver, result);
    Consumer<TxnResult> client = clients.remove(driver);
    if (client != null) {
      client.accept(result);
    }
  }

  private void issueLater(Coordinator coordinator, TxnDriver driver, TxnCommand command) {
    TxnStalls stalls = context.stalls();
    long delay = stalls == null ? cluster.pause() : stalls.thinkNanos(coordinator);
    cluster.scheduler().after(delay, process, () -> issue(coordinator, driver, command));
  }

  private void later(Runnable step) {
    cluster.scheduler().after(cluster.pause(), process, step);
  }

  private void send(Coordinator coordinator, TxnDriver driver, Effect.Send send) {
    if (cluster.scheduler().chance(crashChance)) {
      crash();
      return;
    }
    TxnMutants mutants = new TxnMutants(context, driver);
    Request request = mutants.rewritten(TxnHeldRows.rewritten(context, driver, send.request()));
    if (context.holding() && request instanceof Request.Refresh refresh) {
      context.oracle().validates(driver, refresh);
    }
    Response made = mutants.answeredWithoutAsking(send.shard(), request);
    if (made != null) {
      later(() -> input(coordinator, driver, new Input.ResponseReceived(send.call(), made)));
      return;
    }
    mutants
        .sentBefore(request)
        .forEach((shard, early) ->
            deliver(shard, early, context.ring().current().ownedEpoch(shard), _ -> {}));
    if (context.split() != null
        && cluster.faultsActive()
        && maySeparate(request)
        && cluster.scheduler().chance(0.6)) {
      if (cluster.scheduler().chance(0.5)) {
        deliver(send.shard(), request, driver.routing().epoch(request, send.shard()), _ -> {});
      }
      afterRingChange(
          context.ring().current().epoch(),
          () -> input(coordinator, driver, new Input.RequestFailed(send.call())));
      return;
    }
    TxnSplit split = context.split();
    if (split != null
        && request instanceof Request.ResolveAll(_, TxnOutcome.Committed _)
        && split.beginBeforeResolution()) {
      afterSplitEntry(split, () -> call(coordinator, driver, send, request, mutants));
      return;
    }
    boolean ends =
        request instanceof Request.Commit
            || request instanceof Request.Resolve
            || request instanceof Request.ResolveAll;
    long delay = ends ? context.commitDelay() : 0;
    if (delay == 0) {
      call(coordinator, driver, send, request, mutants);
    } else {
      cluster
          .scheduler()
          .after(delay, process, () -> call(coordinator, driver, send, request, mutants));
    }
  }

  /// Returns whether a request is a decision with writes that a ring change can separate from it.
  /// Runs with splits often lose these requests or their responses.
  private static boolean maySeparate(Request request) {
    return (request instanceof Request.CommitOnePhase whole && whole.writes().size() > 1)
        || (request instanceof Request.Commit commit && !commit.writes().isEmpty());
  }

  private void afterSplitEntry(TxnSplit split, Runnable step) {
    soon(cluster.faultsActive() && !split.isApplied() ? () -> afterSplitEntry(split, step) : step);
  }

  private void afterRingChange(long epoch, Runnable step) {
    soon(() -> {
      if (cluster.faultsActive() && context.ring().current().epoch() == epoch) {
        afterRingChange(epoch, step);
      } else {
        step.run();
      }
    });
  }

  private void call(
      Coordinator coordinator,
      TxnDriver driver,
      Effect.Send send,
      Request request,
      TxnMutants mutants) {
    long epoch = driver.routing().epoch(request, send.shard());
    call(
        send.shard(),
        request,
        epoch,
        response -> {
          if (response != null) {
            count(TxnCoveragePoint.of(request, response));
            input(
                coordinator,
                driver,
                new Input.ResponseReceived(send.call(), mutants.rewritten(response)));
          } else if (!context.hasMutation(TxnMutation.REFUSED_READ_NOT_RESENT)
              || !(request instanceof Request.Read)) {
            driver.routing().refused(request);
            input(coordinator, driver, new Input.RequestFailed(send.call()));
          }
        },
        () -> input(coordinator, driver, new Input.RequestFailed(send.call())));
  }

  /// Sends a request. `reply` gets the response, or null on a refusal or timeout.
  void call(ShardId shard, Request request, Consumer<@Nullable Response> reply) {
    call(
        shard,
        request,
        context.ring().current().ownedEpoch(shard),
        reply,
        () -> reply.accept(null));
  }

  /// Calls either `reply` or `timedOut`, once. A stable cluster must answer, because a retry would
  /// hide a lost wake-up.
  private void call(
      ShardId shard,
      Request request,
      long epoch,
      Consumer<@Nullable Response> reply,
      Runnable timedOut) {
    Scheduler scheduler = cluster.scheduler();
    boolean stable = context.probing();
    boolean[] answered = {false};
    deliver(
        shard,
        request,
        epoch,
        response -> {
          if (!answered[0]) {
            answered[0] = true;
            reply.accept(response);
          }
        });
    scheduler.after(
        stable ? scheduler.nanos(LivenessCheck.PROBE_MILLIS / 2) : scheduler.between(60, 200),
        process,
        () -> {
          if (!answered[0]) {
            if (stable) {
              throw LivenessCheck.violation(shard + " has not answered " + request);
            }
            answered[0] = true;
            timedOut.run();
          }
        });
  }

  /// Runs a step after a short delay.
  void soon(Runnable step) {
    cluster.scheduler().after(cluster.scheduler().between(3, 15), process, step);
  }

  /// Queries the outcome of a request.
  void status(TxnProgram program, Consumer<@Nullable Response> client) {
    TxnRef txn = new TxnRef(new TxnId(program.request(), 0, 0), program.anchor());
    ShardId shard = context.shardOf(program.anchor());
    deliver(shard, new Request.Status(txn), context.ring().current().ownedEpoch(shard), client);
  }

  /// Sends a request to a node that leads the shard or believes that it does, or to a random voter.
  private void deliver(
      ShardId shard, Request request, long epoch, Consumer<@Nullable Response> reply) {
    long carried = Math.max(hlcSeen, request.latest());
    SimulatedProcess sender = process;
    cluster
        .network()
        .send(
            cluster.machine(choose(shard)),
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
                    cluster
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
    List<NodeId> voters = cluster.healthyVoters(shard);
    List<NodeId> leaders =
        voters.stream().filter(voter -> cluster.believesToLead(voter, shard)).toList();
    if (context.probing() && misrouted.add(shard)) {
      // Only the first route is stale, so that no probe fails by chance.
      return Lists.filter(voters, voter -> !leaders.contains(voter)).getFirst();
    }
    if (context.probing()) {
      return cluster.route(shard);
    }
    NodeId known = leader.get(shard);
    if (!leaders.isEmpty() && (known == null || !leaders.contains(known))) {
      leader.put(shard, leaders.getFirst());
      leaderBefore.put(shard, known == null ? leaders.getFirst() : known);
    }
    NodeId before = leaderBefore.get(shard);
    if (before != null && !cluster.isFaulty(before) && cluster.scheduler().chance(STALE_ROUTE)) {
      return before;
    }
    return cluster.route(shard);
  }

  @Override
  public String toString() {
    return "router " + number + " " + drivers.values() + singles;
  }
}
