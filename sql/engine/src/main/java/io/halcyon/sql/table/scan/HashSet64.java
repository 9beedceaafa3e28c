package io.halcyon.sql.table.scan;

/// A set of 64-bit hashes that uses 8 to 16 bytes for each. It uses open addressing in a table
/// whose size is a power of two. Not thread-safe.
public final class HashSet64 {
  private static final int INITIAL = 16;

  private long[] slots = new long[INITIAL];
  private int size;
  // Whether the set contains 0, which marks a free slot in the table.
  private boolean zero;

  /// Returns false if the set already contained the hash.
  public boolean add(long hash) {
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

  boolean contains(long hash) {
    return hash == 0 ? zero : slots[slotOf(hash)] == hash;
  }

  /// Returns the slot that has the hash, or else the free one where it belongs.
  private int slotOf(long hash) {
    int mask = slots.length - 1;
    int at = (int) (hash ^ hash >>> 32) & mask;
    while (slots[at] != 0 && slots[at] != hash) {
      at = (at + 1) & mask;
    }
    return at;
  }

  private boolean insert(long hash) {
    int at = slotOf(hash);
    if (slots[at] == hash) {
      return false;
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

  public int size() {
    return size + (zero ? 1 : 0);
  }
}
