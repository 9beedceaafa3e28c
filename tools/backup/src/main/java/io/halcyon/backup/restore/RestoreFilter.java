package io.halcyon.backup.restore;

import io.halcyon.backup.KeyRange;
import io.halcyon.backup.LeasedKeys;
import io.halcyon.backup.format.DataFile;
import io.halcyon.core.backup.RecordReader;
import io.halcyon.core.backup.RecordWriter;
import io.halcyon.core.key.StoredKey;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Selects the records of a backup that are restored, and maps their storage ids. Immutable;
/// thread-safe.
///
/// @param pairs the range of the key-value pairs
/// @param storageIds maps old storage ids to new ones; SQL records with other ids are skipped
public record RestoreFilter(
    KeyRange pairs, LeasedKeys leased, NavigableMap<Integer, Integer> storageIds) {
  public RestoreFilter {
    storageIds = Collections.unmodifiableNavigableMap(new TreeMap<>(storageIds));
  }

  /// Returns whether a file may contain selected records.
  boolean mayMatch(DataFile file) {
    if (pairs.meets(file.firstKey(), file.lastKey())) {
      return true;
    }
    if (file.lastKey()[0] != StoredKey.SQL) {
      return false;
    }
    int first = file.firstKey()[0] == StoredKey.SQL ? number(file.firstKey()) : 0;
    return !storageIds.subMap(first, true, number(file.lastKey()), true).isEmpty();
  }

  private static int number(byte[] key) {
    return ByteBuffer.wrap(key).getInt(1);
  }

  boolean contains(RecordReader record) {
    return record.isSql() ? storageIds.containsKey(record.number()) : pairs.contains(record);
  }

  /// Copies a record to a writer if it is selected; returns whether it is.
  boolean copy(RecordReader record, RecordWriter to) {
    if (record.isSql()) {
      Integer number = storageIds.get(record.number());
      if (number == null) {
        return false;
      }
      to.copy(record, number);
      return true;
    }
    if (!pairs.contains(record)) {
      return false;
    }
    leased.copy(record, to);
    return true;
  }
}
