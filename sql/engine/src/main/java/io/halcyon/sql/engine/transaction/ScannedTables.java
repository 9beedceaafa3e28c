package io.halcyon.sql.engine.transaction;

import io.halcyon.sql.catalog.TableDescriptor;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;

/// Records the tables in which a transaction has scanned ranges, as opposed to reading single keys.
/// Owned by the transaction's thread.
final class ScannedTables {
  /// The storage ids of the scanned ranges.
  private final Set<Integer> storageIds = new HashSet<>();

  /// @param start a range's first stored key
  void record(byte[] start) {
    if (start.length > Integer.BYTES) {
      storageIds.add(ByteBuffer.wrap(start).getInt(1));
    }
  }

  /// Returns whether a range under a key's storage id was scanned.
  ///
  /// @param key without its keyspace byte, as conflicts report it
  boolean covers(byte[] key) {
    return key.length >= Integer.BYTES && storageIds.contains(ByteBuffer.wrap(key).getInt());
  }

  /// @param key as for {@link #covers}
  static boolean belongsTo(TableDescriptor table, byte[] key) {
    if (key.length < Integer.BYTES) {
      return false;
    }
    int number = ByteBuffer.wrap(key).getInt();
    return table.storage() == number
        || table.indexes().stream().anyMatch(index -> index.storage() == number);
  }
}
