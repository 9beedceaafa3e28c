package io.halcyon.raftstorage.ratis;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.runtime.Lists;
import io.halcyon.raftstorage.engine.StagedFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.ratis.server.RaftServer;

/// Has a replica purge its whole present log, with the staged files, for an erasure. The open
/// segment is sealed, and goes once a later entry has been applied.
///
/// Thread-safe.
final class LogErasure {
  @GuardedBy("this")
  private long generation;

  @GuardedBy("this")
  private final Set<Path> staged = new HashSet<>();

  /// The entries up to this one have yet to go.
  private volatile long lastIndex = LogRetention.NOTHING;

  /// Returns whether everything is gone that was there at the first call for a generation.
  synchronized boolean advance(long wanted, RaftServer.Division division, StagedFiles files)
      throws IOException {
    if (wanted > generation) {
      staged.addAll(files.list());
      lastIndex = division.getRaftLog().getNextIndex() - 1;
      generation = wanted;
    }
    if (!isPending()) {
      return true;
    }
    Path current = division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
    // In this order: a segment that is closed in between is seen twice, not missed.
    if (mustGo(LogSegments.open(current).firstIndex())) {
      SegmentSeal.sealOpenSegment(division);
      return false;
    }
    if (Lists.any(LogSegments.closed(current), segment -> mustGo(segment.firstIndex()))) {
      return false;
    }
    DurableFiles.force(current);
    staged.retainAll(Set.copyOf(files.list()));
    // A file that is left may belong to a later entry.
    lastIndex = staged.isEmpty() ? LogRetention.NOTHING : division.getRaftLog().getNextIndex() - 1;
    return staged.isEmpty();
  }

  private boolean mustGo(long firstIndex) {
    return firstIndex >= 0 && firstIndex <= lastIndex;
  }

  private boolean isPending() {
    return lastIndex != LogRetention.NOTHING;
  }

  /// Returns the last entry that can go once the store is flushed, or {@link LogRetention#NOTHING}.
  ///
  /// @param neededIndex the first entry that stays in any case
  long purgeable(List<LogRetention.Segment> closed, long neededIndex) {
    return closed.stream()
        .filter(segment -> mustGo(segment.firstIndex()))
        .mapToLong(LogRetention.Segment::lastIndex)
        .filter(last -> last < neededIndex)
        .max()
        .orElse(LogRetention.NOTHING);
  }
}
