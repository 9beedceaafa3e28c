package io.halcyon.node.watch;

import io.halcyon.raftstorage.engine.ShardStore;
import io.halcyon.raftstorage.engine.change.ChangePage;
import io.halcyon.raftstorage.engine.change.ChangeSlice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/// Reads, in key order, the changes of one timestamp that exceed a page. Owned by the watch's send
/// loop.
final class LargeCommit {
  private static final int SLICE_KEYS = 10_000;

  private final long timestamp;
  private final List<WatchedKeys.Range> unread;

  LargeCommit(WatchedKeys watched, long timestamp) {
    this.timestamp = timestamp;
    this.unread = new ArrayList<>(watched.ranges());
    unread.sort(Comparator.comparing(WatchedKeys.Range::start, Arrays::compareUnsigned));
  }

  boolean hasNext() {
    return !unread.isEmpty();
  }

  /// Returns more changes, perhaps none. Only the last page completes the timestamp.
  ChangePage next(ShardStore store) {
    WatchedKeys.Range range = unread.getFirst();
    ChangeSlice slice =
        store.history().changesAt(range.start(), range.end(), timestamp, SLICE_KEYS);
    byte[] resume = slice.resumeKey();
    if (resume == null) {
      unread.removeFirst();
    } else {
      unread.set(0, new WatchedKeys.Range(resume, range.end()));
    }
    return new ChangePage(slice.changes(), hasNext() ? timestamp - 1 : timestamp);
  }
}
