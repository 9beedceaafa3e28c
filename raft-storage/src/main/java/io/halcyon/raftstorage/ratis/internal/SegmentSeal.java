package io.halcyon.raftstorage.ratis.internal;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogBase;

/// Makes a log's next entry start a new segment (docs/internals/raft-and-ratis.md#workarounds).
///
/// Ratis rolls a segment only when it is full or the term changes, so this raises the size that
/// Ratis has counted for it. No file changes before Ratis's own roll. A truncation restores the
/// true size from the entries' offsets, and a restart from the file.
///
/// Without its workaround for Ratis, this test fails:
/// - `IdleLogIT#allReplicasPurgeTheirLogsAndSurviveACrash`
public final class SegmentSeal {
  private SegmentSeal() {}

  public static void sealOpenSegment(RaftServer.Division division) {
    RaftLogBase log = (RaftLogBase) division.getRaftLog();
    try (var _ = log.writeLock()) {
      Object open = PrivateField.CACHE_OPEN_SEGMENT.getOrNull(PrivateField.LOG_CACHE.get(log));
      if (open != null && (int) PrivateMethod.SEGMENT_ENTRY_COUNT.get(open) > 0) {
        PrivateField.SEGMENT_BYTES.set(open, PrivateField.LOG_SEGMENT_BYTES_MAX.get(log));
      }
    }
  }
}
