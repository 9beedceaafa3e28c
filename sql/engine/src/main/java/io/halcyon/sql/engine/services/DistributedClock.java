package io.halcyon.sql.engine.services;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.context.RecordedInputs;
import io.halcyon.sql.context.SessionClock;
import io.halcyon.sql.engine.lock.AdvisoryLocks;
import io.halcyon.sql.engine.sequence.SessionSequences;
import io.halcyon.sql.statement.CpuYield;
import io.halcyon.sql.text.scalar.Calendar;

/// The router's clock, with its readings recorded for a replay. Owned by the session's thread.
final class DistributedClock implements SessionClock {
  private static final long PAUSE_MILLIS_MAX = 50;

  /// Reading a clock this often takes over a microsecond.
  private static final int READINGS_MAX = 200;

  /// A clock that is set back further is followed, because it was wrong before.
  private static final long SETBACK_MICROS_MAX = Calendar.MICROS_PER_SECOND;

  private final AttachedStatement statement;
  private final PhysicalClock clock;
  private final SessionSequences sequences;
  private final AdvisoryLocks locks;
  // The last result of `clockTimestamp`, since 1970.
  private long lastMicros;

  DistributedClock(
      AttachedStatement statement,
      PhysicalClock clock,
      SessionSequences sequences,
      AdvisoryLocks locks) {
    this.statement = statement;
    this.clock = clock;
    this.sequences = sequences;
    this.locks = locks;
  }

  @Override
  public long nowMicros() {
    return statement
        .inputs()
        .next(RecordedInputs.Source.CLOCK, () -> Calendar.ofUnixMicros(clock.wallMicros()));
  }

  @Override
  public long clockTimestamp() {
    sequences.order().beforeClockReading();
    long now = clock.wallMicros();
    // Counting up instead would run ahead of the clock, and so of the next transaction's time.
    for (int i = 0; now == lastMicros && i < READINGS_MAX; i++) {
      now = clock.wallMicros();
    }
    lastMicros = now > lastMicros || lastMicros - now > SETBACK_MICROS_MAX ? now : lastMicros + 1;
    return Calendar.ofUnixMicros(lastMicros);
  }

  @Override
  public void sleep(double seconds) {
    statement.flushInserts();
    // A replay need not wait again.
    var _ =
        statement
            .inputs()
            .next(
                RecordedInputs.Source.SLEEP,
                () -> {
                  pause(seconds);
                  return 0;
                });
  }

  private void pause(double seconds) {
    long begun = clock.monotonicNanos();
    while (clock.monotonicNanos() - begun < seconds * 1e9) {
      statement.requireNotCancelled();
      CpuYield.beforeWait();
      locks.pause(1 + (long) Math.min(PAUSE_MILLIS_MAX, seconds * 1_000));
    }
  }
}
