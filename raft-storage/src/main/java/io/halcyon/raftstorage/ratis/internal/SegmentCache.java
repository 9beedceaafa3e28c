package io.halcyon.raftstorage.ratis.internal;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.AwaitToRun;

/// Measures and evicts the entries that a log keeps on the heap: those of its open segment, and of
/// some closed ones (docs/internals/raft-and-ratis.md#workarounds). Ratis limits them only for each
/// log, and by their size on disk, which is a fraction of a small entry's size on the heap.
///
/// Thread-safe.
///
/// Without its workarounds for Ratis, these tests fail:
/// - `StalledApplyIT#theEvictionThreadEndsBeforeTheLogTakesItsLockToClose`
/// - `LogMemoryIT#logsTogetherStayWithinTheirPartOfTheHeap`
public final class SegmentCache {
  /// The objects of a cached entry, beside its bytes.
  private static final int ENTRY_OVERHEAD_BYTES = 250;

  private final RaftLogBase log;
  private final Object cache;

  public SegmentCache(RaftLog log) {
    this.log = (RaftLogBase) log;
    this.cache = PrivateField.LOG_CACHE.get(log);
  }

  /// Ends Ratis's eviction thread. Closing the log would wait for it while holding a lock that the
  /// thread may need.
  public void stopEvicting() {
    ((AwaitToRun) PrivateField.LOG_EVICTION.get(log)).close();
  }

  /// Returns an estimate of the heap that the entries of all segments take.
  public long heapBytes() {
    long bytes = openHeapBytes();
    for (Object segment : closedSegments()) {
      bytes += heapBytes(segment);
    }
    return bytes;
  }

  /// Returns the part of {@link #heapBytes} that can be evicted only after the segment is closed.
  public long openHeapBytes() {
    Object open = PrivateField.CACHE_OPEN_SEGMENT.getOrNull(cache);
    return open == null ? 0 : heapBytes(open);
  }

  public long openEntries() {
    Object open = PrivateField.CACHE_OPEN_SEGMENT.getOrNull(cache);
    return open == null ? 0 : entryCount(open);
  }

  /// Evicts the closed segments that are on disk and applied.
  ///
  /// @param matchIndex the last entry of a follower; the segment of its next one stays
  public void evict(long appliedIndex, long matchIndex) {
    try (var _ = log.writeLock()) {
      long written =
          (long) PrivateMethod.WORKER_EVICTABLE_INDEX.get(PrivateField.LOG_WORKER.get(log));
      for (Object segment : closedSegments()) {
        long first = (long) PrivateMethod.SEGMENT_FIRST_INDEX.get(segment);
        long last = first + entryCount(segment) - 1;
        if (last <= Math.min(written, appliedIndex)
            && (matchIndex < first - 1 || matchIndex >= last)) {
          PrivateMethod.SEGMENT_EVICT.run(segment);
        }
      }
    }
  }

  /// Ratis copies this list on each change.
  private List<?> closedSegments() {
    return (List<?>) PrivateField.LIST_SEGMENTS.get(PrivateField.CACHE_CLOSED_SEGMENTS.get(cache));
  }

  private static long heapBytes(Object segment) {
    long bytes = ((AtomicLong) PrivateField.SEGMENT_CACHED_BYTES.get(segment)).get();
    return bytes == 0 ? 0 : bytes + entryCount(segment) * ENTRY_OVERHEAD_BYTES;
  }

  private static long entryCount(Object segment) {
    return (int) PrivateMethod.SEGMENT_ENTRY_COUNT.get(segment);
  }
}
