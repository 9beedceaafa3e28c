package io.halcyon.sql.storage;

import java.util.SortedMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A sorted map in temporary files, for what a statement must remember of many rows. Its files go
/// with the transaction at the latest. Keys are ordered as unsigned bytes. Owned by one thread.
public interface DiskMap extends AutoCloseable {
  /// Adds or replaces at least one entry.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53100 if there is no room
  void putAll(SortedMap<byte[], byte[]> entries);

  byte @Nullable [] get(byte[] key);

  /// Visits a range in key order.
  ///
  /// @param end the first key that is left out; null for none
  /// @param newer entries of the range that are visited too, in place of those with their keys
  void forEach(
      byte[] start,
      byte @Nullable [] end,
      SortedMap<byte[], byte[]> newer,
      BiConsumer<byte[], byte[]> visitor);

  @Override
  void close();
}
