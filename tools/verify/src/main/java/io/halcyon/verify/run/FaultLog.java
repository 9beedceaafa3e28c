package io.halcyon.verify.run;

import io.halcyon.checker.report.Fault;
import io.halcyon.core.hlc.PhysicalClock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The faults of a run, timed by the run's clock. Thread-safe; the lock is this object.
public final class FaultLog {
  private final PhysicalClock clock;
  private final Consumer<String> listener;
  private final List<Fault> healed = new ArrayList<>();
  private final Map<Long, Fault> open = new LinkedHashMap<>();
  private long begun;

  /// @param listener receives a message for the start and the end of each fault
  public FaultLog(PhysicalClock clock, Consumer<String> listener) {
    this.clock = clock;
    this.listener = listener;
  }

  /// Returns the monotonic reading of the run's clock, by which faults and histories are timed.
  public long nowNanos() {
    return clock.monotonicNanos();
  }

  /// Reports an event that is not a fault.
  public void report(String what) {
    listener.accept(what);
  }

  /// Records that a fault is about to begin.
  ///
  /// @return the id to pass to {@link #healed}
  public synchronized long begin(String name) {
    open.put(++begun, new Fault(name, clock.monotonicNanos(), Long.MAX_VALUE));
    listener.accept(name);
    return begun;
  }

  /// Records that a fault has been healed.
  ///
  /// @return the fault with its start and end times
  public synchronized Fault healed(long fault) {
    Fault over = open.remove(fault);
    if (over == null) {
      throw new IllegalArgumentException("fault " + fault + " is not open");
    }
    Fault whole = new Fault(over.name(), over.fromNanos(), clock.monotonicNanos());
    healed.add(whole);
    listener.accept("healed: " + over.name());
    return whole;
  }

  /// Returns the faults that were not healed yet.
  synchronized List<String> open() {
    return open.values().stream().map(Fault::name).toList();
  }

  /// Returns all faults, ordered by their end times.
  public synchronized List<Fault> faults() {
    List<Fault> all = new ArrayList<>(healed);
    all.addAll(open.values());
    return all;
  }
}
