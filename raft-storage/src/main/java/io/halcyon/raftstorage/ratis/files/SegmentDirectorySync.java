package io.halcyon.raftstorage.ratis.files;

import io.halcyon.core.file.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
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
  private @Nullable Closeable syncedStream;

  /// @param current the log's directory; its own directory entry and its group's are synced now
  public SegmentDirectorySync(Path current) throws IOException {
    this.current = current;
    DurableFiles.force(current.resolve(".."));
    DurableFiles.force(current.resolve("../.."));
  }

  /// Syncs the directory if the log has moved to a new segment. Called before each sync of entries.
  ///
  /// @param writing the stream of the open segment; null if it is not known
  public void force(@Nullable Closeable writing) throws IOException {
    @SuppressWarnings("ReferenceEquality") // Ratis has a new stream for each file
    boolean known = writing != null && writing == syncedStream;
    if (!known) {
      DurableFiles.force(current);
      syncedStream = writing;
    }
  }
}
