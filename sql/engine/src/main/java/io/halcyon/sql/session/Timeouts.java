package io.halcyon.sql.session;

/// A session's timers: timeouts, and the backoff between retries. Thread-safe.
public interface Timeouts {
  /// An instance without timeouts or backoff.
  Timeouts NEVER =
      new Timeouts() {
        @Override
        public Watch watch(long millis, Runnable onTimeout) {
          return () -> {};
        }

        @Override
        public void backOff(int attempt) {}
      };

  /// Runs a callback unless the result is closed in time.
  ///
  /// @param millis 0 for no timeout
  Watch watch(long millis, Runnable onTimeout);

  /// Waits before a retry, with growing backoff and jitter.
  ///
  /// @param attempt counted from 0
  void backOff(int attempt);

  /// A running timer; closing it cancels the callback.
  interface Watch extends AutoCloseable {
    @Override
    void close();
  }
}
