package io.halcyon.txn.participant;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.sequence.SequenceSpec;
import io.halcyon.core.sequence.SequenceState;
import io.halcyon.txn.record.Change;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Owner;
import io.halcyon.txn.record.RequestOutcome;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnOutcome;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import io.halcyon.txn.record.Write;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/// Serves sequences at the leader (docs/internals/sql-execution.md#sequences).
///
/// The stored state is at or beyond every value that was returned. For a busy sequence the state is
/// logged ahead, and the values in between are served from memory. Such a response is a read under
/// C1. The next leader's first response exposes a write above this leader's bound (C2), so values
/// increase in real time across leaders.
///
/// The exact state is written back before any other request locks or writes the key, and when the
/// sequence is idle. Values are skipped only if the participant ends before that.
final class SequenceAllocator {
  /// This many consecutive calls are logged exactly, so a quiet sequence never skips values.
  static final int EXACT_CALLS = 16;

  private static final long AHEAD_MAX = 1_024;

  /// A leader change skips at most the remaining values divided by this number.
  private static final long REMAINDER_PARTS = 16;

  private static final int SEQUENCES_MAX = 4_096;
  private static final int RESPONSES_MAX = 4_096;

  /// The last write of a sequence's key.
  private record Logged(SequenceSpec spec, Owner writer, long at) {}

  /// A sequence in recent use.
  private static final class Counter {
    private Logged logged;
    // Valid only while values are logged ahead; otherwise the stored state is exact.
    private SequenceState state;
    private long ahead;
    private long calls;
    private long usedMillis;

    Counter(Logged logged, SequenceState state) {
      this.logged = logged;
      this.state = state;
    }

    void took(SequenceSpec.Run run, long nowMillis) {
      state = run.after();
      calls++;
      usedMillis = nowMillis;
    }
  }

  private final ParticipantContext context;
  private final TxnRecords txnRecords;
  private final Locker locker;
  private final Writer writer;
  private final UnlockListener unlockListener;
  private final Map<Key, Counter> counters = new LinkedHashMap<>();
  // The responses served from memory, so that a retried request skips no values.
  private final SequencedMap<RequestId, Version> responses = new LinkedHashMap<>();

  SequenceAllocator(
      ParticipantContext context,
      TxnRecords txnRecords,
      Locker locker,
      Writer writer,
      UnlockListener unlockListener) {
    this.context = context;
    this.txnRecords = txnRecords;
    this.locker = locker;
    this.writer = writer;
    this.unlockListener = unlockListener;
  }

  WaitReason next(ParticipantStep step, Call call, Request.NextValues next) {
    WaitReason wait = evaluate(step, call, next);
    if (wait.isSettled()) {
      unlockListener.onUnlocked(step, context.locks().release(next.txn().id()));
    }
    return wait;
  }

  private WaitReason evaluate(ParticipantStep step, Call call, Request.NextValues next) {
    TxnRef txn = next.txn();
    Key key = txn.anchor();
    if (context.inFlight().isBusy(key)) {
      return new WaitReason.ForKey(key);
    }
    Version earlier = responses.get(txn.id().request());
    if (earlier != null) {
      return reply(step, call, key, earlier);
    }
    if (txnRecords.decided(txn)
        instanceof Response.Ended(_, TxnOutcome.Committed(long at), Value before)) {
      return reply(step, call, key, new Version(at, before));
    }
    Counter counter = counters.get(key);
    if (counter == null || !covers(counter, next)) {
      return fromStore(step, call, next);
    }
    if (!isCurrent(step, call)) {
      return new WaitReason.ForBound(call.readAt);
    }
    Version before = new Version(counter.logged.at, stored(counter.state));
    if (next.count() > 0) {
      counter.took(next.spec().take(counter.state, next.count()), step.millis());
      counter.ahead -= next.count();
      responses.put(txn.id().request(), before);
      if (responses.size() > RESPONSES_MAX) {
        responses.pollFirstEntry();
      }
    }
    return reply(step, call, key, before);
  }

  private static boolean covers(Counter counter, Request.NextValues next) {
    return counter.ahead >= Math.max(1, next.count()) && counter.logged.spec.equals(next.spec());
  }

  /// A response without a log entry is a read at the current time, which a deposed leader must not
  /// serve.
  private boolean isCurrent(ParticipantStep step, Call call) {
    call.readAt = call.readAt == 0 ? step.hlc() : call.readAt;
    return context.bound().covers(call.readAt);
  }

