package io.halcyon.sql.table.write;

/// A set of 64-bit hashes that uses 8 to 16 bytes for each. It uses open addressing in a table
/// whose size is a power of two. Not thread-safe.
final class HashSet64 {
  private static final int INITIAL = 1 << 12;

  private long[] slots = new long[INITIAL];
  private int size;
  // Whether the set contains 0, which marks a free slot in the table.
  private boolean zero;

  /// Returns false if the set already contained the hash.
  boolean add(long hash) {
    if (hash == 0) {
      boolean fresh = !zero;
      zero = true;
      return fresh;
    }
    if (size >= slots.length / 4 * 3) {
      grow();
    }
    return insert(hash);
  }

  private boolean insert(long hash) {
    int mask = slots.length - 1;
    int at = (int) (hash ^ hash >>> 32) & mask;
    while (slots[at] != 0) {
      if (slots[at] == hash) {
        return false;
      }
      at = (at + 1) & mask;
    }
    slots[at] = hash;
    size++;
    return true;
  }

  private void grow() {
    long[] before = slots;
    slots = new long[before.length * 2];
    size = 0;
    for (long hash : before) {
      if (hash != 0) {
        insert(hash);
      }
    }
  }

  int size() {
    return size + (zero ? 1 : 0);
  }
}
