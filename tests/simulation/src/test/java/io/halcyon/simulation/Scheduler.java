package io.halcyon.simulation;

import java.util.PriorityQueue;
import java.util.random.RandomGenerator;

/// Runs events in virtual time, ordered by time and then by creation.
///
/// All randomness of a run comes from this scheduler's generator, so the seed determines the whole
/// run.
final class Scheduler {
  static final long MILLI = 1_000_000L;

  private record Event(long timeNanos, long number, SimulatedProcess process, Runnable action)
      implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      int byTime = Long.compare(timeNanos, other.timeNanos);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }
  }

  private final PriorityQueue<Event> queue = new PriorityQueue<>();
  private final RandomGenerator random;
  private final int timeScale;
  private long nowNanos;
  private long created;
  private long executed;

  Scheduler(RandomGenerator random) {
    this(random, 1);
  }

  /// @param timeScale the factor by which [#nanos] and [#between] stretch durations
  Scheduler(RandomGenerator random, int timeScale) {
    this.random = random;
    this.timeScale = timeScale;
  }

  long now() {
    return nowNanos;
  }

  long executed() {
    return executed;
  }

  RandomGenerator random() {
    return random;
  }

  boolean chance(double probability) {
    return random.nextDouble() < probability;
  }

  /// Returns a duration in nanoseconds, stretched by the time scale.
  long nanos(long millis) {
    return millis * timeScale * MILLI;
  }

  /// Returns a random duration between the two bounds, in nanoseconds, stretched by the time scale.
  long between(long leastMillis, long mostMillis) {
    return random.nextLong(nanos(leastMillis), nanos(mostMillis) + 1);
  }

  /// Schedules `action`. It is dropped if its process has been killed by then, and delayed while
  /// the process is paused.
  void after(long delayNanos, SimulatedProcess process, Runnable action) {
    queue.add(new Event(nowNanos + delayNanos, created++, process, action));
  }

  /// Runs the next event.
  ///
  /// @return false if no event is due by `untilNanos`
  boolean step(long untilNanos) {
    while (true) {
      Event next = queue.peek();
      if (next == null || next.timeNanos > untilNanos) {
        nowNanos = Math.max(nowNanos, untilNanos);
        return false;
      }
      queue.remove();
      nowNanos = Math.max(nowNanos, next.timeNanos);
      SimulatedProcess process = next.process;
      if (!process.alive()) {
        continue;
      }
      if (process.pausedUntil() > nowNanos) {
        queue.add(new Event(process.pausedUntil(), next.number, process, next.action));
        continue;
      }
      executed++;
      next.action.run();
      return true;
    }
  }
}
