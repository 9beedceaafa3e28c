package io.halcyon.simulation;

import io.halcyon.core.id.RequestId;
import io.halcyon.simulation.TxnProgram.Step;
import io.halcyon.txn.coordinator.Conflict;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnCommand.Lock.Purpose;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Upserts and updates of one row at READ COMMITTED, in a run without faults. Each locks the row
/// before its index entry, so none may meet a deadlock.
final class TxnUpserts {
  private static final Key ROW = TxnSimulationContext.KEYS.getFirst();
  private static final Key ENTRY = TxnSimulationContext.KEYS.getLast();

  private TxnUpserts() {}

  static TxnProgram program(
      TxnSimulationContext context, RequestId request, RandomGenerator random) {
    List<Step> steps = new ArrayList<>();
    List<Step> locks = List.of(lock(ROW, Purpose.KEYS), lock(ENTRY, Purpose.INSERT));
    if (random.nextBoolean()) {
      // An upsert finds the row through the entry.
      steps.add(TxnProgram.get(List.of(ENTRY)));
      steps.addAll(
          context.hasMutation(TxnMutation.UPSERT_LOCKS_ENTRY_FIRST) ? locks.reversed() : locks);
    } else {
      steps.addAll(locks);
    }
    steps.add(new Step.Write(ROW));
    steps.add(new Step.Write(ENTRY));
    return new TxnProgram(request, ROW, Isolation.READ_COMMITTED, steps);
  }

  static void onResult(TxnDriver driver, TxnResult result) {
    if (result instanceof TxnResult.MustRestart(Conflict conflict)
        && conflict.kind() == Conflict.Kind.DEADLOCK) {
      throw LivenessCheck.violation("a statement on one row has met " + result + ": " + driver);
    }
  }

  private static Step lock(Key key, Purpose purpose) {
    return new Step.Say(
        new TxnCommand.Lock(List.of(key), LockMode.EXCLUSIVE, WaitPolicy.WAIT, purpose));
  }
}
