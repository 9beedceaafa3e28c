package io.halcyon.router.activity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.hlc.PhysicalClock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// A bounded log of the most recent events, each with its time. Thread-safe.
public final class RecentEvents<T> {
  private static final int CAPACITY = 50;

  /// @param millis wall-clock time
  public record TimedEvent<T>(long millis, T what) {}

  private final PhysicalClock clock;

  @GuardedBy("this")
  private final Deque<TimedEvent<T>> events = new ArrayDeque<>();

  public RecentEvents(PhysicalClock clock) {
    this.clock = clock;
  }

  public synchronized void add(T what) {
    events.addFirst(new TimedEvent<>(clock.millis(), what));
    if (events.size() > CAPACITY) {
      events.removeLast();
    }
  }

  public synchronized List<TimedEvent<T>> newestFirst() {
    return List.copyOf(events);
  }
}
