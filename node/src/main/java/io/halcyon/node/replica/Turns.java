package io.halcyon.node.replica;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Runs a shard's evaluation serially, and never occupies a thread for long. One such execution is
/// a *run*.
///
/// A run may *borrow* the thread that triggered it ({@link Evaluation}): an event loop, the timer
/// or the apply thread. Lease renewals depend on all three, so a node whose runs held them would be
/// declared down. After a time slice, a run therefore yields and continues at the end of the pool's
/// queue. It also yields on the pool, where the system shard may be waiting.
///
/// {@link #kick} and {@link #kickHere} may be called by any thread and never wait. The other
/// methods are for the run itself.
final class Turns {
  /// Far shorter than a lease, and far longer than an ordinary run.
  static final long SLICE_NANOS = 10_000_000;

  private final Evaluation evaluation;
  private final LongSupplier nowNanos;
  private final BooleanSupplier step;
  private final AtomicInteger kicks = new AtomicInteger();
  private boolean borrowed;
  private long endNanos;

  /// @param step does some of the pending work, and returns whether there may be more; must not
  ///   throw
  Turns(Evaluation evaluation, LongSupplier nowNanos, BooleanSupplier step) {
    this.evaluation = evaluation;
    this.nowNanos = nowNanos;
    this.step = step;
  }

  /// Ensures that a step starts after this call, on another thread.
  void kick() {
    if (kicks.getAndIncrement() == 0) {
      onPool();
    }
  }

  /// Like {@link #kick}, but runs on the calling thread unless a run is in progress. The caller
  /// must hold no lock.
  void kickHere() {
    if (kicks.getAndIncrement() == 0) {
      evaluation.caller().execute(() -> run(true));
    }
  }

  /// Returns whether the step should return soon. Another step follows if it reports more work.
  boolean sliceIsOver() {
    return nowNanos.getAsLong() - endNanos >= 0;
  }

  /// Returns whether work that can exceed a time slice may start, which is true only on the pool.
  /// Otherwise ends the slice, so that the run continues on the pool.
  boolean mayTakeLong() {
    if (borrowed) {
      endNanos = nowNanos.getAsLong();
    }
    return !borrowed;
  }

  private void onPool() {
    evaluation.pool().execute(() -> run(false));
  }

  private void run(boolean onBorrowed) {
    borrowed = onBorrowed;
    endNanos = nowNanos.getAsLong() + SLICE_NANOS;
    do {
      int seen = kicks.get();
      if (!step.getAsBoolean() && kicks.compareAndSet(seen, 0)) {
        return;
      }
    } while (!sliceIsOver());
    onPool();
  }
}
