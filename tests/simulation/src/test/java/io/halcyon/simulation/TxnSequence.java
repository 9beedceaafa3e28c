package io.halcyon.simulation;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.sequence.SequenceSpec;
import io.halcyon.core.sequence.SequenceState;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Write;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/// The clients of one sequence, and their oracle. No value may be returned twice, and each must
/// exceed all values returned before it was requested. Some clients lock and write the key instead,
/// as `setval` and routers at an earlier cluster version do. All clients occasionally pause, so
/// that the leader writes its position back.
final class TxnSequence {
  /// The placeholder writer of a position that the leader writes back.
  static final TxnId LEADER = new TxnId(new RequestId(-1, 1, 1), 0, 0);

  private static final Key KEY = TxnSimulationContext.KEYS.getFirst();
  private static final SequenceSpec VALUES = new SequenceSpec(1, 1, 1, Long.MAX_VALUE, false);
  private static final int COUNT_MAX = 3;

  private final Scheduler scheduler;
  private final TxnSimulationContext context;
  private final SimulatedProcess process;
  private final Set<Long> returned = new HashSet<>();
  private long greatest;
  private long requests;
  private long pausedUntil;

  TxnSequence(SimulatedCluster cluster, TxnSimulationContext context, SimulatedProcess process) {
    this.scheduler = cluster.scheduler();
    this.context = context;
    this.process = process;
  }

  void start(int clients) {
    scheduler.after(
        scheduler.between(10, 40) / clients + Math.max(0, pausedUntil - scheduler.now()),
        process,
        () -> {
          if (scheduler.chance(0.002)) {
            pausedUntil = scheduler.now() + scheduler.between(300, 500);
          }
          take();
          start(clients);
        });
  }

  private void take() {
    TxnRef txn = nextTxn();
    long above = greatest;
    int count = scheduler.random().nextInt(1, COUNT_MAX + 1);
    if (scheduler.chance(0.02)) {
      takeInTransaction(txn, count, above);
      return;
    }
    ask(
        new Request.NextValues(txn, VALUES, count),
        response -> {
          if (response instanceof Response.Rows rows) {
            returned(VALUES.take(state(rows.rows()), count), above);
          }
        });
  }

  /// Requires that a request through each router gets a value.
  void probe(LivenessCheck liveness) {
    for (TxnRouter router : context.routers()) {
      long before = greatest;
      probe(router, new Request.NextValues(nextTxn(), VALUES, 1), before);
      liveness.await(
          LivenessCheck.PROBE_MILLIS,
          "a sequence has given no value",
          () -> greatest == before ? router : null);
    }
  }

  private void probe(TxnRouter router, Request.NextValues request, long above) {
    router.call(
        context.shardOf(KEY),
        request,
        response -> {
          if (response instanceof Response.Rows rows) {
            returned(VALUES.take(state(rows.rows()), 1), above);
          } else {
            router.soon(() -> probe(router, request, above));
          }
        });
  }

  private TxnRef nextTxn() {
    long created = VirtualClock.EPOCH_MILLIS + scheduler.now() / Scheduler.MILLI;
    return new TxnRef(new TxnId(new RequestId(1, ++requests, created), requests, 0), KEY);
  }

  private void takeInTransaction(TxnRef txn, int count, long above) {
    ask(
        new Request.Lock(txn, List.of(KEY), LockMode.EXCLUSIVE, Request.WaitPolicy.WAIT, 0),
        response -> {
          if (response instanceof Response.Locked locked) {
            commit(txn, VALUES.take(state(locked.rows()), count), locked.at(), above);
          }
        });
  }

  private void commit(TxnRef txn, SequenceSpec.Run run, long basis, long above) {
    List<Write> writes = List.of(new Write(KEY, new Value(run.after().toBytes(), 0), basis));
    ask(
        new Request.CommitOnePhase(txn, writes, List.of(), basis, true, Value.EMPTY, List.of()),
        response -> {
          if (response instanceof Response.Ended(_, TxnOutcome.Committed _, _)) {
            returned(run, above);
          } else {
            ask(new Request.Release(txn), _ -> {});
          }
        });
  }

  private void ask(Request request, Consumer<Response> then) {
    TxnRouter router = context.routers().get(scheduler.random().nextInt(context.routers().size()));
    router.call(
        context.shardOf(KEY),
        request,
        response -> {
          if (response != null && !(response instanceof Response.Waiting)) {
            then.accept(response);
          } else if (response != null || scheduler.chance(0.8)) {
            scheduler.after(scheduler.between(3, 15), process, () -> ask(request, then));
          }
        });
  }

  private static SequenceState state(List<Row> rows) {
    Value value = rows.getFirst().version().value();
    return VALUES.state(value == null ? null : value.bytes());
  }

  private void returned(SequenceSpec.Run run, long above) {
    TxnOracle.check(run.first() > above, "a sequence went back from " + above, run);
    for (long value = run.first(); value <= run.after().last(); value++) {
      TxnOracle.check(returned.add(value), "a sequence repeated " + value, run);
    }
    greatest = Math.max(greatest, run.after().last());
  }

  /// Returns whether the changes are a write-back. Every other version comes with a request's
  /// outcome or an intent's removal.
  static boolean isWriteBack(List<Change> changes) {
    return changes.size() == 1
        && changes.getFirst() instanceof Change.PutVersion put
        && put.key().equals(KEY);
  }

  /// Returns the changes to log, with the enabled mutations applied.
  static List<Change> recorded(TxnSimulationContext context, List<Change> changes) {
    if (!(changes.getFirst() instanceof Change.PutVersion put)) {
      return changes;
    }
    if (isWriteBack(changes) && context.hasMutation(TxnMutation.SEQUENCE_WRITTEN_BACK_SHORT)) {
      return List.of(moved(put, Objects.requireNonNull(put.value()), -1));
    }
    if (changes.getLast() instanceof Change.RememberRequest request
        && !request.outcome().answer().equals(Value.EMPTY)
        && context.hasMutation(TxnMutation.SEQUENCE_NOT_LOGGED_AHEAD)) {
      return List.of(moved(put, request.outcome().answer(), COUNT_MAX), request);
    }
    return changes;
  }

  private static Change moved(Change.PutVersion put, Value from, long by) {
    SequenceState state = new SequenceState(SequenceState.of(from.bytes()).last() + by, true);
    return new Change.PutVersion(put.key(), put.at(), new Value(state.toBytes(), 0));
  }
}
