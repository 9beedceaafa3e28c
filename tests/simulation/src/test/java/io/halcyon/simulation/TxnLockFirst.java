package io.halcyon.simulation;

import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.id.RequestId;
import io.halcyon.simulation.TxnProgram.Step;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnCommand.Lock.Purpose;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// The programs and mutations for runs in which `READ_COMMITTED` statements begin with a {@link
/// TxnCommand.LockFirst}. Each statement reads its row and then all rows, which {@link TxnHistory}
/// checks against one snapshot.
final class TxnLockFirst {
  private static final long SHIFT = HlcTimestamp.packMillis(20);

  private TxnLockFirst() {}

  /// Returns a program of one to three statements.
  static TxnProgram program(
      TxnSimulationContext context, RequestId request, RandomGenerator random) {
    List<Step> steps = new ArrayList<>();
    if (random.nextInt(4) == 0) {
      steps.add(new Step.Say(new TxnCommand.Savepoint("s")));
      addSearch(context, steps, TxnProgram.any(random), LockMode.SHARED, Purpose.ROWS);
      steps.add(new Step.Say(new TxnCommand.RollbackTo("s", true)));
    }
    for (int i = random.nextInt(1, 3); i > 0; i--) {
      Key key = TxnProgram.any(random);
      if (random.nextBoolean()) {
        addSearch(context, steps, key, LockMode.NO_KEY_EXCLUSIVE, Purpose.ROWS);
        steps.add(new Step.IfFound(key, new Step.Update(key)));
      } else {
        addSearch(context, steps, key, LockMode.EXCLUSIVE, Purpose.REMOVAL);
        steps.add(new Step.IfFound(key, new Step.Say(new TxnCommand.Put(key, null))));
      }
    }
    return new TxnProgram(request, TxnProgram.any(random), Isolation.READ_COMMITTED, steps);
  }

  private static void addSearch(
      TxnSimulationContext context, List<Step> steps, Key key, LockMode mode, Purpose purpose) {
    steps.add(new Step.Say(new TxnCommand.NewSnapshot()));
    steps.add(new Step.Say(new TxnCommand.LockFirst(key, mode, purpose == Purpose.REMOVAL)));
    steps.add(TxnProgram.get(List.of(key)));
    if (context.hasMutation(TxnMutation.LOCK_FIRST_KEEPS_NO_SNAPSHOT)) {
      steps.add(new Step.Say(new TxnCommand.NewSnapshot()));
    }
    steps.add(TxnProgram.get(TxnSimulationContext.KEYS));
    steps.add(new Step.Say(new TxnCommand.Lock(List.of(key), mode, WaitPolicy.WAIT, purpose)));
  }

  /// Returns whether a program is one of these.
  static boolean made(TxnProgram program) {
    return program.steps().stream()
        .anyMatch(step -> step instanceof Step.Say(TxnCommand.LockFirst _));
  }

  /// Returns a response with the enabled mutations applied.
  static Response rewritten(TxnSimulationContext context, TxnDriver driver, Response response) {
    return context.hasMutation(TxnMutation.LOCK_FIRST_SNAPSHOT_ABOVE_READ)
            && driver.locksFirst()
            && response instanceof Response.Locked locked
        ? new Response.Locked(
            locked.at() + SHIFT,
            locked.rows(),
            locked.skipped(),
            locked.intents(),
            locked.grant(),
            locked.holdsNone(),
            locked.reinserted())
        : response;
  }
}
