package io.halcyon.simulation;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.simulation.TxnProgram.Step;
import io.halcyon.txn.coordinator.Isolation;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Patcher;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.RequestOutcome;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// The programs and mutations for runs in which transactions cache and prefetch rows.
final class TxnHeldRows {
  /// A patcher whose response is the patched value.
  static final Patcher PATCHER =
      new Patcher() {
        @Override
        public Value patched(Value stored, Value patch) {
          return TxnProgram.patched(stored, patch);
        }

        @Override
        public Value response(Value patched, Value patch) {
          return patched;
        }
      };

  private TxnHeldRows() {}

  /// Returns a program that repeatedly prefetches, reads and locks a few keys, and may write them.
  static TxnProgram program(RequestId request, RandomGenerator random) {
    List<Key> keys = Stream.generate(() -> TxnProgram.any(random)).distinct().limit(3).toList();
    List<Step> steps = new ArrayList<>();
    addAccesses(steps, keys, random);
    if (random.nextBoolean()) {
      steps.add(new Step.Say(new TxnCommand.Savepoint("s")));
      keys.forEach(key -> steps.add(TxnProgram.lock(key, random)));
      steps.add(new Step.Say(new TxnCommand.RollbackTo("s", true)));
    }
    addAccesses(steps, keys, random);
    steps.add(TxnProgram.get(keys.subList(0, 1)));
    if (request.sequence() % 3 == 0) {
      // As for a statement that fails, after which the transaction goes on.
      steps.add(new Step.Say(new TxnCommand.CheckReads(0)));
    }
    for (Key key : keys.subList(0, random.nextInt(3))) {
      steps.add(random.nextBoolean() ? new Step.Update(key) : new Step.Write(key));
    }
    Isolation isolation =
        random.nextBoolean()
            ? Isolation.SERIALIZABLE
            : TxnProgram.any(List.of(Isolation.values()), random);
    return new TxnProgram(request, TxnProgram.any(random), isolation, steps);
  }

  private static void addAccesses(List<Step> steps, List<Key> keys, RandomGenerator random) {
    for (int i = random.nextInt(4); i > 0; i--) {
      Key key = TxnProgram.any(keys, random);
      steps.add(
          switch (random.nextInt(9)) {
            case 0, 1 -> new Step.Say(prefetch(keys, random));
            case 2 -> new Step.Say(new TxnCommand.EndPrefetch());
            case 3, 4 -> TxnProgram.get(List.of(key));
            default -> TxnProgram.lock(key, random);
          });
    }
  }

  private static TxnCommand prefetch(List<Key> keys, RandomGenerator random) {
    int reads = random.nextInt(keys.size());
    Map<Key, LockMode> locks = new LinkedHashMap<>();
    keys.stream()
        .skip(reads)
        .forEach(key -> locks.put(key, TxnProgram.any(List.of(LockMode.values()), random)));
    return new TxnCommand.Prefetch(keys.subList(0, reads), locks);
  }

  /// Returns a request with the enabled mutations applied.
  static Request rewritten(TxnSimulationContext context, TxnDriver driver, Request request) {
    if (!(request instanceof Request.Refresh refresh)
        || driver.isolation() != Isolation.SERIALIZABLE) {
      return request;
    }
    if (context.hasMutation(TxnMutation.SKIPPED_ROWS_NOT_VALIDATED)
        && driver.committing()
        && driver.touched().isEmpty()) {
      return new Request.Refresh(refresh.txn(), refresh.checks(), 0, refresh.known());
    }
    List<Request.Check> checks =
        Lists.map(
            refresh.checks(),
            check ->
                new Request.Check(
                    check.span(), since(context, driver, check.from()), check.grant()));
    return new Request.Refresh(refresh.txn(), checks, refresh.upTo(), refresh.known());
  }

  /// Returns the timestamp from which a read or write is validated, with the enabled mutations
  /// applied.
  static long since(TxnSimulationContext context, TxnDriver driver, long from) {
    boolean raised =
        context.hasMutation(TxnMutation.SKIPPED_ROWS_REFRESHED)
            && driver.isolation() == Isolation.SERIALIZABLE
            && from != Write.BLIND;
    return raised
        ? driver.seen().stream().mapToLong(TxnDriver.Seen::readAt).reduce(from, Math::max)
        : from;
  }

  /// Returns the changes with the patch's result removed from the stored request outcome.
  static List<Change> withoutPatchAnswer(List<Change> changes) {
    return Lists.map(
        changes,
        change ->
            (change instanceof Change.RememberRequest(var request, var anchor, var outcome)
                    && Lists.any(
                        changes,
                        other ->
                            other instanceof Change.PutVersion put
                                && outcome.answer().equals(put.value())))
                ? new Change.RememberRequest(
                    request,
                    anchor,
                    new RequestOutcome(outcome.winner(), outcome.at(), Value.EMPTY))
                : change);
  }
}
