package io.halcyon.raftstorage.ratis;

import io.halcyon.core.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/// Forces the name of a log file to disk before its first entries count as written
/// (docs/internals/raft-and-ratis.md#workarounds). Ratis forces the file only, which by fsync(2)
/// need not put it into its directory.
///
/// Used by the thread that writes the log.
final class SegmentNames {
  private final Path current;
  private final Supplier<RaftServer.@Nullable Division> division;
  private @Nullable Supplier<Object> stream;
  private @Nullable Object named;

  /// @param current the log's directory, whose own name and its group's are forced now
  /// @param division null before it runs
  SegmentNames(Path current, Supplier<RaftServer.@Nullable Division> division) throws IOException {
    this.current = current;
    this.division = division;
    DurableFiles.force(current.resolve(".."));
    DurableFiles.force(current.resolve("../.."));
  }

  /// Called before entries are forced; costs nothing unless they are in another file than the last.
  void force() throws IOException {
    Object writing = writing();
    @SuppressWarnings("ReferenceEquality") // Ratis has a new stream for each file
    boolean known = writing != null && writing == named;
    if (!known) {
      DurableFiles.force(current);
      named = writing;
    }
  }

  private @Nullable Object writing() {
    if (stream == null) {
      RaftServer.Division own = division.get();
      if (own == null) {
        return null;
      }
      stream = Internals.watch(Internals.get(own.getRaftLog(), "fileLogWorker"), "out");
    }
    return stream.get();
  }
}
