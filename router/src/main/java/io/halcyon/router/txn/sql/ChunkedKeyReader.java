package io.halcyon.router.txn.sql;

import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads many keys in chunks, because the total size of their values is not known in advance.
/// Stateless.
final class ChunkedKeyReader {
  /// Reads one chunk of keys.
  @FunctionalInterface
  interface ChunkReader {
    /// Returns a value or null for each key. Returns null instead of a list if the values are too
    /// large together, which never happens for a single key.
    @Nullable List<byte @Nullable []> read(List<byte[]> keys);
  }

  private ChunkedKeyReader() {}

  /// Returns a value or null for each key.
  ///
  /// @throws io.halcyon.sql.error.SqlError 53200 if they are too large to be held together
  static List<byte @Nullable []> read(List<byte[]> keys, ChunkReader part) {
    List<byte @Nullable []> values = new ArrayList<>(keys.size());
    int most = Batch.ROWS;
    long bytes = 0;
    while (values.size() < keys.size()) {
      int count = Math.min(most, keys.size() - values.size());
      var read = part.read(keys.subList(values.size(), values.size() + count));
      if (read == null) {
        most = Math.ceilDiv(count, 4);
        continue;
      }
      for (byte[] value : read) {
        bytes += value == null ? 0 : value.length;
        values.add(value);
      }
      ValueLimit.require(bytes);
    }
    return values;
  }
}
