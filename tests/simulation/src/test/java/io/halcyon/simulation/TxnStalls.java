package io.halcyon.simulation;

import io.halcyon.core.id.RequestId;
import io.halcyon.simulation.TxnProgram.Step;
import io.halcyon.txn.coordinator.Conflict;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.TxnId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Checks runs without faults, in which later attempts are slow and so rely on inherited locks.
///
/// - L6: only a deadlock victim loses a lock.
/// - L7: a cycle of waiting transactions ends within the detector's bound, whichever of their
///   attempts took the locks.
final class TxnStalls {
  /// Two of a waiter's longest pauses between searches, and the searches' messages. It is below the
  /// heartbeat timeout, which would end some undetected deadlocks too.
  private static final long DEADLOCK_MILLIS_MAX = 220;

  /// Above the heartbeat timeout, and below the idle timeout.
  private static final long THINK_MILLIS_MAX = 500;

  private static final long POLL_MILLIS = 5;

  private final TxnSimulationContext context;
  private final Scheduler scheduler;
  // The requests of this class's programs, which release no lock before their commit.
  private final Set<RequestId> requests = new HashSet<>();
  private final Map<Key, Coordinator> holders = new HashMap<>();
  // The holders whose lock was granted to another. A victim releases its locks before it is told.
  private final Set<Coordinator> displaced = new HashSet<>();
  // For each group of attempts that wait for each other, when it was first seen.
  private Map<Set<TxnId>, Long> deadlockedNanos = Map.of();

  TxnStalls(TxnSimulationContext context, Scheduler scheduler) {
    this.context = context;
    this.scheduler = scheduler;
  }

  /// Returns a program that reads a key, and then locks and writes others in any order.
  TxnProgram program(RequestId request, RandomGenerator random) {
    requests.add(request);
    List<Key> keys = Stream.generate(() -> TxnProgram.any(random)).distinct().limit(3).toList();
    List<Step> steps = new ArrayList<>(List.of(TxnProgram.get(keys.subList(0, 1))));
    for (Key key : keys.subList(1, 3)) {
      steps.add(
          new Step.Say(new TxnCommand.Lock(List.of(key), LockMode.EXCLUSIVE, WaitPolicy.WAIT)));
      steps.add(new Step.Write(key));
    }
    if (random.nextBoolean()) {
      // The second lock often moves the snapshot without validating the first row.
      steps.add(new Step.Say(new TxnCommand.CheckReads(0)));
    }
    return new TxnProgram(request, TxnProgram.any(random), Isolation.SERIALIZABLE, steps);
  }

  /// Returns a session's delay before its next command.
  long thinkNanos(Coordinator coordinator) {
    boolean slow = coordinator.restarts() > 0 && scheduler.chance(0.2);
    return scheduler.between(0, slow ? THINK_MILLIS_MAX : 5);
  }

  /// Checks L6.
  void onResult(Coordinator coordinator, TxnDriver driver, TxnResult result) {
    boolean victim =
        result instanceof TxnResult.MustRestart(Conflict conflict)
            && conflict.kind() == Conflict.Kind.DEADLOCK;
    boolean releases = victim || coordinator.hasEnded() || coordinator.superseded();
    boolean isDisplaced = displaced.remove(coordinator) && !driver.committing();
    if (!releases && (isDisplaced || coordinator.hasLostLocks())) {
      throw LivenessCheck.violation("L6: a lock was lost without a fault: " + driver + result);
    }
    if (releases || driver.committing()) {
      holders.values().removeIf(coordinator::equals);
    } else if (result instanceof TxnResult.Locked locked
        && requests.contains(driver.program().request())) {
      for (Row row : locked.rows()) {
        Coordinator before = holders.put(row.key(), coordinator);
        if (before != null && !before.equals(coordinator)) {
          displaced.add(before);
        }
      }
    }
  }

  /// Checks L7 until the process is killed.
  void watch(SimulatedProcess process) {
    Map<Set<TxnId>, Long> current = new HashMap<>();
    for (Set<TxnId> deadlocked : deadlocks()) {
      long since = deadlockedNanos.getOrDefault(deadlocked, scheduler.now());
      if (scheduler.now() - since > scheduler.nanos(DEADLOCK_MILLIS_MAX)) {
        throw LivenessCheck.violation("L7: an undetected deadlock of " + deadlocked);
      }
      if (since == scheduler.now() && deadlocked.stream().anyMatch(id -> id.attempt() > 0)) {
        context.count(TxnCoveragePoint.DEADLOCK_AFTER_RESTART);
      }
      current.put(deadlocked, since);
    }
    deadlockedNanos = current;
    scheduler.after(scheduler.nanos(POLL_MILLIS), process, () -> watch(process));
  }

  /// Returns the strongly connected components of the wait-for graph. Its nodes are owners, so an
  /// edge to an earlier attempt counts.
  private List<Set<TxnId>> deadlocks() {
    Map<Owner, Coordinator> waiting = new LinkedHashMap<>();
    context.routers().stream()
        .flatMap(router -> router.coordinators().stream())
        .filter(coordinator -> !coordinator.waitsFor().isEmpty())
        .forEach(coordinator -> waiting.put(coordinator.id().owner(), coordinator));
    List<Set<TxnId>> deadlocks = new ArrayList<>();
    for (Owner owner : waiting.keySet()) {
      Set<TxnId> component = new TreeSet<>();
      for (Coordinator other : awaited(owner, waiting)) {
        if (awaited(other.id().owner(), waiting).contains(waiting.get(owner))) {
          component.add(other.id());
        }
      }
      if (component.size() > 1) {
        deadlocks.add(component);
      }
    }
    return deadlocks;
  }

  /// Returns the waiting transactions that an owner waits for, directly or not.
  private static Set<Coordinator> awaited(Owner owner, Map<Owner, Coordinator> waiting) {
    Set<Coordinator> reached = new HashSet<>();
    List<Coordinator> open = new ArrayList<>(List.of(Objects.requireNonNull(waiting.get(owner))));
    while (!open.isEmpty()) {
      for (var blocker : open.removeLast().waitsFor()) {
        Coordinator next = waiting.get(blocker.id().owner());
        if (next != null && reached.add(next)) {
          open.add(next);
        }
      }
    }
    return reached;
  }
}
