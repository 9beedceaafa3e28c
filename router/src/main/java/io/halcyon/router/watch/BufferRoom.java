package io.halcyon.router.watch;

import io.halcyon.rpc.room.Room;
import io.halcyon.rpc.room.Share;
import java.time.Duration;

/// The room for the events that one watch buffers. Watches of large changes take turns: one that
/// finds no room drops its buffer, and begins anew from what it has told when it has some.
///
/// Owned by the watch's event loop.
final class BufferRoom {
  /// For so long a watch that is busy keeps what it has had: to begin anew costs its shards a walk.
  private static final Duration TURN = Duration.ofSeconds(1);

  /// A watch that begins anew gets so many times what it has lacked: it is behind by then.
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

  /// Takes room for a buffer that has grown, if there is some.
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

  /// Gives back what a buffer does not need, unless more is about to come and it is its turn.
  void drained(long bytes, boolean busy, long nowNanos) {
    if (held > bytes && (!busy || nowNanos - sinceNanos > TURN.toNanos())) {
      held = bytes > Room.SMALL_BYTES ? bytes : 0;
      share.keep(held);
    }
  }

  /// Says whether the client keeps it from going on.
  void stalled(boolean stalled, Runnable evict) {
    if (stalled) {
      share.stalled(evict);
    } else {
      share.moved();
    }
  }

  /// A buffer of so many bytes was dropped.
  void dropped(long bytes) {
    lacked = bytes;
    held = 0;
    share.moved();
    share.keep(0);
  }

  /// Waits for room after a buffer was dropped, unless it does already.
  ///
  /// @param granted called by any thread, to have {@link #granted} called
  /// @param refused called by any thread if that takes too long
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
