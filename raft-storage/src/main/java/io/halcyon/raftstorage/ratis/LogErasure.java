package io.halcyon.raftstorage.ratis;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.runtime.Lists;
import io.halcyon.raftstorage.engine.ingest.StagedFiles;
import io.halcyon.raftstorage.ratis.files.ClosedSegment;
import io.halcyon.raftstorage.ratis.files.LogSegments;
import io.halcyon.raftstorage.ratis.internal.SegmentSeal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.ratis.server.RaftServer;

/// Purges a replica's whole current log and its staged files, for an erasure. The open segment is
/// sealed, and is purged once a later entry has been applied.
///
/// Thread-safe.
final class LogErasure {
  @GuardedBy("this")
  private long generation;

  @GuardedBy("this")
  private final Set<Path> staged = new HashSet<>();

  /// The entries up to this index still have to be purged.
  private volatile long lastIndex = LogRetention.NOTHING;

  /// Advances the erasure. Returns whether everything that existed at the first call for this
  /// generation is gone.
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
    // Check the open segment first, so that a segment closed in between is seen twice instead of
    // missed.
    if (mustGo(LogSegments.open(current).firstIndex())) {
      SegmentSeal.sealOpenSegment(division);
      return false;
    }
    if (Lists.any(LogSegments.closed(current), segment -> mustGo(segment.firstIndex()))) {
      return false;
    }
    DurableFiles.force(current);
    staged.retainAll(Set.copyOf(files.list()));
    // A remaining file may belong to a later entry.
    lastIndex = staged.isEmpty() ? LogRetention.NOTHING : division.getRaftLog().getNextIndex() - 1;
    return staged.isEmpty();
  }

  private boolean mustGo(long firstIndex) {
    return firstIndex >= 0 && firstIndex <= lastIndex;
  }

  private boolean isPending() {
    return lastIndex != LogRetention.NOTHING;
  }

  /// Returns the last entry that can be purged once the store is flushed, or {@link
  /// LogRetention#NOTHING}.
  ///
  /// @param neededIndex the first entry that must be retained
  long purgeable(List<ClosedSegment> closed, long neededIndex) {
    return closed.stream()
        .filter(segment -> mustGo(segment.firstIndex()))
        .mapToLong(ClosedSegment::lastIndex)
        .filter(last -> last < neededIndex)
        .max()
        .orElse(LogRetention.NOTHING);
  }
}
