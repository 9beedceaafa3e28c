package io.halcyon.node.replica;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Runs a shard's evaluation on one thread at a time, and on none for long.
///
/// A turn may *borrow* the thread that brought its work ({@link Evaluation}): an event loop, the
/// timer, the one that applies. Leases are renewed by way of all three, so a node whose turns kept
/// them would be declared down. After a slice of time a turn therefore goes on at the end of the
/// pool's queue, also from the pool, where the system shard may be waiting.
///
/// {@link #kick} and {@link #kickHere} are for any thread and never wait; the rest is for the turn.
final class Turns {
  /// Far below a lease, and far above what ordinary turns take.
  static final long SLICE_NANOS = 10_000_000;

  private final Evaluation evaluation;
  private final LongSupplier nowNanos;
  private final BooleanSupplier step;
  private final AtomicInteger kicks = new AtomicInteger();
  private boolean borrowed;
  private long endNanos;

  /// @param step does some of what there is to do, and returns whether there may be more; throws
  ///   nothing
  Turns(Evaluation evaluation, LongSupplier nowNanos, BooleanSupplier step) {
    this.evaluation = evaluation;
    this.nowNanos = nowNanos;
    this.step = step;
  }

  /// Sees to it that a step begins after this call, on another thread.
  void kick() {
    if (kicks.getAndIncrement() == 0) {
      onPool();
    }
  }

  /// The same on the calling thread, which holds no lock, unless a turn is under way.
  void kickHere() {
    if (kicks.getAndIncrement() == 0) {
      evaluation.caller().execute(() -> run(true));
    }
  }

  /// Returns whether the step should end soon; it is followed by another if it says so.
  boolean sliceIsOver() {
    return nowNanos.getAsLong() - endNanos >= 0;
  }

  /// Returns whether something may be begun that can take longer than a slice. If not, the slice is
  /// over, and in the next one it may.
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
