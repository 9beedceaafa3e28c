package io.halcyon.verify.run;

import java.time.Duration;
import java.util.List;

/// Receives the events and progress of a run, from several threads.
public interface Watcher {
  /// Ignores all events.
  Watcher NONE =
      new Watcher() {
        @Override
        public void onEvent(Duration at, String what) {}

        @Override
        public void progress(Duration at, long succeeded, long ambiguous, List<String> faults) {}
      };

  /// Reports an event.
  ///
  /// @param at the time since the run began
  void onEvent(Duration at, String what);

  /// Called about once a second.
  ///
  /// @param faults the faults that are not healed yet
  void progress(Duration at, long succeeded, long ambiguous, List<String> faults);
}
