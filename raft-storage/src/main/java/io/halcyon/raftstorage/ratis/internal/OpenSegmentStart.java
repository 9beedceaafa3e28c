package io.halcyon.raftstorage.ratis.internal;

import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/// Tells where a log's open segment begins. Ratis keeps that segment's entries on the heap.
///
/// Not thread-safe. Allocates only when the log has moved to a new segment.
public final class OpenSegmentStart {
  private final Object cache;
  private @Nullable Object lastSeen;
  private long index = Long.MAX_VALUE;

  public OpenSegmentStart(RaftLog log) {
    this.cache = PrivateField.LOG_CACHE.get(log);
  }

  /// Returns the first index of the open segment. While there is none, returns that of the last one
  /// seen, or `Long.MAX_VALUE`.
  @SuppressWarnings("ReferenceEquality") // Ratis has a new object for each file
  public long index() {
    Object open = PrivateField.CACHE_OPEN_SEGMENT.getOrNull(cache);
    if (open != null && open != lastSeen) {
      lastSeen = open;
      index = (long) PrivateMethod.SEGMENT_FIRST_INDEX.get(open);
    }
    return index;
  }
}
