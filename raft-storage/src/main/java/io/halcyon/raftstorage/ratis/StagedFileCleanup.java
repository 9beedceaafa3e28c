package io.halcyon.raftstorage.ratis;

import io.halcyon.core.file.DurableFiles;
import io.halcyon.core.runtime.Lists;
import io.halcyon.raftstorage.engine.ingest.StagedFiles;
import io.halcyon.raftstorage.ratis.files.ClosedSegment;
import io.halcyon.raftstorage.ratis.files.LogSegments;
import io.halcyon.raftstorage.ratis.internal.SegmentSeal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/// Ties a replica's staged files to its log: they count towards the size of their entries'
/// segments, and are deleted after them. Used by one thread at a time.
final class StagedFileCleanup {
  /// Ingestion entries are tiny, so their segment is sealed when its files reach the log's byte
  /// limit divided by this.
  private static final int SEGMENTS_PER_LOG = 8;

  private final long segmentFileBytesMax;
  private long purgedBefore;

  StagedFileCleanup(RaftConfig config) {
    this.segmentFileBytesMax = config.logBytesMax() / SEGMENTS_PER_LOG;
  }

  /// @param current the log's directory
  void run(RaftServer.Division division, StagedFiles staged, Path current) throws IOException {
    RaftLog log = division.getRaftLog();
    long start = log.getStartIndex();
    List<ClosedSegment> closed = LogSegments.closed(current);
    long first = closed.isEmpty() ? start : Math.min(start, closed.getFirst().firstIndex());
    if (first > purgedBefore) {
      // Make the purge durable first, so that a segment cannot reappear after a power loss without
      // its files.
      DurableFiles.force(current);
      purgedBefore = first;
    }
    staged.sweep(purgedBefore, () -> log.getNextIndex() - 1);
    if (fileBytes(LogSegments.open(current), staged) > segmentFileBytesMax) {
      SegmentSeal.sealOpenSegment(division);
    }
  }

  static List<ClosedSegment> withFiles(List<ClosedSegment> closed, StagedFiles staged) {
    return Lists.map(
        closed,
        segment -> {
          long files = staged.retention().bytesOf(segment.firstIndex(), segment.lastIndex());
          return new ClosedSegment(
              segment.firstIndex(), segment.lastIndex(), segment.bytes() + files);
        });
  }

  static LogSegments.Open withFiles(LogSegments.Open open, StagedFiles staged) {
    return new LogSegments.Open(open.firstIndex(), open.bytes() + fileBytes(open, staged));
  }

  private static long fileBytes(LogSegments.Open open, StagedFiles staged) {
    return open.equals(LogSegments.Open.NONE)
        ? 0
        : staged.retention().bytesOf(open.firstIndex(), Long.MAX_VALUE);
  }
}
