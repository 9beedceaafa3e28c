package io.halcyon.sql.engine.transaction;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.Calendar;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Keeps a transaction's start times, `now()` and `statement_timestamp()`, later than the times in
/// the rows that it reads (docs/internals/replay.md#order-of-clock-readings). {@link InputOrder}
/// tells it of the reads. Owned by the session's thread.
///
/// The times are valid for one snapshot, initially the first. A *newer* row is one that this
/// snapshot lacks.
public final class StartTimeOrder {
  /// A snapshot that is this much older than a start time is a read of the past.
  private static final long PAST_MILLIS = 1_000;

  /// The longest wait for this router's clock to pass a timestamp. Timestamps are further ahead
  /// only after all wall clocks were set back, and times then have no order anyway.
  private static final long WAIT_MILLIS_MAX = 1_500;

  private static final long PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

  private final PhysicalClock clock;
  // 0 until the transaction has read.
  private long validAt;
  // The same, without going back before a wait.
  private long validSnapshot;
  // The earliest time that may be used, in microseconds since 1970; 0 for any.
  private long earliestMicros;
  // Whether a newer row was read, so that the next use needs a time after the snapshot.
  private boolean outdated;
  private boolean usedByAnyAttempt;
  private boolean inUse;
  private BooleanSupplier replaceable = () -> true;
  private boolean reuseForbidden;
  // When the transaction first used a time; before that, when its latest attempt began.
  private long begunMillis;
  // The latest snapshot, and when this router learned of it.
  private long seenSnapshot;
  private long seenMicros;
  // The timestamp that the current statement's times must follow; 0 for none.
  private long followed;

  StartTimeOrder(PhysicalClock clock) {
    this.clock = clock;
  }

  /// Begins a statement.
  ///
  /// @param timestamp 0, or a timestamp that a read at any of the statement's times must include.
  ///   Using a time may then wait for the clock
  public void onStatement(long timestamp) {
    followed = timestamp;
  }

  /// Returns the earliest time that follows the statement's timestamp; 0 for any.
  private long earliestOfStatement(long now) {
    return followed == 0 || endOf(followed) > now + WAIT_MILLIS_MAX * 1_000 ? 0 : endOf(followed);
  }

  /// Keeps `clock_timestamp()` from preceding the timestamp of {@link #onStatement}.
  void awaitStatementTimestamp() {
    if (followed != 0) {
      long now = clock.wallMicros();
      awaitReached(earliestOfStatement(now), now);
    }
  }

  /// Returns whether the next use needs the snapshot at which the transaction will read.
  boolean isOutdated() {
    return outdated;
  }

  /// Returns whether a result of this attempt depends on a start time.
  boolean isInUse() {
    return inUse;
  }

  /// Returns whether the client may know a start time, so that only a row that is known to be newer
  /// may change it.
  boolean mayBeKnown() {
    return usedByAnyAttempt && !outdated;
  }

  /// Returns whether the transaction could run again with other times than those in use, unnoticed.
  boolean isReplaceable() {
    return replaceable.getAsBoolean();
  }

  /// Lets the attempt go on past a newer row, as long as it stores the time with nothing that it
  /// may have computed from that row.
  void forbidReuse() {
    reuseForbidden = true;
  }

  /// See {@link io.halcyon.sql.statement.TransactionControl#reuseStartTime}.
  public void reuse() {
    if (reuseForbidden) {
      outdated = true;
      throw new SqlError(
              SqlState.SERIALIZATION_FAILURE,
              "could not serialize access due to a concurrent transaction")
          .withDetail("The transaction has read a row that is newer than its start time.");
    }
  }

