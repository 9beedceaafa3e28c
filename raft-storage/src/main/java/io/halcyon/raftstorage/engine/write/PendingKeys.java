package io.halcyon.raftstorage.engine.write;

import io.halcyon.core.key.Hashes;
import io.halcyon.raftstorage.engine.format.VersionSlice;
import java.util.Arrays;

/// The writes of earlier effects of the entry being applied, which are not yet visible in the
/// store.
///
/// A hash table over slices of the entry's buffer. Its arrays are reused, so an effect allocates
/// nothing. Not thread-safe.
final class PendingKeys {
  static final int ABSENT = -1;
  private static final int INITIAL_KEYS = 64;
  private static final int SPARE_FACTOR = 32;

  private byte[] buffer = new byte[0];
  private int[] slots = new int[2 * INITIAL_KEYS];
  private int[] hashes = new int[INITIAL_KEYS];
  private int[] keyOffsets = new int[INITIAL_KEYS];
  private int[] keyLengths = new int[INITIAL_KEYS];
  private long[] timestamps = new long[INITIAL_KEYS];
  private long[] expiries = new long[INITIAL_KEYS];
  private int[] valueOffsets = new int[INITIAL_KEYS];

  /// Negative: the key was deleted.
  private int[] valueLengths = new int[INITIAL_KEYS];

  private int size;

  /// Clears the table and binds it to `buffer`.
  ///
  /// @param keysMax maximum number of keys that will be added
  void reset(byte[] buffer, int keysMax) {
    this.buffer = buffer;
    size = 0;
    int wanted = Math.max(INITIAL_KEYS, keysMax);
    // Shrink an oversized table, because clearing it would slow down every small entry.
    if (wanted > hashes.length || wanted < hashes.length / SPARE_FACTOR) {
      allocate(Integer.highestOneBit(wanted - 1) * 2);
    } else {
      Arrays.fill(slots, 0);
    }
  }

  /// Returns the position of the key at the slice, or {@link #ABSENT}.
  int find(int keyOffset, int keyLength) {
    int hash = Hashes.of(buffer, keyOffset, keyLength);
    int mask = slots.length - 1;
    for (int slot = hash & mask; slots[slot] != 0; slot = (slot + 1) & mask) {
      int at = slots[slot] - 1;
      if (hashes[at] == hash
          && Arrays.equals(
              buffer,
              keyOffsets[at],
              keyOffsets[at] + keyLengths[at],
              buffer,
              keyOffset,
              keyOffset + keyLength)) {
        return at;
      }
    }
    return ABSENT;
  }

  /// Adds a key that {@link #find} did not find, and returns its position.
  int add(int keyOffset, int keyLength) {
    int hash = Hashes.of(buffer, keyOffset, keyLength);
    int mask = slots.length - 1;
    int slot = hash & mask;
    while (slots[slot] != 0) {
      slot = (slot + 1) & mask;
    }
    int at = size++;
    slots[slot] = at + 1;
    hashes[at] = hash;
    keyOffsets[at] = keyOffset;
    keyLengths[at] = keyLength;
    return at;
  }

  void setPut(int at, long timestamp, long expiresAtMillis, int valueOffset, int valueLength) {
    timestamps[at] = timestamp;
    expiries[at] = expiresAtMillis;
    valueOffsets[at] = valueOffset;
    valueLengths[at] = valueLength;
  }

  void setDeleted(int at, long timestamp) {
    setPut(at, timestamp, 0, 0, -1);
  }

  /// Marks a key whose write went to history only: no other effect of the entry may touch it.
  void setOutOfOrder(int at) {
    setPut(at, Long.MAX_VALUE, 0, 0, -1);
  }

  long timestamp(int at) {
    return timestamps[at];
  }

  boolean deleted(int at) {
    return valueLengths[at] < 0;
  }

  void version(int at, VersionSlice target) {
    target.set(timestamps[at], expiries[at], buffer, valueOffsets[at], valueLengths[at]);
  }

  private void allocate(int keys) {
    slots = new int[2 * keys];
    hashes = new int[keys];
    keyOffsets = new int[keys];
    keyLengths = new int[keys];
    timestamps = new long[keys];
    expiries = new long[keys];
    valueOffsets = new int[keys];
    valueLengths = new int[keys];
  }
}
