package io.halcyon.router.activity;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/// Measures the lock wait time of one read, lock or commit. Shards report waits after the fact, and
/// overlapping waits on several shards count once. Times are monotonic nanoseconds. Thread-safe.
public final class LockWaitMeter {
  @GuardedBy("this")
  private LockKind kind = LockKind.ROW;

  @GuardedBy("this")
  private long nanos;

  @GuardedBy("this")
  private long countedUntil = Long.MIN_VALUE;

  @GuardedBy("this")
  private boolean waiting;

  @GuardedBy("this")
  private long since;

  /// Adds a completed wait.
  public synchronized void add(long from, long to) {
    long start = Math.max(countedUntil, waiting ? Math.min(since, from) : from);
    if (to > start) {
      nanos += to - start;
      countedUntil = to;
    }
  }

  /// Opens a wait that counts from `from` until {@link #end}.
  public synchronized void begin(LockKind what, long from) {
    since = waiting ? Math.min(since, from) : from;
    waiting = true;
    kind = what;
  }

  /// Ends the open wait, if any, at a time that may be in the past.
  public synchronized void end(long at) {
    if (waiting) {
      add(since, at);
      waiting = false;
    }
  }

  /// Returns the time waited so far.
  public synchronized long nanos(long now) {
    return nanos + (waiting ? Math.max(0, now - Math.max(since, countedUntil)) : 0);
  }

  synchronized boolean isWaiting() {
    return waiting;
  }

  /// Returns the kind of the latest wait.
  synchronized LockKind kind() {
    return kind;
  }
}
