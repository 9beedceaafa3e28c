package io.halcyon.raftstorage.ratis.files;

import io.halcyon.core.file.DurableFiles;
import io.halcyon.raftstorage.ratis.internal.LogWriter;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/// Syncs the log's directory before the first entries of a new segment count as written
/// (docs/internals/raft-and-ratis.md#workarounds). Ratis syncs only the file, and fsync(2) does not
/// guarantee that its directory entry is durable.
///
/// Used by the log writer thread.
///
/// Without its workaround for Ratis, this test fails:
/// - `RatisFailureIT#s1TheNameOfEachLogFileIsForcedBeforeItsEntriesAre`
public final class SegmentDirectorySync {
  private final Path current;
  private final Supplier<RaftServer.@Nullable Division> division;
  private @Nullable LogWriter writer;
  private @Nullable Closeable syncedStream;

  /// @param current the log's directory; its own directory entry and its group's are synced now
  /// @param division returns null until the division runs
  public SegmentDirectorySync(Path current, Supplier<RaftServer.@Nullable Division> division)
      throws IOException {
    this.current = current;
    this.division = division;
    DurableFiles.force(current.resolve(".."));
    DurableFiles.force(current.resolve("../.."));
  }

  /// Syncs the directory if the log has moved to a new segment. Called before each sync of entries.
  public void force() throws IOException {
    Closeable writing = currentStream();
    @SuppressWarnings("ReferenceEquality") // Ratis has a new stream for each file
    boolean known = writing != null && writing == syncedStream;
    if (!known) {
      DurableFiles.force(current);
      syncedStream = writing;
    }
  }

  private @Nullable Closeable currentStream() {
    if (writer == null) {
      RaftServer.Division own = division.get();
      if (own == null) {
        return null;
      }
      writer = new LogWriter(own.getRaftLog());
    }
    return writer.currentStream();
  }
}
