package io.halcyon.node.replica;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.ShardId;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Counts the writes that wait for a shard's log, and refuses those for which there is no room, or
/// no time: a write whose deadline passes while it is replicated has cost as much as any, and
/// leaves its client in doubt.
///
/// Only full entries ahead of a write count against its deadline, so the log is never left idle by
/// a refusal, whatever the last entries took. Thread-safe.
final class Backlog {
  private static final Duration RETRY_AFTER = Duration.ofMillis(20);

  /// An entry's time counts for this part of the mean.
  private static final int SMOOTHING = 4;

  private final ShardId shard;
  private final ReplicaConfig config;
  private final AtomicInteger ops = new AtomicInteger();
  private final AtomicInteger bytes = new AtomicInteger();
  private final AtomicLong entryNanos = new AtomicLong();

  Backlog(ShardId shard, ReplicaConfig config) {
    this.shard = shard;
    this.config = config;
  }

  /// Counts a write until it is {@link #taken}, or returns why it must not queue.
  ///
  /// @param nanosLeft reads how long somebody still waits for it
  @Nullable Failure admit(int size, LongSupplier nanosLeft) {
    int opsAhead = ops.getAndIncrement();
    int bytesAhead = bytes.getAndAdd(size);
    if (opsAhead >= config.queuedOpsMax() || bytesAhead + size > config.queuedBytesMax()) {
      return refuse(size, "too many writes queued");
    }
    long entriesAhead =
        Math.max(opsAhead / config.entryOpsMax(), bytesAhead / config.entryBytesMax());
    // Beside those, it waits for what is in flight and for its own entry.
    long waitNanos = (entriesAhead / config.entriesInFlightMax() + 2) * entryNanos.get();
    return entriesAhead > 0 && waitNanos > nanosLeft.getAsLong()
        ? refuse(size, "the write queue is too long to meet this write's deadline")
        : null;
  }

  /// Counts a write that queues whatever the bounds say.
  void admitAnyway(int size) {
    ops.incrementAndGet();
    bytes.addAndGet(size);
  }

  private Failure refuse(int size, String what) {
    taken(size);
    return new Failure.Overloaded("shard " + shard + " has " + what, RETRY_AFTER);
  }

  void taken(int size) {
    ops.decrementAndGet();
    bytes.addAndGet(-size);
  }

  /// An entry has taken so long from its proposal to its outcome.
  void replicated(long nanos) {
    entryNanos.accumulateAndGet(nanos, (mean, last) -> mean + (last - mean) / SMOOTHING);
  }

  int ops() {
    return ops.get();
  }

  int bytes() {
    return bytes.get();
  }
}
