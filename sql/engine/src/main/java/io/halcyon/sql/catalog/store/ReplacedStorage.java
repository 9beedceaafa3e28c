package io.halcyon.sql.catalog.store;

import io.halcyon.sql.storage.StorageReads;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Reads why a commit below cluster version 19 gave tables new storage, which logical decoding
/// cannot tell from the catalogs before and after it. Each such commit overwrote the record, so
/// readers use its history. Later commits write change records instead.
///
/// Key: `table 1 | index 34`. Value, for each table: `new storage id (4) | T or R (1)`. Stateless.
public final class ReplacedStorage {
  public enum Cause {
    /// The transaction has truncated the table, whatever else it did.
    TRUNCATE,
    /// The transaction has rewritten the table, and has written none of its rows otherwise.
    REWRITE
  }

  private ReplacedStorage() {}

  /// Returns the causes by new storage id. A bulk load has none, and neither has a rewrite whose
  /// transaction also wrote rows of the table.
  ///
  /// @param atCommit reads at the timestamp of the commit
  public static Map<Integer, Cause> read(StorageReads atCommit) {
    byte[] value = atCommit.get(List.of(key())).getFirst();
    Map<Integer, Cause> causes = new HashMap<>();
    for (ByteBuffer in = ByteBuffer.wrap(value == null ? new byte[0] : value);
        in.hasRemaining(); ) {
      causes.put(in.getInt(), in.get() == 'T' ? Cause.TRUNCATE : Cause.REWRITE);
    }
    return causes;
  }

  private static byte[] key() {
    return CatalogIndex.REPLACED_STORAGE.key().distributedBy(0, 0).toBytes();
  }
}
