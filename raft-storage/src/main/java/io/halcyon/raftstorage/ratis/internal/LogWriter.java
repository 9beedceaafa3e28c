package io.halcyon.raftstorage.ratis.internal;

import java.io.Closeable;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/// Observes the thread that writes and syncs a log's segments.
public final class LogWriter {
  private final Object worker;

  public LogWriter(RaftLog log) {
    this.worker = PrivateField.LOG_WORKER.get(log);
  }

  /// Returns the stream of the segment being written, or null if there is none. Each segment has a
  /// stream of its own, so callers may compare it by identity. They must not close it.
  public @Nullable Closeable currentStream() {
    return (Closeable) PrivateField.WORKER_STREAM.getOrNull(worker);
  }

  /// Runs `listener` whenever the flush index has advanced, before Ratis acts on it. Ratis has no
  /// callback for a successful sync, so this wraps the one that announces the new index.
  public void onFlush(Runnable listener) {
    Runnable announce = (Runnable) PrivateField.WORKER_FLUSH_CALLBACK.get(worker);
    Runnable both =
        () -> {
          listener.run();
          announce.run();
        };
    PrivateField.WORKER_FLUSH_CALLBACK.set(worker, both);
  }
}
