package io.halcyon.sql.engine;

import io.halcyon.sql.catalog.TableDescriptor;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;

/// Of which tables a transaction has read ranges, rather than single keys. Owned by its thread.
final class Scans {
  /// The numbers that their keys are stored under.
  private final Set<Integer> numbers = new HashSet<>();

  /// @param start a range's first stored key
  void note(byte[] start) {
    if (start.length > Integer.BYTES) {
      numbers.add(ByteBuffer.wrap(start).getInt(1));
    }
  }

  /// Returns whether a key is a table's, and ranges of what it is stored with were read.
  ///
  /// @param key without its keyspace, as conflicts name it
  boolean cover(TableDescriptor table, byte[] key) {
    if (key.length < Integer.BYTES) {
      return false;
    }
    int number = ByteBuffer.wrap(key).getInt();
    return numbers.contains(number)
        && (table.storage() == number
            || table.indexes().stream().anyMatch(index -> index.storage() == number));
  }
}
