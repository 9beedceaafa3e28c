package io.halcyon.cluster.interleaving;

import java.util.ArrayList;
import java.util.List;

/// The events of a run. Owned by the thread whose turn it is.
final class Trace {
  private final Scheduler scheduler;
  private final List<String> lines = new ArrayList<>();

  Trace(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  void add(String event) {
    if (scheduler.isInControl()) {
      lines.add(scheduler.nowNanos() / 1_000 + " us: " + event);
    }
  }

  /// Returns the number of events, which orders them even if no time passes.
  long position() {
    return lines.size();
  }

  List<String> lines() {
    return List.copyOf(lines);
  }
}
