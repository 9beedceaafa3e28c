package io.halcyon.node.replica.write;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.memory.MemoryPool;
import io.halcyon.node.replica.ReplicaConfig;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Applies backpressure to a shard's write queue. It counts the queued writes, and rejects a write
/// if the queue is full or too long for the write's deadline. A write that times out during
/// replication costs as much as any other, and leaves its client with an ambiguous result.
///
/// Only full entries ahead of a write count against its deadline, so a rejection never leaves the
/// log idle, however slow the last entries were. Thread-safe.
public final class Backlog {
  private static final Duration RETRY_AFTER = Duration.ofMillis(20);

  /// The latest entry's latency has the weight 1/SMOOTHING in the moving average.
  private static final int SMOOTHING = 4;

  /// A shorter queue accepts a write even if other shards have used up the node's limit.
  private static final int GUARANTEED_BYTES = 64 << 10;

  private final ShardId shard;
  private final ReplicaConfig config;
  private final AtomicInteger ops = new AtomicInteger();
  private final MemoryPool node;
  private final MemoryPool memory;
  private final AtomicLong entryNanos = new AtomicLong();

  /// @param node counts the queues of all shards of the node
  public Backlog(ShardId shard, ReplicaConfig config, MemoryPool node) {
    this.shard = shard;
    this.config = config;
    this.node = node;
    this.memory = node.newSubpool(config.queuedBytesMax());
  }

  /// Counts a write until {@link #release} is called, or returns why it must not be queued.
  ///
  /// @param nanosLeft supplies the time until the write's deadline
  @Nullable Failure admit(int size, LongSupplier nanosLeft) {
    int opsAhead = ops.getAndIncrement();
    long bytesAhead = memory.forceReserve(size) - size;
    if (opsAhead >= config.queuedOpsMax() || bytesAhead + size > memory.bytesMax()) {
      return refuse(size, "too many writes queued");
    }
    if (bytesAhead >= GUARANTEED_BYTES && node.isExceeded()) {
      return refuse(size, "too many writes queued, with the other shards of its node");
    }
    long entriesAhead =
        Math.max(opsAhead / config.entryOpsMax(), bytesAhead / config.entryBytesMax());
    // The write also waits for the entries in flight and for its own entry.
    long waitNanos = (entriesAhead / config.entriesInFlightMax() + 2) * entryNanos.get();
    return entriesAhead > 0 && waitNanos > nanosLeft.getAsLong()
        ? refuse(size, "the write queue is too long to meet this write's deadline")
        : null;
  }

  /// Counts a write that is queued regardless of the limits.
  void admitUnconditionally(int size) {
    ops.incrementAndGet();
    memory.forceReserve(size);
  }

  private Failure refuse(int size, String what) {
    release(size);
    return new Failure.Overloaded("shard " + shard + " has " + what, RETRY_AFTER);
  }

  void release(int size) {
    ops.decrementAndGet();
    memory.release(size);
  }

  /// Records an entry's latency from its proposal to its outcome.
  void recordLatency(long nanos) {
    entryNanos.accumulateAndGet(nanos, (mean, last) -> mean + (last - mean) / SMOOTHING);
  }

  public int ops() {
    return ops.get();
  }

  int bytes() {
    return (int) memory.bytes();
  }
}