  private WaitReason fromStore(ParticipantStep step, Call call, Request.NextValues next) {
    TxnRef txn = next.txn();
    Key key = txn.anchor();
    WaitReason ended = writer.respondIfDecided(step, call, txn);
    if (ended != null) {
      return ended;
    }
    WaitReason wait = locker.lockAll(step, call, txn, List.of(new Write(key, null, Write.BLIND)));
    if (!wait.isSettled()) {
      return wait;
    }
    Version newest = context.state().newest(key);
    Value value = newest.value();
    if (value != null && value.bytes().length < SequenceState.BYTES) {
      step.refuse(call, new Failure.Invalid("key " + key + " does not hold a sequence"));
      return ParticipantStep.SETTLED;
    }
    Counter counter = counters.get(key);
    SequenceState before =
        counter != null && counter.ahead > 0
            ? counter.state
            : next.spec().state(value == null ? null : value.bytes());
    if (next.spec().take(before, next.count()).count() > 0) {
      return log(step, call, next, before);
    }
    return isCurrent(step, call)
        ? reply(
            step, call, key, new Version(value == null ? 0 : newest.timestamp(), stored(before)))
        : new WaitReason.ForBound(call.readAt);
  }

  private WaitReason log(
      ParticipantStep step, Call call, Request.NextValues next, SequenceState before) {
    TxnId txn = next.txn().id();
    Key key = next.txn().anchor();
    long at = writer.timestamp(step, txn.owner(), List.of(new Write(key, null, Write.BLIND)), 0);
    if (at == Long.MAX_VALUE) {
      return step.drop(call);
    }
    SequenceSpec spec = next.spec();
    Logged logged = new Logged(spec, txn.owner(), at);
    Counter counter = counters.getOrDefault(key, new Counter(logged, before));
    counter.logged = logged;
    counter.took(spec.take(before, next.count()), step.millis());
    counter.ahead = ahead(counter, next.count());
    if (counters.size() < SEQUENCES_MAX) {
      counters.put(key, counter);
    }
    Value bound = stored(spec.take(counter.state, counter.ahead).after());
    Value answer = stored(before);
    List<Change> changes =
        List.of(
            new Change.PutVersion(key, at, bound),
            new Change.RememberRequest(txn.request(), key, new RequestOutcome(txn, at, answer)));
    InFlightProposals.CompletionCallback callback =
        (then, applied) -> {
          if (applied) {
            reply(then, call, key, new Version(at, answer));
          } else {
            counters.remove(key);
            then.drop(call);
          }
        };
    context.inFlight().propose(step, changes, List.of(key), at, txn.request(), callback);
    return ParticipantStep.SETTLED;
  }

  /// Returns how many values to log ahead: about twice as many as the sequence has just served.
  private static long ahead(Counter counter, long count) {
    if (counter.calls <= EXACT_CALLS || count > AHEAD_MAX) {
      return 0;
    }
    long remaining = counter.logged.spec.valuesAfter(counter.state.last());
    return Math.min(Math.min(AHEAD_MAX, 2 * counter.calls * count), remaining / REMAINDER_PARTS);
  }

  /// Makes the stored state exact for a request that locks or writes it.
  WaitReason writeBackFor(ParticipantStep step, Request request) {
    if (counters.isEmpty() || request instanceof Request.NextValues) {
      return ParticipantStep.SETTLED;
    }
    for (Key key : RequestKeys.keysOf(request)) {
      Counter counter = counters.get(key);
      if (counter != null && counter.ahead > 0) {
        writeBack(step, key, counter);
        if (context.inFlight().isBusy(key)) {
          return new WaitReason.ForKey(key);
        }
      }
    }
    return ParticipantStep.SETTLED;
  }

  /// Writes back and forgets the sequences that were last used before a time.
  void expire(ParticipantStep step, long beforeMillis) {
    counters.forEach((key, counter) -> {
      if (counter.usedMillis < beforeMillis && counter.ahead > 0) {
        writeBack(step, key, counter);
      }
    });
    counters.values().removeIf(counter -> counter.usedMillis < beforeMillis && counter.ahead == 0);
  }

  private void writeBack(ParticipantStep step, Key key, Counter counter) {
    if (context.inFlight().isBusy(key)) {
      return;
    }
    counter.ahead = 0;
    long least = writer.leastTimestamp(Math.max(step.hlc(), counter.logged.at + 1));
    if (least != Long.MAX_VALUE) {
      long at = context.cache().latest(key, counter.logged.writer, least - 1) + 1;
      context
          .inFlight()
          .proposeVersion(step, new Change.PutVersion(key, at, stored(counter.state)));
    }
  }

  private static Value stored(SequenceState state) {
    return new Value(state.toBytes(), 0);
  }

  private static WaitReason reply(ParticipantStep step, Call call, Key key, Version before) {
    long at = before.timestamp();
    return step.reply(call, new Response.Rows(at, List.of(new Row(key, before)), List.of()), at);
  }
}