  /// Returns the time to use for a reading of the clock: the same, or a later one.
  ///
  /// @param snapshot 0 if there is none yet
  long use(long micros, long snapshot, BooleanSupplier mayReplace) {
    reuse();
    replaceable = inUse ? replaceable : mayReplace;
    long now = clock.wallMicros();
    long seen = snapshot != 0 && snapshot == seenSnapshot ? Math.min(seenMicros, now) : now;
    if (outdated) {
      // The snapshot is later than that if this router's clock is behind.
      earliestMicros = Math.clamp(endOf(snapshot), seen, now + WAIT_MILLIS_MAX * 1_000);
    } else if (!usedByAnyAttempt
        && validAt != 0
        && micros <= Calendar.ofUnixMillis(HlcTimestamp.millisOf(snapshot) + PAST_MILLIS)) {
      // Its reads also reflect deletions, which have no version here.
      earliestMicros = seen;
    }
    if (!usedByAnyAttempt) {
      earliestMicros = Math.max(earliestMicros, earliestOfStatement(now));
    }
    if (outdated || !usedByAnyAttempt || validAt == 0) {
      validAt = snapshot;
      validSnapshot = snapshot;
    }
    outdated = false;
    usedByAnyAttempt = true;
    inUse = true;
    if (earliestMicros == 0 || micros >= Calendar.ofUnixMicros(earliestMicros)) {
      return micros;
    }
    awaitReached(earliestMicros, now);
    return Calendar.ofUnixMicros(earliestMicros);
  }

  /// Returns the first microsecond after the millisecond of a timestamp.
  private static long endOf(long timestamp) {
    return (HlcTimestamp.millisOf(timestamp) + 1) * 1_000;
  }

  /// Keeps `clock_timestamp()` from preceding a start time that has yet to be moved past the
  /// millisecond of the snapshot.
  void beforeClockReading() {
    if (!inUse && validAt != 0 && outdated) {
      long now = clock.wallMicros();
      awaitReached(Math.min(endOf(seenSnapshot), now + 1_000), now);
    }
  }

  /// Waits, so that no later transaction gets an earlier time.
  private void awaitReached(long micros, long now) {
    long deadline = clock.monotonicNanos() + TimeUnit.MICROSECONDS.toNanos(micros + 1 - now);
    while (clock.wallMicros() < micros && clock.monotonicNanos() - deadline < 0) {
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  void onAttemptBegun() {
    begunMillis = inUse ? begunMillis : clock.wallMillis();
  }

  /// Records the snapshot of a read.
  ///
  /// @param locked whether the attempt has locked rows, and so may have waited for their writers
  void onSnapshot(long snapshot, boolean locked) {
    if (snapshot != seenSnapshot) {
      seenSnapshot = snapshot;
      seenMicros = clock.wallMicros();
    }
    validSnapshot = validSnapshot == 0 ? snapshot : validSnapshot;
    if (validAt == 0 && locked) {
      // The snapshot may be from the end of a wait, so go back to the start. Timestamps and this
      // clock may disagree on when that was, and only what is later by both counts.
      long waited = seenMicros / 1_000 - begunMillis;
      long begun = Math.max(begunMillis, HlcTimestamp.millisOf(snapshot) - waited);
      validAt = Math.min(snapshot, HlcTimestamp.packMillis(begun + 1) - 1);
    } else if (validAt == 0) {
      validAt = snapshot;
    }
  }

  /// Returns whether a row of this version is newer.
  boolean isNewer(long version) {
    return version > validAt;
  }

  /// Returns whether rows of unknown versions, read at this snapshot, may be newer.
  boolean mayBeNewer(long snapshot) {
    return snapshot > validSnapshot;
  }

  void onNewerRow() {
    outdated = true;
  }

  /// @param hasSentResults if not, the next attempt has read the clock again
  void onRestart(boolean hasSentResults) {
    if (!hasSentResults) {
      boolean mayRepeat = usedByAnyAttempt && validAt != 0;
      onTransactionEnd();
      // With a time after its snapshot, it cannot fail for the same reason.
      outdated = mayRepeat;
    }
    inUse = false;
    reuseForbidden = false;
  }

  void onTransactionEnd() {
    validAt = 0;
    validSnapshot = 0;
    reuseForbidden = false;
    earliestMicros = 0;
    followed = 0;
    outdated = false;
    usedByAnyAttempt = false;
    inUse = false;
  }
}
