package io.halcyon.sql.context;

import io.halcyon.sql.error.SqlError;

/// The time of day, and waiting.
public interface SessionClock {
  /// Returns the time, in microseconds since 2000-01-01 UTC. A replay gets the same answer.
  long nowMicros();

  /// Like {@link #nowMicros}, for a reading that must not be older than any row that the
  /// transaction reads. A replay reads the clock again. Each reading of a session is later than the
  /// last.
  long clockTimestamp();

  /// Waits, unless the statement is cancelled.
  void sleep(double seconds);

  /// Refuses every call.
  SessionClock NONE =
      new SessionClock() {
        @Override
        public long nowMicros() {
          throw SqlError.unsupported("the time of day outside of a session");
        }

        @Override
        public long clockTimestamp() {
          throw SqlError.unsupported("the time of day outside of a session");
        }

        @Override
        public void sleep(double seconds) {
          throw SqlError.unsupported("sleeping outside of a session");
        }
      };
}
