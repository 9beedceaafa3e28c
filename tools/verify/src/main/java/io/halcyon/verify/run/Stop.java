package io.halcyon.verify.run;

import java.time.Duration;

/// Signals the end of a run.
public interface Stop {
  boolean isNow();

  /// Waits for the run to end.
  ///
  /// @return whether the run has ended
  boolean await(Duration atMost) throws InterruptedException;
}
