package io.halcyon.node.watch;

import io.halcyon.raftstorage.engine.Change;
import io.halcyon.raftstorage.engine.ChangePage;
import io.halcyon.rpc.room.Room;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Changes that were applied lately and have yet to be told. Of too many, for this watch or for the
/// node, it forgets all: they are in the store, too. Thread-safe: this object's lock guards all.
final class LiveChanges {
  /// A page ends with the timestamp in which it reaches this size.
  static final int PAGE_BYTES = 1 << 20;

  private static final int COUNT_MAX = 10_000;
  private static final int BYTES_MAX = 8 << 20;

  // Transactions become visible in another order than they took place.
  private final PriorityQueue<LiveChange> queue =
      new PriorityQueue<>(Comparator.comparing(live -> live.change, WatchedKeys.ORDER));

  private long bytes;

  // Every change above it is in the queue.
  private long from;

  synchronized void beginAbove(long timestamp) {
    from = Math.max(from, timestamp);
  }

  /// Returns the timestamp above which every change is here.
  synchronized long from() {
    return from;
  }

  /// Returns how many bytes it keeps.
  synchronized long bytes() {
    return bytes;
  }

  synchronized void add(LiveChange live) {
    long timestamp = live.change.timestamp();
    int size = LiveChange.size(live.change);
    if (queue.size() >= COUNT_MAX
        || bytes > BYTES_MAX
        || (bytes + size > Room.SMALL_BYTES && live.total.isExceeded())) {
      forgetUpTo(timestamp);
    } else if (timestamp > from) {
      queue.add(live);
      live.kept();
      bytes += size;
    }
  }

  /// Keeps nothing any more.
  void close() {
    forgetUpTo(Long.MAX_VALUE);
  }

  synchronized void forgetUpTo(long timestamp) {
    from = Math.max(from, timestamp);
    for (LiveChange dropped : queue) {
      from = Math.max(from, dropped.change.timestamp());
      dropped.dropped();
    }
    queue.clear();
    bytes = 0;
  }

  /// Takes a page of the changes up to a timestamp; null if some have been forgotten meanwhile.
  ///
  /// @param since what {@link #from} was
  /// @param after what lies at or below it has been told
  synchronized @Nullable ChangePage take(long since, long after, long upTo) {
    if (from != since) {
      return null;
    }
    List<Change> taken = new ArrayList<>();
    long takenBytes = 0;
    long through = upTo;
    while (!queue.isEmpty() && queue.element().change.timestamp() <= through) {
      LiveChange live = queue.remove();
      live.dropped();
      int size = LiveChange.size(live.change);
      bytes -= size;
      if (live.change.timestamp() > after) {
        taken.add(live.change);
        takenBytes += size;
        through = takenBytes >= PAGE_BYTES ? live.change.timestamp() : through;
      }
    }
    return new ChangePage(taken, through);
  }
}
