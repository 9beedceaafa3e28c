package io.halcyon.raftstorage.ratis;

import java.util.List;

/// Decides how much of a shard's log stays. An entry has between a hundred bytes and megabytes, so
/// both entries and bytes are bounded. A follower that is catching up holds the log back, or the
/// entries after its checkpoint would be gone each time it has fetched one.
record LogRetention(long flushEntries, long retainedEntries, long bytesMax) {
  /// No entry can go.
  static final long NOTHING = -1;

  /// How many times its usual bound a log may reach for a follower's sake, at least.
  private static final int HELD_FACTOR = 4;

  /// The same for its entries, of each of which Ratis keeps a record in the heap.
  private static final int HELD_ENTRIES_FACTOR = 10;

  /// A log file that is no longer written to.
  record Segment(long firstIndex, long lastIndex, long bytes) {}

  static LogRetention of(RaftConfig config) {
    return new LogRetention(config.flushEntries(), config.retainedEntries(), config.logBytesMax());
  }

  /// Returns the last entry that can go once the store is flushed, or {@link #NOTHING}.
  ///
  /// @param closed the oldest first
  /// @param neededIndex the first entry that a follower which answers still needs
  /// @param worthBytes how much log is better kept for that follower than a checkpoint sent
  long purgeable(List<Segment> closed, long appliedIndex, long neededIndex, long worthBytes) {
    if (closed.isEmpty()) {
      return NOTHING;
    }
    long left = closed.stream().mapToLong(Segment::bytes).sum();
    boolean large = left > bytesMax;
    boolean many = appliedIndex - closed.getFirst().firstIndex() >= flushEntries + retainedEntries;
    long heldMax = Math.max(HELD_FACTOR * bytesMax, worthBytes);
    long last = NOTHING;
    for (Segment segment : closed) {
      boolean unwanted =
          (large && left > bytesMax / 2)
              || (many && segment.lastIndex() <= appliedIndex - retainedEntries);
      // No more than the excess goes: one that fetches a checkpoint needs the newest part.
      boolean excess =
          left > heldMax || appliedIndex - segment.lastIndex() > HELD_ENTRIES_FACTOR * flushEntries;
      long limit = excess ? appliedIndex : Math.min(appliedIndex, neededIndex - 1);
      if (!unwanted || segment.lastIndex() > limit) {
        break;
      }
      last = segment.lastIndex();
      left -= segment.bytes();
    }
    return last;
  }
}
