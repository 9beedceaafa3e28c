package io.halcyon.node.watch;

import io.halcyon.core.hlc.PhysicalClock;
import io.halcyon.raftstorage.engine.ChangePage;
import io.halcyon.rpc.room.Room;
import io.halcyon.rpc.room.Share;
import org.jspecify.annotations.Nullable;

/// The room for the page that one watch is telling: watches of large changes take turns. Owned by
/// the watch's drive; {@link #close} by anyone.
final class PageRoom {
  private final Share share;
  private final PhysicalClock clock;
  private volatile boolean waiting;

  PageRoom(Room room, PhysicalClock clock) {
    this.share = room.share();
    this.clock = clock;
  }

  /// Takes room for the next page in place of the last.
  ///
  /// @param bytes about what it will have
  /// @param later if there is none, called when it is time to ask again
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

  /// Holds what a page has turned out to have.
  void read(@Nullable ChangePage page) {
    long bytes = page == null ? 0 : page.changes().stream().mapToLong(LiveChange::size).sum();
    share.reuse();
    if (bytes > Room.SMALL_BYTES) {
      share.add(bytes);
    }
    share.giveBack(0);
  }

  /// The receiver has taken a message.
  void sent() {
    share.moved();
  }

  /// A drive has ended, with all of its page told.
  void idle() {
    if (!waiting) {
      share.moved();
      share.keep(0);
    }
  }

  /// A drive has ended, because the receiver takes no more of its page.
  void stalled(Runnable evict) {
    share.stalled(evict);
  }

  void close() {
    share.close();
  }
}
