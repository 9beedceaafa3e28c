package io.halcyon.router.watch;

import io.halcyon.rpc.room.Room;
import io.halcyon.rpc.room.Share;
import java.time.Duration;

/// The memory reservation for one watch's event buffer. Watches of large changes share the pool in
/// time slices. A watch that gets no memory drops its buffer, and restarts from its last emitted
/// position once it has memory.
///
/// Owned by the watch's event loop.
final class BufferRoom {
  /// How long a busy watch keeps its reservation. A restart costs its shards a scan.
  private static final Duration TURN = Duration.ofSeconds(1);

  /// A restarting watch reserves this many times the size that it failed to get, because it has
  /// fallen behind.
  private static final int AHEAD = 4;

  private final Share share;
  private final long bufferBytesMax;
  private long held;
  private long sinceNanos;
  private long lacked;
  private boolean waiting;

  BufferRoom(Room room, long bufferBytesMax) {
    this.share = room.share();
    this.bufferBytesMax = bufferBytesMax;
  }

  /// Tries to grow the reservation to the buffer's size.
  boolean holds(long bytes, long nowNanos) {
    if (bytes <= Math.max(held, Room.SMALL_BYTES)) {
      return true;
    }
    if (!share.take(bytes - held)) {
      return false;
    }
    sinceNanos = held == 0 ? nowNanos : sinceNanos;
    held = bytes;
    return true;
  }

  /// Releases the memory that the buffer no longer needs, unless the watch is busy and its time
  /// slice has not ended.
  void drained(long bytes, boolean busy, long nowNanos) {
    if (held > bytes && (!busy || nowNanos - sinceNanos > TURN.toNanos())) {
      held = bytes > Room.SMALL_BYTES ? bytes : 0;
      share.keep(held);
    }
  }

  /// Records whether the client is stalling the watch.
  void stalled(boolean stalled, Runnable evict) {
    if (stalled) {
      share.stalled(evict);
    } else {
      share.moved();
    }
  }

  /// Records that a buffer of this size was dropped, and releases the reservation.
  void dropped(long bytes) {
    lacked = bytes;
    held = 0;
    share.moved();
    share.keep(0);
  }

  /// Waits for memory after the buffer was dropped, unless it is already waiting.
  ///
  /// @param granted called on any thread; must arrange a call of {@link #granted}
  /// @param refused called on any thread on timeout
  void await(long nowNanos, Runnable granted, Runnable refused) {
    if (!waiting) {
      waiting = true;
      share.await(wanted(), nowNanos + Room.PATIENCE.toNanos(), granted, refused);
    }
  }

  void granted(long nowNanos) {
    waiting = false;
    held = wanted();
    sinceNanos = nowNanos;
  }

  private long wanted() {
    return Math.min(AHEAD * lacked, bufferBytesMax);
  }

  void close() {
    share.close();
  }
}
