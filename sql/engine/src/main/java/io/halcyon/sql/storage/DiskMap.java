package io.halcyon.sql.storage;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// A sorted map in temporary files, for a statement's per-row state. Its files are deleted when the
/// transaction ends, at the latest. Keys are ordered as unsigned bytes. Owned by one thread.
public interface DiskMap extends AutoCloseable {
  /// Adds or replaces at least one entry.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53100 if disk space is exhausted
  void putAll(SortedMap<byte[], byte[]> entries);

  byte @Nullable [] get(byte[] key);

  @Override
  void close();
}
