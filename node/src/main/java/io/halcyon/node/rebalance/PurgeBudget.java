package io.halcyon.node.rebalance;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/// Limits a node's purges to a fifth of one thread's time. Waiting for the disk or for a processor
/// counts as work, so the purges slow down further when clients need either.
///
/// Used by one thread at a time.
final class PurgeBudget {
  private static final int IDLE_PER_WORK = 4;
  private static final long SLEEP_NANOS_MIN = Duration.ofMillis(10).toNanos();

  /// Closing a store waits for a sleep within its compaction.
  private static final long SLEEP_NANOS_MAX = Duration.ofMillis(200).toNanos();

  private final LongSupplier nanos;
  private final LongConsumer sleep;
  private long workingSinceNanos;
  private long owedNanos;

  PurgeBudget(LongSupplier nanos, LongConsumer sleep) {
    this.nanos = nanos;
    this.sleep = sleep;
  }

  /// Sleeps for what earlier work still owes, then runs `work`, which may call {@link #pause}.
  boolean spend(BooleanSupplier work) {
    while (owedNanos >= SLEEP_NANOS_MIN && !Thread.currentThread().isInterrupted()) {
      sleepOnce();
    }
    workingSinceNanos = nanos.getAsLong();
    try {
      return work.getAsBoolean();
    } finally {
      charge();
    }
  }

  /// Sleeps briefly if the work so far calls for it.
  void pause() {
    charge();
    if (owedNanos >= SLEEP_NANOS_MIN) {
      sleepOnce();
    }
  }

  private void charge() {
    long now = nanos.getAsLong();
    owedNanos += IDLE_PER_WORK * (now - workingSinceNanos);
    workingSinceNanos = now;
  }

  private void sleepOnce() {
    long planned = Math.min(owedNanos, SLEEP_NANOS_MAX);
    sleep.accept(planned);
    owedNanos -= planned;
    workingSinceNanos = nanos.getAsLong();
  }
}
