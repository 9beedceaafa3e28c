package io.halcyon.node.replica.state;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Runs a shard's evaluation serially, and never occupies a thread for long. One such execution is
/// a *run*.
///
/// A run may *borrow* the thread that triggered it ({@link EvaluationExecutors}): an event loop,
/// the timer or the apply thread. Lease renewals depend on all three, so a node whose runs held
/// them would be declared down. After a time slice, a run therefore yields and continues at the end
/// of the pool's queue. It also yields on the pool, where the system shard may be waiting.
///
/// {@link #schedule} and {@link #runInline} may be called by any thread and never wait. The other
/// methods are for the run itself.
public final class ShardExecutor {
  /// Far shorter than a lease, and far longer than an ordinary run.
  static final long SLICE_NANOS = 10_000_000;

  private final EvaluationExecutors executors;
  private final LongSupplier nowNanos;
  private final BooleanSupplier step;
  private final AtomicInteger wakeups = new AtomicInteger();
  private boolean borrowed;
  private long endNanos;

  /// @param step does some of the pending work, and returns whether there may be more; must not
  ///   throw
  public ShardExecutor(EvaluationExecutors executors, LongSupplier nowNanos, BooleanSupplier step) {
    this.executors = executors;
    this.nowNanos = nowNanos;
    this.step = step;
  }

  /// Ensures that a step starts after this call, on another thread.
  public void schedule() {
    if (wakeups.getAndIncrement() == 0) {
      submitToPool();
    }
  }

  /// Like {@link #schedule}, but runs on the calling thread unless a run is in progress. The caller
  /// must hold no lock.
  public void runInline() {
    if (wakeups.getAndIncrement() == 0) {
      executors.caller().execute(() -> run(true));
    }
  }

  /// Returns whether the step should return soon. Another step follows if it reports more work.
  public boolean isSliceOver() {
    return nowNanos.getAsLong() - endNanos >= 0;
  }

  /// Returns whether work that can exceed a time slice may start, which is true only on the pool.
  /// Otherwise ends the slice, so that the run continues on the pool.
  public boolean ensureOnPool() {
    if (borrowed) {
      endNanos = nowNanos.getAsLong();
    }
    return !borrowed;
  }

  private void submitToPool() {
    executors.pool().execute(() -> run(false));
  }

  private void run(boolean onBorrowed) {
    borrowed = onBorrowed;
    endNanos = nowNanos.getAsLong() + SLICE_NANOS;
    do {
      int seen = wakeups.get();
      if (!step.getAsBoolean() && wakeups.compareAndSet(seen, 0)) {
        return;
      }
    } while (!isSliceOver());
    submitToPool();
  }
}
