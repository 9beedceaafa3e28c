package io.halcyon.simulation;

/// A simulated process. Killing it drops its scheduled events, and pausing it delays them.
final class SimulatedProcess {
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
