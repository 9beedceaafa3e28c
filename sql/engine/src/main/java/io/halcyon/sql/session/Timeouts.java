package io.halcyon.sql.session;

/// What a session needs of time. Thread-safe.
public interface Timeouts {
  /// For a session whose time nobody watches.
  Timeouts NEVER =
      new Timeouts() {
        @Override
        public Watch watch(long millis, Runnable late) {
          return () -> {};
        }

        @Override
        public void pause(int attempt) {}
      };

  /// Calls something unless it is closed in time.
  ///
  /// @param millis 0 for never
  Watch watch(long millis, Runnable late);

  /// Waits before a statement is run again: longer each time, and never the same.
  ///
  /// @param attempt counted from 0
  void pause(int attempt);

  /// What is to end in time.
  interface Watch extends AutoCloseable {
    @Override
    void close();
  }
}
