package io.halcyon.backup.restore;

import io.halcyon.backup.Tasks;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.Segment;
import io.halcyon.backup.format.SegmentReader;
import io.halcyon.core.backup.RecordReader;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// The changes in a continuous backup's log between two timestamps. A key's last change is its
/// state at the later timestamp.
///
/// @param segments oldest first
/// @param from a packed timestamp, exclusive
/// @param to a packed timestamp, inclusive
record LogReplay(
    BackupDirectory log, String clusterId, List<Segment> segments, long from, long to) {
  /// The maximum number of prefetched segments. A day has thousands of small segments, and object
  /// store requests have high latency. An open segment may use 10 MiB.
  private static final long OPEN_MAX = Math.clamp(Runtime.getRuntime().maxMemory() >> 26, 2, 16);

  /// Reads and verifies all segments.
  ///
  /// @throws io.halcyon.backup.BackupException if one is missing or damaged
  void forEach(RecordVisitor visitor) throws IOException, InterruptedException {
    Deque<Future<SegmentReader>> ahead = new ArrayDeque<>();
    Iterator<Segment> unopened = segments.iterator();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      long reached = from;
      for (Segment segment : segments) {
        while (unopened.hasNext() && ahead.size() < OPEN_MAX) {
          Segment next = unopened.next();
          ahead.add(threads.submit(() -> new SegmentReader(log, next, clusterId)));
        }
        try (SegmentReader reader = Tasks.await(ahead.remove(), () -> {})) {
          for (RecordReader record = reader.next(); record != null; record = reader.next()) {
            if (record.timestamp() > reached && record.timestamp() <= to) {
              visitor.visit(record);
            }
          }
        }
        reached = Math.max(reached, segment.until());
      }
    } finally {
      for (Future<SegmentReader> unread : ahead) {
        if (unread.state() == Future.State.SUCCESS) {
          unread.resultNow().close();
        }
      }
    }
  }
}
