package io.halcyon.raftstorage.engine.ingest;

import java.io.IOException;
import java.nio.file.Path;

/// Writes SST files with the options of the store that will ingest them.
public interface SstWriter {
  /// Writes a version of each pair at `timestamp` to `target`. Does not sync the file.
  void writeSst(SortedPairs pairs, long timestamp, Path target) throws IOException;
}
