package io.halcyon.sql.evaluate;

import io.halcyon.core.key.Hashes;
import io.halcyon.sql.value.IntVector;
import io.halcyon.sql.value.LongVector;
import io.halcyon.sql.value.Vector;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The hash table of aggregations and joins. It numbers distinct keys from 0 in insertion order.
/// Single-integer keys, the most common kind, are looked up a column at a time without allocating
/// objects, by linear probing (Knuth, The Art of Computer Programming, volume 3, 6.4, algorithm L).
///
/// Owned by one thread.
public final class KeyHashTable {
  /// The number returned for an absent key.
  public static final int NONE = -1;

  private static final int INITIAL_SLOTS = 8;

  private final Map<GroupKey, Integer> others = new HashMap<>();

  // The integer keys by slot. At most half of the slots are occupied.
  private long[] integers = new long[INITIAL_SLOTS];
  private int[] numbers = none(INITIAL_SLOTS);

  private int size;

  /// Returns a key's number, or {@link #NONE}.
  public int find(GroupKey key) {
    return key.isInteger() ? numbers[slot(key.integer())] : others.getOrDefault(key, NONE);
  }

  /// Returns the numbers of the keys of all rows, {@link #NONE} also where a key is NULL; null
  /// unless the keys are one column of integers.
  public int @Nullable [] findIntegers(List<Vector> keys, int rows) {
    Vector only = keys.size() == 1 ? keys.getFirst() : null;
    int[] found;
    if (only instanceof IntVector(int[] values, _, _)) {
      found = new int[rows];
      for (int row = 0; row < rows; row++) {
        found[row] = numbers[slot(values[row])];
      }
    } else if (only instanceof LongVector(long[] values, _, _)) {
      found = new int[rows];
      for (int row = 0; row < rows; row++) {
        found[row] = numbers[slot(values[row])];
      }
    } else {
      return null;
    }
    if (only.nulls() != null) {
      for (int row = 0; row < rows; row++) {
        found[row] = only.isNull(row) ? NONE : found[row];
      }
    }
    return found;
  }

  /// Adds an absent key and returns its number.
  public int add(GroupKey key) {
    if (key.isInteger()) {
      if (2 * (size - others.size()) >= numbers.length) {
        grow();
      }
      put(key.integer(), size);
    } else {
      others.put(key, size);
    }
    return size++;
  }

  /// Returns the slot that contains an integer, or the free slot where it would be inserted.
  private int slot(long integer) {
    int mask = numbers.length - 1;
    int slot = Hashes.of(integer) >>> Integer.numberOfLeadingZeros(mask);
    while (numbers[slot] != NONE && integers[slot] != integer) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  private void put(long integer, int number) {
    int slot = slot(integer);
    integers[slot] = integer;
    numbers[slot] = number;
  }

  private void grow() {
    long[] oldIntegers = integers;
    int[] oldNumbers = numbers;
    integers = new long[2 * oldNumbers.length];
    numbers = none(2 * oldNumbers.length);
    for (int slot = 0; slot < oldNumbers.length; slot++) {
      if (oldNumbers[slot] != NONE) {
        put(oldIntegers[slot], oldNumbers[slot]);
      }
    }
  }

  private static int[] none(int length) {
    int[] none = new int[length];
    Arrays.fill(none, NONE);
    return none;
  }
}
