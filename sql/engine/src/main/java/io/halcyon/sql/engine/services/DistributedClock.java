package io.halcyon.sql.engine.services;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.sql.context.RecordedInputs;
import io.halcyon.sql.context.SessionClock;
import io.halcyon.sql.engine.lock.AdvisoryLocks;
import io.halcyon.sql.engine.sequence.SessionSequences;
import io.halcyon.sql.statement.CpuYield;
import io.halcyon.sql.text.scalar.Calendar;

/// The router's clock, with its readings recorded for a replay.
record DistributedClock(
    AttachedStatement statement,
    PhysicalClock clock,
    SessionSequences sequences,
    AdvisoryLocks locks)
    implements SessionClock {
  private static final long PAUSE_MILLIS_MAX = 50;

  @Override
  public long nowMicros() {
    return statement
        .inputs()
        .next(RecordedInputs.Source.CLOCK, () -> Calendar.ofUnixMillis(clock.wallMillis()));
  }

  @Override
  public long clockTimestamp() {
    sequences.order().beforeClockReading();
    return Calendar.ofUnixMillis(clock.wallMillis());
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
