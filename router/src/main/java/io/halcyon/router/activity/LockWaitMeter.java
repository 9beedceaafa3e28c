package io.halcyon.router.activity;

import com.google.errorprone.annotations.concurrent.GuardedBy;

/// The lock waits within one read, lock or commit. Shards report them afterwards, and waits on
/// several shards at once count once. Times are monotonic nanoseconds. Thread-safe.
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

  /// Counts a wait that is over.
  public synchronized void add(long from, long to) {
    long start = Math.max(countedUntil, waiting ? Math.min(since, from) : from);
    if (to > start) {
      nanos += to - start;
      countedUntil = to;
    }
  }

  /// Counts all time from a moment on, until {@link #end}.
  public synchronized void begin(LockKind what, long from) {
    since = waiting ? Math.min(since, from) : from;
    waiting = true;
    kind = what;
  }

  /// Ends the open wait, if there is one, at a moment that may have passed.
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
