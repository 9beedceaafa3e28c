package io.halcyon.testkit.simulation;

/// A simulated process. Killing it drops its scheduled events, and pausing it delays them.
final class Strand {
  private boolean alive = true;
  private long pausedUntilNanos;

  boolean alive() {
    return alive;
  }

  void kill() {
    alive = false;
  }

  long pausedUntil() {
    return pausedUntilNanos;
  }

  void pauseUntil(long nanos) {
    pausedUntilNanos = Math.max(pausedUntilNanos, nanos);
  }
}
