package io.halcyon.simulation;

import io.halcyon.core.id.ShardId;
import io.halcyon.simulation.TxnProgram.Step;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Span;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Sends each kind of request through every router to every shard of a stable cluster. Each must
/// commit at its first attempt within {@link LivenessCheck#PROBE_MILLIS}.
///
/// The probes use the keys of the earlier clients, so they meet all locks, intents and waiters that
/// those have left. The routers probe at the same time, each on two keys of its own.
final class TxnProbes {
  private static final int CLIENT = 100;

  private record Route(TxnRouter router, ShardId shard) {}

  private final TxnSimulationContext context;
  private final SimulatedCluster cluster;
  private final LivenessCheck liveness;
  private final TxnClient requests;
  private final List<TxnProgram> running = new ArrayList<>();

  TxnProbes(SimulatedCluster cluster, TxnSimulationContext context, LivenessCheck liveness) {
    this.cluster = cluster;
    this.context = context;
    this.liveness = liveness;
    this.requests = new TxnClient(cluster, context, CLIENT);
  }

  void run() {
    List<TxnRouter> routers = context.routers();
    List<Key> keys = TxnSimulationContext.KEYS;
    Set<Route> unprobed = new HashSet<>();
    routers.forEach(
        router -> keys.forEach(key -> unprobed.add(new Route(router, context.shardOf(key)))));
    for (int round = 0; !unprobed.isEmpty(); round++) {
      for (int i = 0; i < routers.size(); i++) {
        TxnRouter router = routers.get(i);
        int first = 2 * (i + round) % keys.size();
        List<Key> own = keys.subList(first, first + 2);
        own.forEach(key -> unprobed.remove(new Route(router, context.shardOf(key))));
        runInOrder(router, shuffled(uncontended(own)));
      }
      awaitProbes();
    }
    // Transactions that lock before they read or write must queue, and then commit.
    Key queued = TxnProgram.any(cluster.scheduler().random());
    routers.forEach(router -> runInOrder(router, List.of(locking(List.of(queued)))));
    awaitProbes();
  }

  /// Returns the steps of each probe for two adjacent keys, which are usually on different shards.
  private List<List<Step>> uncontended(List<Key> keys) {
    Key one = keys.getFirst();
    Key other = keys.getLast();
    Step scan = new Step.Say(new TxnCommand.Scan(new Span(one, other.next()), 10, false));
    return List.of(
        List.of(new Step.Apply(one)),
        List.of(new Step.Apply(other)),
        List.of(TxnProgram.get(keys)),
        List.of(TxnProgram.get(List.of(one)), new Step.Write(one)),
        List.of(scan, new Step.Write(other)),
        List.of(scan, new Step.Write(one), new Step.Write(other)),
        locking(keys));
  }

  private static List<Step> locking(List<Key> keys) {
    List<Step> steps = new ArrayList<>();
    steps.add(new Step.Say(new TxnCommand.Lock(keys, LockMode.EXCLUSIVE, WaitPolicy.WAIT)));
    keys.forEach(key -> steps.add(new Step.Write(key)));
    return steps;
  }

  /// Any kind of probe may be the first to meet what earlier clients have left.
  private List<List<Step>> shuffled(List<List<Step>> probes) {
    List<List<Step>> shuffled = new ArrayList<>(probes);
    Collections.shuffle(shuffled, cluster.scheduler().random());
    return shuffled;
  }

  private void runInOrder(TxnRouter router, List<List<Step>> probes) {
    if (probes.isEmpty()) {
      return;
    }
    List<Step> steps = probes.getFirst();
    TxnProgram probe =
        new TxnProgram(
            requests.nextRequest(),
            anchor(steps),
            Isolation.SERIALIZABLE,
            steps,
            /* isProbe= */ true);
    long shownAtBegin = cluster.oracle().shownMax();
    running.add(probe);
    router.run(
        probe,
        result -> {
          if (!(result instanceof TxnResult.Committed committed)) {
            throw LivenessCheck.violation("a probe has failed with " + result + ": " + probe);
          }
          context.oracle().acknowledged(probe, committed, shownAtBegin);
          running.remove(probe);
          runInOrder(router, probes.subList(1, probes.size()));
        });
  }

  private static Key anchor(List<Step> steps) {
    return switch (steps.getLast()) {
      case Step.Apply(Key key) -> key;
      case Step.Write(Key key) -> key;
      case Step.Say(TxnCommand.Get get) -> get.keys().getFirst();
      default -> throw new IllegalArgumentException("not a probe: " + steps);
    };
  }

  /// Waits for all probes, the oldest first.
  private void awaitProbes() {
    while (!running.isEmpty()) {
      TxnProgram oldest = running.getFirst();
      liveness.await(
          LivenessCheck.PROBE_MILLIS,
          "a probe has not finished",
          () -> running.contains(oldest) ? oldest : null);
    }
  }
}
