package io.halcyon.router.activity;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.hlc.PhysicalClock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// A bounded log of the most recent events, each with its time. Thread-safe.
public final class Recent<T> {
  private static final int KEPT = 50;

  /// @param millis wall-clock time
  public record Dated<T>(long millis, T what) {}

  private final PhysicalClock clock;

  @GuardedBy("this")
  private final Deque<Dated<T>> kept = new ArrayDeque<>();

  public Recent(PhysicalClock clock) {
    this.clock = clock;
  }

  public synchronized void add(T what) {
    kept.addFirst(new Dated<>(clock.millis(), what));
    if (kept.size() > KEPT) {
      kept.removeLast();
    }
  }

  public synchronized List<Dated<T>> newestFirst() {
    return List.copyOf(kept);
  }
}
