package io.halcyon.raftstorage.ratis;

import io.halcyon.raftstorage.ratis.files.SegmentDirectorySync;
import io.halcyon.raftstorage.ratis.internal.LogWriter;
import io.halcyon.raftstorage.ratis.internal.PreallocationTrim;
import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.raftlog.RaftLog;

/// Prepares each sync of a log's open segment. Used by the log writer thread.
final class SegmentSyncs {
  private final LogWriter writer;
  private final SegmentDirectorySync directory;

  SegmentSyncs(RaftLog log, SegmentDirectorySync directory) {
    this.writer = new LogWriter(log);
    this.directory = directory;
  }

  /// Returns a completed future. The sync fails if this has.
  CompletableFuture<Void> prepare() {
    try {
      Closeable segment = writer.currentStream();
      directory.force(segment);
      if (segment != null) {
        PreallocationTrim.beforeSync(segment);
      }
      return CompletableFuture.completedFuture(null);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
