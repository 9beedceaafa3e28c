package io.halcyon.raftstorage.engine.purge;

import java.util.Arrays;

/// An SST file of one column family.
///
/// @param last its last key, inclusive
/// @param old whether it may hold records from before the purge began
@SuppressWarnings("ArrayRecordComponent")
record TableFile(
    String name, int level, long bytes, long records, byte[] first, byte[] last, boolean old) {
  boolean overlaps(TableFile other) {
    return !endsBefore(other.first) && !other.endsBefore(first);
  }

  boolean endsBefore(byte[] key) {
    return Arrays.compareUnsigned(last, key) < 0;
  }
}
