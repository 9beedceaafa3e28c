package io.halcyon.sql.evaluate;

import io.halcyon.core.key.Hashes;
import io.halcyon.sql.value.IntVector;
import io.halcyon.sql.value.LongVector;
import io.halcyon.sql.value.Vector;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The hash table of aggregations and joins. It numbers distinct keys from 0 in insertion order.
/// Keys are looked up a batch at a time without allocating objects, by linear probing (Knuth, The
/// Art of Computer Programming, volume 3, 6.4, algorithm L). Single-integer keys, the most common
/// kind, have slots of their own and are stored without objects too.
///
/// Owned by one thread.
public final class KeyHashTable {
  /// The number returned for an absent key.
  public static final int NONE = -1;

  private final Slots integers = new Slots();
  private final Slots others = new Slots();

  // The keys of `others`, by their numbers.
  private @Nullable GroupKey[] keys = {};

  private int size;

  /// The codes and numbers of keys. At most half of the slots are occupied.
  private static final class Slots {
    private static final int INITIAL = 8;

    /// A table of up to this many slots is at most a quarter full. It fits the CPU's caches, so a
    /// lookup costs mostly the mispredicted branch of a second probe.
    private static final int SPARSE_MAX = 8 << 10;

    long[] codes = new long[INITIAL];
    int[] numbers = none(INITIAL);
    private int occupied;

    int first(long code) {
      return Hashes.of(code) >>> Integer.numberOfLeadingZeros(numbers.length - 1);
    }

    int after(int slot) {
      return (slot + 1) & (numbers.length - 1);
    }

    /// Returns the number of the first key with a code, or {@link #NONE}.
    int find(long code) {
      int slot = first(code);
      while (numbers[slot] != NONE && codes[slot] != code) {
        slot = after(slot);
      }
      return numbers[slot];
    }

    void add(long code, int number) {
      if (occupied * (numbers.length < SPARSE_MAX ? 4 : 2) >= numbers.length) {
        grow();
      }
      put(code, number);
      occupied++;
    }

    private void put(long code, int number) {
      int slot = first(code);
      while (numbers[slot] != NONE) {
        slot = after(slot);
      }
      codes[slot] = code;
      numbers[slot] = number;
    }

    void clear() {
      Arrays.fill(numbers, NONE);
      occupied = 0;
    }

    private void grow() {
      long[] oldCodes = codes;
      int[] oldNumbers = numbers;
      codes = new long[2 * oldNumbers.length];
      numbers = none(2 * oldNumbers.length);
      for (int slot = 0; slot < oldNumbers.length; slot++) {
        if (oldNumbers[slot] != NONE) {
          put(oldCodes[slot], oldNumbers[slot]);
        }
      }
    }

    private static int[] none(int length) {
      int[] none = new int[length];
      Arrays.fill(none, NONE);
      return none;
    }
  }

  /// Returns a key's number, or {@link #NONE}.
  public int find(GroupKey key) {
    if (key.isInteger()) {
      return integers.find(key.code());
    }
    int slot = others.first(key.code());
    while (others.numbers[slot] != NONE
        && (others.codes[slot] != key.code() || !key.equals(keyAt(slot)))) {
      slot = others.after(slot);
    }
    return others.numbers[slot];
  }

  /// Returns the number of one row's key, or {@link #NONE}.
  int find(GroupKeys batch, int row) {
    long code = batch.code(row);
    if (batch.isInteger(row)) {
      return integers.find(code);
    }
    int slot = others.first(code);
    while (others.numbers[slot] != NONE
        && (others.codes[slot] != code || !batch.matches(row, keyAt(slot)))) {
      slot = others.after(slot);
    }
    return others.numbers[slot];
  }

  private GroupKey keyAt(int slot) {
    return Objects.requireNonNull(keys[others.numbers[slot]]);
  }

  /// Returns the numbers of the keys of all rows; {@link #NONE} where a key is absent or has a
  /// NULL.
  public int[] findAll(GroupKeys batch) {
    Vector only = batch.integers();
    int[] found = only == null ? null : findIntegers(List.of(only), batch.size());
    if (found == null) {
      found = new int[batch.size()];
      for (int row = 0; row < found.length; row++) {
        found[row] = batch.hasNull(row) ? NONE : find(batch, row);
      }
    }
    return found;
  }

  /// Returns the numbers of the keys of all rows, {@link #NONE} also where a key is NULL; null
  /// unless the keys are one column of integers.
  int @Nullable [] findIntegers(List<Vector> columns, int rows) {
    Vector only = columns.size() == 1 ? columns.getFirst() : null;
    int[] found;
    if (only instanceof IntVector(int[] values, _, _)) {
      found = new int[rows];
      for (int row = 0; row < rows; row++) {
        found[row] = integers.find(values[row]);
      }
    } else if (only instanceof LongVector(long[] values, _, _)) {
      found = new int[rows];
      for (int row = 0; row < rows; row++) {
        found[row] = integers.find(values[row]);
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

  /// Adds the absent keys of a join's rows, and returns the numbers of all; {@link #NONE} where a
  /// key has a NULL, which equals nothing.
  public int[] addAll(GroupKeys batch) {
    int[] found = new int[batch.size()];
    for (int row = 0; row < found.length; row++) {
      int number = batch.hasNull(row) ? NONE : find(batch, row);
      if (number == NONE && !batch.hasNull(row)) {
        number = batch.isInteger(row) ? addInteger(batch.code(row)) : add(batch.key(row));
      }
      found[row] = number;
    }
    return found;
  }

  /// Adds an absent key and returns its number.
  public int add(GroupKey key) {
    if (key.isInteger()) {
      return addInteger(key.code());
    }
    if (size >= keys.length) {
      keys = Arrays.copyOf(keys, 2 * size + 1);
    }
    keys[size] = key;
    others.add(key.code(), size);
    return size++;
  }

  private int addInteger(long integer) {
    integers.add(integer, size);
    return size++;
  }

  /// Removes all keys, and keeps the slots for as many others.
  public void clear() {
    integers.clear();
    others.clear();
    Arrays.fill(keys, null);
    size = 0;
  }
}
