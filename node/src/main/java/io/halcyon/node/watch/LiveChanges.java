package io.halcyon.node.watch;

import io.halcyon.raftstorage.engine.change.Change;
import io.halcyon.raftstorage.engine.change.ChangePage;
import io.halcyon.rpc.memory.MessageMemoryPool;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Buffers a watch's recently applied changes until they are sent. If the watch's or the node's
/// limit is exceeded, the buffer is discarded, and the watch reads the changes from the store.
/// Thread-safe: this object's lock guards all state.
final class LiveChanges {
  /// A page ends with the timestamp in which it reaches this size.
  static final int PAGE_BYTES = 1 << 20;

  private static final int COUNT_MAX = 10_000;
  private static final int BYTES_MAX = 8 << 20;

  // A priority queue, because transactions are not applied in timestamp order.
  private final PriorityQueue<LiveChange> queue =
      new PriorityQueue<>(Comparator.comparing(live -> live.change, WatchedKeys.ORDER));

  private long bytes;

  // Every change above this timestamp is in the queue.
  private long from;

  synchronized void beginAbove(long timestamp) {
    from = Math.max(from, timestamp);
  }

  /// Returns the timestamp above which every change is buffered.
  synchronized long from() {
    return from;
  }

  /// Returns the buffered bytes.
  synchronized long bytes() {
    return bytes;
  }

  synchronized void add(LiveChange live) {
    long timestamp = live.change.timestamp();
    int size = LiveChange.size(live.change);
    if (queue.size() >= COUNT_MAX
        || bytes > BYTES_MAX
        || (bytes + size > MessageMemoryPool.SMALL_BYTES && live.pool.isExceeded())) {
      forgetUpTo(timestamp);
    } else if (timestamp > from) {
      queue.add(live);
      live.retain();
      bytes += size;
    }
  }

  /// Discards the buffer and accepts no more changes.
  void close() {
    forgetUpTo(Long.MAX_VALUE);
  }

  synchronized void forgetUpTo(long timestamp) {
    from = Math.max(from, timestamp);
    for (LiveChange dropped : queue) {
      from = Math.max(from, dropped.change.timestamp());
      dropped.release();
    }
    queue.clear();
    bytes = 0;
  }

  /// Removes and returns a page of the changes up to a timestamp; null if some were discarded
  /// meanwhile.
  ///
  /// @param since the earlier result of {@link #from}
  /// @param after changes at or below this timestamp have been sent
  synchronized @Nullable ChangePage take(long since, long after, long upTo) {
    if (from != since) {
      return null;
    }
    List<Change> taken = new ArrayList<>();
    long takenBytes = 0;
    long through = upTo;
    while (!queue.isEmpty() && queue.element().change.timestamp() <= through) {
      LiveChange live = queue.remove();
      live.release();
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
