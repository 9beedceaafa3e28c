package io.halcyon.raftstorage.ratis;

import io.halcyon.raftstorage.ratis.files.ClosedSegment;
import java.util.List;

/// Decides how much of a shard's log to retain. Entries range from a hundred bytes to megabytes, so
/// both their count and their size are bounded. A follower that is catching up delays purging.
/// Otherwise the entries after its checkpoint would be gone each time it finished a fetch.
///
/// @param heldEntries the most entries that are retained for such a follower
record LogRetention(long flushEntries, long retainedEntries, long heldEntries, long bytesMax) {
  /// No entry can be purged.
  static final long NOTHING = -1;

  /// For a lagging follower, a log may grow to at least this multiple of its byte limit.
  private static final int HELD_FACTOR = 4;

  /// The corresponding factor for the entry count. Ratis keeps a record of each entry on the heap.
  private static final int HELD_ENTRIES_FACTOR = 10;

  static LogRetention of(RaftConfig config) {
    return new LogRetention(
        config.flushEntries(),
        config.retainedEntries(),
        HELD_ENTRIES_FACTOR * config.flushEntries(),
        config.logBytesMax());
  }

  /// Returns a retention that purges a log of `entries`, unless it is held for a follower.
  LogRetention keepingAtMost(long entries) {
    long retained = Math.min(retainedEntries, entries / 4);
    return new LogRetention(
        Math.clamp(entries - retained, 1, flushEntries), retained, heldEntries, bytesMax);
  }

  LogRetention holdingAtMost(long entries) {
    return new LogRetention(
        flushEntries, retainedEntries, Math.min(heldEntries, entries), bytesMax);
  }

  /// Returns the last entry that can be purged once the store is flushed, or {@link #NOTHING}.
  ///
  /// @param closed the closed segments, oldest first
  /// @param neededIndex the first entry that a responsive follower still needs
  /// @param worthBytes the log size up to which retaining the log for that follower is better than
  ///   sending a checkpoint
  long purgeable(List<ClosedSegment> closed, long appliedIndex, long neededIndex, long worthBytes) {
    if (closed.isEmpty()) {
      return NOTHING;
    }
    long left = closed.stream().mapToLong(ClosedSegment::bytes).sum();
    boolean large = left > bytesMax;
    boolean many = appliedIndex - closed.getFirst().firstIndex() >= flushEntries + retainedEntries;
    long heldMax = Math.max(HELD_FACTOR * bytesMax, worthBytes);
    long last = NOTHING;
    for (ClosedSegment segment : closed) {
      boolean unwanted =
          (large && left > bytesMax / 2)
              || (many && segment.lastIndex() <= appliedIndex - retainedEntries);
      // Purge only the excess: a follower that is fetching a checkpoint needs the newest part.
      boolean excess = left > heldMax || appliedIndex - segment.lastIndex() > heldEntries;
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
