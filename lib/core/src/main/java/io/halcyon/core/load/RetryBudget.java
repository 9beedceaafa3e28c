package io.halcyon.core.load;

/// A token bucket that keeps retries in proportion to successes. A retry takes a token. Five
/// successes add one, and so does every 10 ms, so that work resumes after an outage.
///
/// A retry without a token is delayed until its token is due, rather than failed: its caller's
/// deadline decides when to give up. The delay has a bound, which also bounds the debt.
///
/// Times are nanoseconds of one monotonic clock. Thread-safe; a success takes no lock while the
/// bucket is full.
public final class RetryBudget {
  /// The retries that a full bucket allows at once.
  public static final int BURST = 200;

  // The balance is kept as the time in which it would accrue.
  private static final long TOKEN_NANOS = 10_000_000;
  private static final long SUCCESS_NANOS = TOKEN_NANOS / 5;
  private static final long FULL_NANOS = BURST * TOKEN_NANOS;
  private static final long DELAY_NANOS_MAX = 500_000_000;

  private volatile long balanceNanos = FULL_NANOS;
  private long refilledNanos;

  /// Records a request that has succeeded.
  public void onSuccess() {
    if (balanceNanos < FULL_NANOS) {
      synchronized (this) {
        balanceNanos = Math.min(FULL_NANOS, balanceNanos + SUCCESS_NANOS);
      }
    }
  }

  /// Takes a token, and returns how long the retry must wait for it; 0 if one was left.
  public synchronized long acquire(long nowNanos) {
    long accrued = Math.max(0, Math.min(nowNanos - refilledNanos, FULL_NANOS + DELAY_NANOS_MAX));
    refilledNanos = nowNanos;
    long balance = Math.min(FULL_NANOS, balanceNanos + accrued) - TOKEN_NANOS;
    balanceNanos = Math.max(-DELAY_NANOS_MAX, balance);
    return Math.max(0, -balanceNanos);
  }
}
