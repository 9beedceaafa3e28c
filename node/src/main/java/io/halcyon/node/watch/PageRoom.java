package io.halcyon.node.watch;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.raftstorage.engine.ChangePage;
import io.halcyon.rpc.room.Room;
import io.halcyon.rpc.room.Share;
import org.jspecify.annotations.Nullable;

/// The memory reservation for the page that one watch is sending. Watches with large pages queue
/// for the pool. Owned by the watch's send loop; any thread may call {@link #close}.
final class PageRoom {
  private final Share share;
  private final PhysicalClock clock;
  private volatile boolean waiting;

  PageRoom(Room room, PhysicalClock clock) {
    this.share = room.share();
    this.clock = clock;
  }

  /// Reserves memory for the next page, in place of the last.
  ///
  /// @param bytes the page's estimated size
  /// @param later if the reservation fails, called when the caller should retry
  boolean take(long bytes, Runnable later) {
    if (waiting) {
      return false;
    }
    share.reuse();
    if (bytes <= Room.SMALL_BYTES || share.take(bytes)) {
      return true;
    }
    Runnable again =
        () -> {
          waiting = false;
          later.run();
        };
    waiting = true;
    share.keep(0);
    share.await(bytes, clock.monotonicNanos() + Room.PATIENCE.toNanos(), again, again);
    return false;
  }

  /// Adjusts the reservation to a page's actual size.
  void read(@Nullable ChangePage page) {
    long bytes = page == null ? 0 : page.changes().stream().mapToLong(LiveChange::size).sum();
    share.reuse();
    if (bytes > Room.SMALL_BYTES) {
      share.add(bytes);
    }
    share.giveBack(0);
  }

  /// Records that the receiver has accepted a message.
  void sent() {
    share.moved();
  }

  /// Called when the send loop ends after sending its whole page.
  void idle() {
    if (!waiting) {
      share.moved();
      share.keep(0);
    }
  }

  /// Called when the send loop ends because the receiver accepts no more of its page.
  void stalled(Runnable evict) {
    share.stalled(evict);
  }

  void close() {
    share.close();
  }
}
