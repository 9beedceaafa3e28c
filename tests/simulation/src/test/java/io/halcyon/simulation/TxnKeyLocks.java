package io.halcyon.simulation;

import io.halcyon.core.id.RequestId;
import io.halcyon.simulation.TxnProgram.Step;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnCommand.Lock.Purpose;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// The programs and mutations for runs in which transactions lock keys as SQL statements do: to
/// insert them, to search for rows, and to publish a schema change after the end of their snapshot.
final class TxnKeyLocks {
  private TxnKeyLocks() {}

  /// Returns a program of one to three statements, at any isolation level.
  static TxnProgram program(RequestId request, RandomGenerator random) {
    Isolation isolation = TxnProgram.any(List.of(Isolation.values()), random);
    List<Step> steps = new ArrayList<>();
    if (random.nextInt(4) == 0) {
      addSchemaChange(steps, random);
    } else {
      for (int i = random.nextInt(1, 4); i > 0; i--) {
        steps.add(new Step.Say(new TxnCommand.NewSnapshot()));
        addStatement(steps, keys(random.nextInt(1, 4), random), random);
      }
    }
    return new TxnProgram(request, TxnProgram.any(random), isolation, steps);
  }

  private static void addStatement(List<Step> steps, List<Key> keys, RandomGenerator random) {
    switch (random.nextInt(9)) {
      case 0 -> steps.add(TxnProgram.get(keys));
      case 1, 2 -> {
        // INSERT, in a block that catches the error of a duplicate.
        steps.add(new Step.Say(new TxnCommand.Savepoint("s")));
        steps.add(lock(keys, WaitPolicy.WAIT, Purpose.INSERT));
        Step undo = new Step.Say(new TxnCommand.RollbackTo("s", true));
        keys.forEach(key -> steps.add(new Step.IfFound(key, undo)));
        keys.forEach(key -> steps.add(new Step.Insert(key)));
      }
      case 3 -> {
        // ON CONFLICT DO UPDATE
        steps.add(lock(keys, WaitPolicy.WAIT, Purpose.INSERT));
        keys.forEach(key -> steps.add(new Step.IfFound(key, new Step.Update(key))));
        keys.forEach(key -> steps.add(new Step.Insert(key)));
      }
      case 4 -> {
        // ON CONFLICT DO NOTHING, or the search for a free index entry.
        WaitPolicy policy = random.nextInt(4) == 0 ? WaitPolicy.SKIP_LOCKED : WaitPolicy.WAIT;
        steps.add(lock(keys, policy, Purpose.INSERT_IF_ABSENT));
        keys.forEach(key -> steps.add(new Step.Insert(key)));
      }
      case 5 -> {
        // UPDATE
        steps.add(lock(keys, WaitPolicy.WAIT, Purpose.ROWS));
        keys.forEach(key -> steps.add(new Step.IfFound(key, new Step.Update(key))));
      }
      case 6 -> {
        // DELETE of a row with index entries, which it locks without waiting.
        Key row = keys.getFirst();
        steps.add(
            new Step.Say(
                new TxnCommand.Lock(
                    List.of(row), LockMode.EXCLUSIVE, WaitPolicy.WAIT, Purpose.REMOVAL)));
        keys.forEach(
            key -> steps.add(new Step.IfFound(row, new Step.Say(new TxnCommand.Put(key, null)))));
        var entries = new TxnCommand.LockRemoved(keys.subList(1, keys.size()));
        steps.add(new Step.IfFound(row, new Step.Say(entries)));
      }
      default -> {
        // DELETE, often enough that about half of the keys are absent.
        steps.add(
            new Step.Say(
                new TxnCommand.Lock(keys, LockMode.EXCLUSIVE, WaitPolicy.WAIT, Purpose.ROWS)));
        keys.forEach(
            key -> steps.add(new Step.IfFound(key, new Step.Say(new TxnCommand.Put(key, null)))));
      }
    }
  }

  /// Changes a row without a lock, ends the snapshot, and then locks and changes the same row or
  /// another.
  private static void addSchemaChange(List<Step> steps, RandomGenerator random) {
    List<Key> keys = keys(2, random);
    Key late = random.nextInt(3) == 0 ? keys.getFirst() : keys.getLast();
    steps.add(TxnProgram.get(List.of(keys.getFirst())));
    steps.add(new Step.Write(keys.getFirst()));
    steps.add(new Step.Say(new TxnCommand.EndSnapshot()));
    steps.add(
        new Step.Say(new TxnCommand.Lock(List.of(late), LockMode.EXCLUSIVE, WaitPolicy.WAIT)));
    steps.add(
        new Step.Say(
            new TxnCommand.Get(List.of(late), Long.MAX_VALUE, TxnCommand.Validation.ALWAYS)));
    steps.add(new Step.Write(late));
  }

  private static List<Key> keys(int count, RandomGenerator random) {
    return Stream.generate(() -> TxnProgram.any(random)).distinct().limit(count).toList();
  }

  private static Step lock(List<Key> keys, WaitPolicy policy, Purpose purpose) {
    return new Step.Say(new TxnCommand.Lock(keys, LockMode.NO_KEY_EXCLUSIVE, policy, purpose));
  }

  /// Returns the timestamp from which a write is validated, with the enabled mutations applied.
  static long basis(TxnSimulationContext context, TxnDriver driver, Write write) {
    if (context.hasMutation(TxnMutation.INSERT_TRUSTS_ITS_LOCK)
        && driver.inserted().contains(write.key())) {
      return Write.BLIND;
    }
    boolean moves =
        context.hasMutation(TxnMutation.WRITES_FOLLOW_THE_SNAPSHOT)
            && driver.isolation() == Isolation.SNAPSHOT
            && write.basis() != Write.BLIND;
    return moves
        ? driver.seen().stream().mapToLong(TxnDriver.Seen::readAt).reduce(write.basis(), Math::max)
        : write.basis();
  }
}
