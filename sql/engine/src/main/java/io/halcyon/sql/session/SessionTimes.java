package io.halcyon.sql.session;

import io.halcyon.sql.context.RecordedInputs;
import io.halcyon.sql.context.StartTimes;
import io.halcyon.sql.statement.TransactionControl;
import java.util.function.LongSupplier;

/// The start times of a session's transaction and statement, in microseconds since 2000-01-01 UTC.
/// The engine may make one later when an attempt first uses it
/// (docs/internals/replay.md#order-of-clock-readings). Owned by the session's thread.
final class SessionTimes {
  /// A start time, which is constant from its first use in an attempt.
  private final class Reading {
    private final long arrival;
    private long micros;
    private boolean used;

    Reading(long arrival, long micros) {
      this.arrival = arrival;
      this.micros = micros;
    }

    /// @param transaction the start of its transaction, which may be itself
    long use(Reading transaction) {
      if (used) {
        engine.reuseStartTime();
      } else {
        boolean later = arrival > transaction.arrival;
        long sent = inputs.sentResults();
        micros =
            engine.useStartTime(
                later ? Math.max(micros, transaction.micros) : micros,
                later,
                () -> !hasRoutineCommitted && inputs.canRunAgain() && inputs.sentResults() == sent);
        used = true;
      }
      return micros;
    }
  }

  private record Times(Reading transaction, Reading statement) implements StartTimes {
    @Override
    public long transactionMicros() {
      return transaction.use(transaction);
    }

    @Override
    public long statementMicros() {
      return statement.use(transaction);
    }

    @Override
    public long arrivalMicros() {
      return statement.arrival;
    }
  }

  private final TransactionControl engine;
  private final LongSupplier clock;
  private final RecordedInputs inputs;
  private boolean hasRoutineCommitted;
  // The message that begins a transaction shares its reading.
  private Times times;
  // The first attempt's arrival time of the statement that the current replay has last renewed.
  private long renewedArrival;

  SessionTimes(TransactionControl engine, LongSupplier clock, RecordedInputs inputs) {
    this.inputs = inputs;
    this.engine = engine;
    this.clock = clock;
    Reading none = new Reading(0, 0);
    this.times = new Times(none, none);
  }

  StartTimes current() {
    return times;
  }

  /// Returns when the last statement arrived.
  long arrivalMicros() {
    return times.arrivalMicros();
  }

  private Reading now() {
    long micros = clock.getAsLong();
    return new Reading(micros, micros);
  }

  /// @param first whether it begins a transaction, or an attempt that keeps nothing
  void beginStatement(boolean first) {
    hasRoutineCommitted &= !first;
    Reading now = now();
    times = new Times(first ? now : times.transaction(), now);
  }

  /// The next transaction of the same message begins with that message.
  void onTransactionEnd() {
    Reading statement = times.statement();
    long micros = Math.max(times.transaction().micros, statement.micros);
    times = new Times(new Reading(statement.arrival, micros), statement);
  }

  /// Begins a transaction inside a procedure.
  void beginInRoutine() {
    hasRoutineCommitted = true;
    times = new Times(now(), times.statement());
  }

  /// Begins a replay, which keeps the transaction's time unless the engine makes it later.
  void onReplay() {
    Reading kept = new Reading(times.transaction().arrival, times.transaction().micros);
    times = new Times(kept, kept);
    renewedArrival = 0;
  }

  /// Begins a statement of a replay. Only the message that has begun the transaction keeps its
  /// time.
  ///
  /// @param arrival the time of its first attempt, which the statements of a message share
  void renewStatement(long arrival) {
    Reading transaction = times.transaction();
    if (arrival <= transaction.arrival) {
      times = new Times(transaction, transaction);
    } else if (arrival != renewedArrival) {
      times = new Times(transaction, now());
    }
    renewedArrival = arrival;
  }
}
