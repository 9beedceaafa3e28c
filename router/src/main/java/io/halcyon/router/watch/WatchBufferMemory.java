package io.halcyon.router.watch;

import io.halcyon.core.tenant.Tenant;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.memory.MessageReservation;
import java.time.Duration;

/// The memory reservation for one watch's event buffer. Watches of large changes share the pool in
/// time slices. A watch that gets no memory drops its buffer, and restarts from its last emitted
/// position once it has memory.
///
/// Owned by the watch's event loop.
final class WatchBufferMemory {
  /// How long a busy watch keeps its reservation. A restart costs its shards a scan.
  private static final Duration TIME_SLICE = Duration.ofSeconds(1);

  /// A restarting watch reserves this many times the size that it failed to get, because it has
  /// fallen behind.
  private static final int RESTART_FACTOR = 4;

  private final MessageReservation reservation;
  private final long bufferBytesMax;
  private long reservedBytes;
  private long sinceNanos;
  private long droppedBytes;
  private boolean waiting;

  WatchBufferMemory(MessageMemoryPool pool, Tenant tenant, long bufferBytesMax) {
    this.reservation = pool.newReservation(tenant);
    this.bufferBytesMax = bufferBytesMax;
  }

  /// Tries to grow the reservation to the buffer's size.
  boolean tryReserve(long bytes, long nowNanos) {
    if (bytes <= Math.max(reservedBytes, MessageMemoryPool.SMALL_BYTES)) {
      return true;
    }
    if (!reservation.tryReserve(bytes - reservedBytes)) {
      return false;
    }
    sinceNanos = reservedBytes == 0 ? nowNanos : sinceNanos;
    reservedBytes = bytes;
    return true;
  }

  /// Releases the memory that the buffer no longer needs, unless the watch is busy and its time
  /// slice has not ended.
  void shrink(long bytes, boolean busy, long nowNanos) {
    if (reservedBytes > bytes && (!busy || nowNanos - sinceNanos > TIME_SLICE.toNanos())) {
      reservedBytes = bytes > MessageMemoryPool.SMALL_BYTES ? bytes : 0;
      reservation.shrinkTo(reservedBytes);
    }
  }

  /// Records whether the client is stalling the watch.
  void setStalled(boolean stalled, Runnable evict) {
    if (stalled) {
      reservation.markStalled(evict);
    } else {
      reservation.markProgress();
    }
  }

  /// Records that a buffer of this size was dropped, and releases the reservation.
  void onBufferDropped(long bytes) {
    droppedBytes = bytes;
    reservedBytes = 0;
    reservation.markProgress();
    reservation.shrinkTo(0);
  }

  /// Waits for memory after the buffer was dropped, unless it is already waiting.
  ///
  /// @param granted called on any thread; must arrange a call of {@link #onGranted}
  /// @param refused called on any thread on timeout
  void await(long nowNanos, Runnable granted, Runnable refused) {
    if (!waiting) {
      waiting = true;
      reservation.reserveAsync(
          restartBytes(), nowNanos + MessageMemoryPool.DEFAULT_TIMEOUT.toNanos(), granted, refused);
    }
  }

  /// Records that the wait has timed out. The next one asks for no more than a new watch would.
  void onRefused() {
    waiting = false;
    droppedBytes = 0;
  }

  void onGranted(long nowNanos) {
    waiting = false;
    reservedBytes = restartBytes();
    sinceNanos = nowNanos;
  }

  private long restartBytes() {
    return Math.min(RESTART_FACTOR * droppedBytes, bufferBytesMax);
  }

  void close() {
    reservation.close();
  }
}
