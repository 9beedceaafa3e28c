package io.halcyon.verify.workload;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.verify.database.Session;
import java.util.random.RandomGenerator;

/// One sequential client of a workload. Owned by the thread that runs it.
public final class Client {
  private final Session session;
  private final RandomGenerator random;
  private final PhysicalClock clock;
  private final long stride;
  private long process;

  /// @param random a seeded generator for this client alone
  /// @param clock the clock that all clients of a run share
  /// @param process its initial process number
  /// @param stride the number of clients, by which the process number increases when it changes
  public Client(
      Session session, RandomGenerator random, PhysicalClock clock, long process, long stride) {
    this.session = session;
    this.random = random;
    this.clock = clock;
    this.process = process;
    this.stride = stride;
  }

  Session session() {
    return session;
  }

  RandomGenerator random() {
    return random;
  }

  /// Returns true with a probability of `percent` in a hundred.
  boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  /// Returns a number below `bound`, small ones more often: hot keys.
  int hot(int bound) {
    int first = random.nextInt(bound);
    return Math.min(first, random.nextInt(bound));
  }

  long process() {
    return process;
  }

  long nowNanos() {
    return clock.monotonicNanos();
  }

  /// Continues under a new process number. An ambiguous operation may still be in flight, and a
  /// process runs only one operation at a time.
  public void becomeAnotherProcess() {
    process += stride;
  }
}
