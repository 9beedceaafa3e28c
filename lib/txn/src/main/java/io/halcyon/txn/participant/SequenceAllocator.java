package io.halcyon.txn.participant;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.RequestId;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.sequence.Progression;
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
  private static final int ANSWERS_MAX = 4_096;

  /// The last write of a sequence's key.
  private record Logged(Progression progression, Owner writer, long at) {}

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

    void took(Progression.Run run, long nowMillis) {
      state = run.after();
      calls++;
      usedMillis = nowMillis;
    }
  }

  private final Scene scene;
  private final Anchor anchor;
  private final Writer writer;
  private final Unlocked unlocked;
  private final Map<Key, Counter> counters = new LinkedHashMap<>();
  // The responses served from memory, so that a retried request skips no values.
  private final SequencedMap<RequestId, Version> answers = new LinkedHashMap<>();

  SequenceAllocator(Scene scene, Anchor anchor, Writer writer, Unlocked unlocked) {
    this.scene = scene;
    this.anchor = anchor;
    this.writer = writer;
    this.unlocked = unlocked;
  }

  boolean hasValuesAhead() {
    return Lists.any(counters.values(), counter -> counter.ahead > 0);
  }

  Wait next(Turn turn, Call call, Request.NextValues next) {
    Wait wait = evaluate(turn, call, next);
    if (wait.settled()) {
      unlocked.unlocked(turn, scene.locks().release(next.txn().id()));
    }
    return wait;
  }

  private Wait evaluate(Turn turn, Call call, Request.NextValues next) {
    TxnRef txn = next.txn();
    Key key = txn.anchor();
    if (scene.flights().busy(key)) {
      return new Wait.ForKey(key);
    }
    Version earlier = answers.get(txn.id().request());
    if (earlier != null) {
      return reply(turn, call, key, earlier);
    }
    if (anchor.decided(txn)
        instanceof Response.Ended(_, TxnOutcome.Committed(long at), Value before)) {
      return reply(turn, call, key, new Version(at, before));
    }
    Counter counter = counters.get(key);
    if (counter == null || !covers(counter, next)) {
      return fromStore(turn, call, next);
    }
    if (!isCurrent(turn, call)) {
      return new Wait.ForBound(call.readAt);
    }
    Version before = new Version(counter.logged.at, stored(counter.state));
    if (next.count() > 0) {
      counter.took(next.progression().take(counter.state, next.count()), turn.millis());
      counter.ahead -= next.count();
      answers.put(txn.id().request(), before);
      if (answers.size() > ANSWERS_MAX) {
        answers.pollFirstEntry();
      }
    }
    return reply(turn, call, key, before);
  }

  private static boolean covers(Counter counter, Request.NextValues next) {
    return counter.ahead >= Math.max(1, next.count())
        && counter.logged.progression.equals(next.progression());
  }

  /// A response without a log entry is a read at the current time, which a deposed leader must not
  /// serve.
  private boolean isCurrent(Turn turn, Call call) {
    call.readAt = call.readAt == 0 ? turn.hlc() : call.readAt;
    return scene.bound().covers(call.readAt);
  }

  private Wait fromStore(Turn turn, Call call, Request.NextValues next) {
    TxnRef txn = next.txn();
    Key key = txn.anchor();
    Wait ended = writer.ended(turn, call, txn);
    if (ended != null) {
      return ended;
    }
    Wait wait = writer.lockAll(turn, call, txn, List.of(new Write(key, null, Write.BLIND)));
    if (!wait.settled()) {
      return wait;
    }
    Version newest = scene.state().newest(key);
    Value value = newest.value();
    if (value != null && value.bytes().length < SequenceState.BYTES) {
      turn.refuse(call, new Failure.Invalid("key " + key + " does not hold a sequence"));
      return Turn.SETTLED;
    }
    Counter counter = counters.get(key);
    SequenceState before =
        counter != null && counter.ahead > 0
            ? counter.state
            : next.progression().state(value == null ? null : value.bytes());
    if (next.progression().take(before, next.count()).count() > 0) {
      return log(turn, call, next, before);
    }
    return isCurrent(turn, call)
        ? reply(
            turn, call, key, new Version(value == null ? 0 : newest.timestamp(), stored(before)))
        : new Wait.ForBound(call.readAt);
  }

  private Wait log(Turn turn, Call call, Request.NextValues next, SequenceState before) {
    TxnId txn = next.txn().id();
    Key key = next.txn().anchor();
    long at = writer.timestamp(turn, txn.owner(), List.of(new Write(key, null, Write.BLIND)), 0);
    if (at == Long.MAX_VALUE) {
      return turn.drop(call);
    }
    Progression progression = next.progression();
    Logged logged = new Logged(progression, txn.owner(), at);
    Counter counter = counters.getOrDefault(key, new Counter(logged, before));
    counter.logged = logged;
    counter.took(progression.take(before, next.count()), turn.millis());
    counter.ahead = ahead(counter, next.count());
    if (counters.size() < SEQUENCES_MAX) {
      counters.put(key, counter);
    }
    Value bound = stored(progression.take(counter.state, counter.ahead).after());
    Value answer = stored(before);
    List<Change> changes =
        List.of(
            new Change.PutVersion(key, at, bound),
            new Change.RememberRequest(txn.request(), key, new RequestOutcome(txn, at, answer)));
    Flights.Landing landing =
        (then, applied) -> {
          if (applied) {
            reply(then, call, key, new Version(at, answer));
          } else {
            counters.remove(key);
            then.drop(call);
          }
        };
    scene.flights().propose(turn, changes, List.of(key), at, txn.request(), landing);
    return Turn.SETTLED;
  }

  /// Returns how many values to log ahead: about twice as many as the sequence has just served.
  private static long ahead(Counter counter, long count) {
    if (counter.calls <= EXACT_CALLS || count > AHEAD_MAX) {
      return 0;
    }
    long remaining = counter.logged.progression.valuesAfter(counter.state.last());
    return Math.min(Math.min(AHEAD_MAX, 2 * counter.calls * count), remaining / REMAINDER_PARTS);
  }

  /// Makes the stored state exact for a request that locks or writes it.
  Wait writeBackFor(Turn turn, Request request) {
    if (counters.isEmpty() || request instanceof Request.NextValues) {
      return Turn.SETTLED;
    }
    for (Key key : Footprint.keysOf(request)) {
      Counter counter = counters.get(key);
      if (counter != null && counter.ahead > 0) {
        writeBack(turn, key, counter);
        if (scene.flights().busy(key)) {
          return new Wait.ForKey(key);
        }
      }
    }
    return Turn.SETTLED;
  }

  /// Writes back and forgets the sequences that were last used before a time.
  void expire(Turn turn, long beforeMillis) {
    counters.forEach((key, counter) -> {
      if (counter.usedMillis < beforeMillis && counter.ahead > 0) {
        writeBack(turn, key, counter);
      }
    });
    counters.values().removeIf(counter -> counter.usedMillis < beforeMillis && counter.ahead == 0);
  }

  private void writeBack(Turn turn, Key key, Counter counter) {
    if (scene.flights().busy(key)) {
      return;
    }
    counter.ahead = 0;
    long least = writer.leastTimestamp(Math.max(turn.hlc(), counter.logged.at + 1));
    if (least != Long.MAX_VALUE) {
      long at = scene.cache().latest(key, counter.logged.writer, least - 1) + 1;
      scene.flights().proposeVersion(turn, new Change.PutVersion(key, at, stored(counter.state)));
    }
  }

  private static Value stored(SequenceState state) {
    return new Value(state.toBytes(), 0);
  }

  private static Wait reply(Turn turn, Call call, Key key, Version before) {
    long at = before.timestamp();
    return turn.reply(call, new Response.Rows(at, List.of(new Row(key, before)), List.of()), at);
  }
}
