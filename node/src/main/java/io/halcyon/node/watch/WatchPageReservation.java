package io.halcyon.node.watch;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.raftstorage.engine.change.ChangePage;
import io.halcyon.rpc.memory.MessageMemoryPool;
import io.halcyon.rpc.memory.MessageReservation;
import org.jspecify.annotations.Nullable;

/// The memory reservation for the page that one watch is sending. Watches with large pages queue
/// for the pool. Owned by the watch's send loop; any thread may call {@link #close}.
final class WatchPageReservation {
  private final MessageReservation reservation;
  private final PhysicalClock clock;
  private volatile boolean waiting;

  WatchPageReservation(MessageMemoryPool pool, PhysicalClock clock) {
    this.reservation = pool.newReservation();
    this.clock = clock;
  }

  /// Reserves memory for the next page, in place of the last.
  ///
  /// @param bytes the page's estimated size
  /// @param later if the reservation fails, called when the caller should retry
  boolean reserve(long bytes, Runnable later) {
    if (waiting) {
      return false;
    }
    reservation.markUnused();
    if (bytes <= MessageMemoryPool.SMALL_BYTES || reservation.tryReserve(bytes)) {
      return true;
    }
    Runnable again =
        () -> {
          waiting = false;
          later.run();
        };
    waiting = true;
    reservation.shrinkTo(0);
    reservation.reserveAsync(
        bytes, clock.monotonicNanos() + MessageMemoryPool.DEFAULT_TIMEOUT.toNanos(), again, again);
    return false;
  }

  /// Adjusts the reservation to a page's actual size.
  void adjustTo(@Nullable ChangePage page) {
    long bytes = page == null ? 0 : page.changes().stream().mapToLong(LiveChange::size).sum();
    reservation.markUnused();
    if (bytes > MessageMemoryPool.SMALL_BYTES) {
      reservation.forceReserve(bytes);
    }
    reservation.release(0);
  }

  /// Records that the receiver has accepted a message.
  void onSent() {
    reservation.markProgress();
  }

  /// Called when the send loop ends after sending its whole page.
  void onIdle() {
    if (!waiting) {
      reservation.markProgress();
      reservation.shrinkTo(0);
    }
  }

  /// Called when the send loop ends because the receiver accepts no more of its page.
  void onStalled(Runnable evict) {
    reservation.markStalled(evict);
  }

  void close() {
    reservation.close();
  }
}
